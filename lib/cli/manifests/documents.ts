import { InputError } from '../terminal';
import { MAX_CHARACTERS, MAX_DEPTH, MAX_DOCUMENT, MAX_VALUES, tooDeep, tooLarge, tooMany } from './limits';
import { RawDocument, documentsIn } from './stream';
import { ParseError } from './yaml/cursor';
import { documentsOfYaml12 } from './yaml/specification';

/** A YAML or JSON document, with the number of its first line. */
export interface ParsedDocument {
  readonly value: any;
  readonly line: number;
  /** The first line of each item of a `List`, if they are known. */
  readonly itemLines?: number[];
}

/** Returns the error for a template. */
export function notRendered(place: string): InputError {
  return new InputError(`${place} is a template that wasn't rendered: give the output of 'helm template'`);
}

/** Parses the files of one source in bounded memory. Its messages never show content, which may be a Secret. */
export class DocumentParser {
  private values = 0;
  private characters = 0;
  private hasInfinity = false;

  constructor(private readonly warn: (line: string) => void) {}

  /** Returns the documents that aren't empty. */
  public parse(content: Buffer, file: string): ParsedDocument[] {
    const text = decode(content, file);
    const [{ values, characters }, warnings] = [this, [] as string[]];
    try {
      const documents = this.expandAll(documentsIn(text, file), file, warnings);
      warnings.forEach((warning) => this.warn(warning));
      return documents;
    } catch (error) {
      if (!(error instanceof ParseError)) {
        throw error;
      }
      const [place, documents] = [`${file}:${error.line}`, documentsOfYaml12(text)];
      if (!documents) {
        throw /(^ *|[:-] )\{\{/m.test(text) ? notRendered(place) : new InputError(`${place} is not valid YAML or JSON: ${error.message}`);
      }
      Object.assign(this, { values, characters });
      this.warn(`warning: kubectl rejects ${place}, which is read as YAML 1.2: ${error.message}`);
      return this.expandAll(documents, file, []);
    }
  }

  private expandAll(documents: Iterable<RawDocument>, file: string, warnings: string[]): ParsedDocument[] {
    const result: ParsedDocument[] = [];
    for (const { value: raw, line, length, itemLines, ignoredLine } of documents) {
      this.hasInfinity = false;
      const value = raw === null ? null : this.expand(raw, `${file}:${line}`, 0);
      const items: unknown[] = [value, value?.items].find(Array.isArray) ?? [];
      const lines = itemLines?.length === items.length && !Array.isArray(value) ? itemLines : undefined;
      const large = length <= MAX_DOCUMENT ? -1 : items.findIndex((item) => JSON.stringify(item).length > MAX_DOCUMENT);
      if (large !== -1 || (length > MAX_DOCUMENT && items.length === 0)) {
        throw tooLarge(`${file}:${lines?.[large] ?? line}`);
      }
      if (this.hasInfinity) {
        warnings.push(`warning: kubectl rejects ${file}:${line}: .inf and .nan need quotes`);
      }
      if (ignoredLine !== undefined) {
        warnings.push(`warning: ${file}:${ignoredLine} is behind the end of its document, so kubectl doesn't apply it, and `
          + 'it is skipped: correct the indentation, or begin a document with ---');
      }
      if (value !== null) {
        result.push({ value, line, itemLines: lines });
      }
    }
    return result;
  }

  /** Copies a value, so that aliases share nothing. */
  private expand(value: any, place: string, depth: number): any {
    this.values += 1;
    this.characters += typeof value === 'string' ? value.length : 0;
    this.hasInfinity ||= typeof value === 'number' && !Number.isFinite(value);
    if (depth > MAX_DEPTH) {
      throw tooDeep(place);
    }
    if (this.values > MAX_VALUES || this.characters > MAX_CHARACTERS) {
      throw tooMany(place);
    }
    if (typeof value !== 'object' || value === null) {
      return value;
    }
    if (value instanceof ParseError) {
      throw value;
    }
    const inner = (item: unknown) => this.expand(item, place, depth + 1);
    return Array.isArray(value) ? value.map(inner) : Object.fromEntries(Object.entries(value).map(([key, item]) => [inner(key), inner(item)]));
  }
}

/** Returns the content of a text file. PowerShell redirects output as UTF-16. */
export function decode(content: Buffer, file: string, expected = 'Kubernetes manifests in YAML or JSON'): string {
  const mark = content.subarray(0, 2).toString('hex');
  const bytes = mark === 'feff' ? Buffer.from(content.subarray(0, content.length & ~1)).swap16() : content;
  const text = bytes.toString(mark === 'fffe' || mark === 'feff' ? 'utf16le' : 'utf8').replace(/^\ufeff/, '');
  if (text.includes('\0')) {
    throw new InputError(`${file} is a binary file: give ${expected}`);
  }
  return text;
}
