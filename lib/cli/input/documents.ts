import { CORE_SCHEMA, NOT_RESOLVED, boolYaml11Tag, defineScalarTag, loadAll, mergeTag } from 'js-yaml';
import { InputError } from '../command';

/** The parser needs many times the size of a document. The API server accepts 3 MiB for an object. */
const MAX_DOCUMENT_MIB = 8;
/** Limits for one source, with all aliases expanded. */
const MAX_VALUES = 4_000_000;
const MAX_CHARACTERS = 128 * 1024 ** 2;
const MAX_DEPTH = 200;

/** Integers as kubectl reads them: `0644` is octal, and `12:30` is a string. */
const integer = defineScalarTag<number>('tag:yaml.org,2002:int', {
  implicit: true,
  implicitFirstChars: [...'+-0123456789'],
  identify: () => false,
  resolve: (source) => {
    const [, sign, digits] = /^([-+]?)(0x[\da-f]+|0o[0-7]+|0b[01]+|\d+)$/i.exec(source.replace(/_/g, '')) ?? [];
    return digits === undefined ? NOT_RESOLVED : (sign === '-' ? -1 : 1) * Number(digits.replace(/^0(?=[0-7]+$)/, '0o'));
  },
});

/** Like kubectl: `on` and `no` are booleans, dates are strings, and the last of two equal keys counts. */
const OPTIONS = { schema: CORE_SCHEMA.withTags(boolYaml11Tag, integer, mergeTag), json: true, maxDepth: MAX_DEPTH };

/** A YAML or JSON document, with the number of its first line. */
export interface ParsedDocument {
  readonly value: any;
  readonly line: number;
}

/** Returns the error for a template. */
export function notRendered(place: string): InputError {
  return new InputError(`${place} is a template that wasn't rendered: give the output of 'helm template'`);
}

/** Parses the files of one source in bounded memory. Its errors never show content, which may be a Secret. */
export class DocumentParser {
  private values = 0;
  private characters = 0;

  /** Returns the documents that aren't empty. */
  public parse(text: string, file: string): ParsedDocument[] {
    const documents: ParsedDocument[] = [];
    let first = 1;
    for (const part of split(text)) {
      const start = part.search(/^(?!---[ \t]*(#|$)|%)[ \t]*[^\s#]/m);
      const line = first + lineBreaks(part.slice(0, start));
      for (const value of start === -1 ? [] : load(part, file, first).filter((loaded) => loaded !== null)) {
        documents.push({ value: this.expand(value, `${file}:${line}`, 0), line });
      }
      first += lineBreaks(part);
    }
    return documents;
  }

  /** Copies a value, so that aliases share nothing. */
  private expand(value: any, place: string, depth: number): any {
    this.values += 1;
    this.characters += typeof value === 'string' ? value.length : 0;
    if (depth > MAX_DEPTH) {
      throw new InputError(`${place} is nested more than ${MAX_DEPTH} levels deep: check for a YAML alias that contains itself`);
    }
    if (this.values > MAX_VALUES || this.characters > MAX_CHARACTERS) {
      throw new InputError(`${place} has too many values: remove nested YAML aliases, or split the manifests`);
    }
    if (typeof value !== 'object' || value === null) {
      return value;
    }
    const inner = (item: unknown) => this.expand(item, place, depth + 1);
    return Array.isArray(value) ? value.map(inner) : Object.fromEntries(Object.entries(value).map(([key, item]) => [inner(key), inner(item)]));
  }
}

/** Splits before each `---`, and between JSON objects that follow each other, as jq prints them. */
function* split(text: string): Generator<string> {
  let start = 0;
  for (const { index } of text.matchAll(/\n(?=---(\s|$))|(?<=\}\r?)\n(?=\{\s*")/g)) {
    yield text.slice(start, index! + 1);
    start = index! + 1;
  }
  yield text.slice(start);
}

function lineBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) {
    count += 1;
  }
  return count;
}

function load(text: string, file: string, firstLine: number): unknown[] {
  if (text.length > MAX_DOCUMENT_MIB * 1024 ** 2) {
    throw new InputError(`${file}:${firstLine} is a document of more than ${MAX_DOCUMENT_MIB} MiB: split it into documents with ---`);
  }
  try {
    return loadAll(text, OPTIONS);
  } catch (error: any) {
    const place = `${file}:${firstLine + (error.mark?.line ?? 0)}`;
    // the parser quotes the names of aliases and tags, which is what a password looks like that begins with * or !
    const reason = String(error.reason ?? error.message).replace(/ (".*|!<.*)|: .*/s, '');
    throw /(^ *|[:-] )\{\{/m.test(text) ? notRendered(place) : new InputError(`${place} is not valid YAML or JSON: ${reason}`);
  }
}
