import {
  CORE_SCHEMA, EVENT_ID, Event, NOT_RESOLVED, YAMLException, boolYaml11Tag, constructFromEvents, defineScalarTag,
  intYaml11Tag, mergeTag, parseEvents,
} from 'js-yaml';
import { InputError } from '../terminal';
import { MAX_DEPTH, checkLength, tooDeep } from './limits';

/** A document as it was parsed. */
export interface RawDocument {
  readonly value: unknown;
  readonly line: number;
  /** The size of its text. */
  readonly length: number;
  /** The first lines of the maps on the level of the items of a `List`. */
  readonly itemLines: number[];
}

/** The integers of YAML 1.1 that kubectl has, such as the octal `0644`. `12:30` is a string. */
const integer = defineScalarTag<number>('tag:yaml.org,2002:int', {
  implicit: true,
  implicitFirstChars: [...'+-0123456789'],
  identify: () => false,
  resolve: (text, ...rest) =>
    text.includes(':') ? NOT_RESOLVED : intYaml11Tag.resolve(text.replace(/^0o(?=\d)/, '0'), ...rest),
});
const SCHEMA = CORE_SCHEMA.withTags(boolYaml11Tag, integer, mergeTag);
/** The end of the line before each `---`, and between JSON objects that follow each other, as jq prints them. */
const BOUNDARY = /\n(?:(?=---(?:[\s#]|$))|(?=\{\s*")(?<=\}\r?\n))/;
const SEPARATOR = /^---[ \t]*(?:#.*)?\r?\n\ufeff?/;
const CONTENT = /^(?!%)[ \t]*[^\s#]/m;
/** Each repair reads the document again. */
const MAX_REPAIRED_CHARACTERS = 8 * 1024 ** 2;

/** Returns the error for a template. */
export function notRendered(place: string): InputError {
  return new InputError(`${place} is a template that wasn't rendered: give the output of 'helm template'`);
}

/** Parses one document at a time, because the parser needs many times its size. Errors show no content. */
export function* documentsIn(text: string, file: string): Generator<RawDocument> {
  let firstLine = 1;
  for (const part of text.replace(/\n$/, '').split(BOUNDARY)) {
    const source = `${part}\n`.replace(SEPARATOR, '\n');
    const line = firstLine + lineBreaks(source.slice(0, source.search(CONTENT)));
    checkLength(source, `${file}:${line}`);
    try {
      yield* CONTENT.test(source) ? parsed(source, firstLine).map((document) => ({ ...document, line })) : [];
    } catch (error) {
      throw error instanceof YAMLException ? described(error, `${file}:${firstLine + error.mark!.line}`, text) : error;
    }
    firstLine += lineBreaks(source);
  }
}

function parsed(given: string, firstLine: number): Omit<RawDocument, 'line'>[] {
  const { source, events } = eventsOf(given);
  const itemLines: number[] = [];
  let [depth, position, line] = [0, 0, firstLine];
  for (const event of events) {
    if (event.type === EVENT_ID.MAPPING && depth === 3) {
      [position, line] = [event.start, line + lineBreaks(source.slice(position, event.start))];
      itemLines.push(line);
    }
    depth += event.type === EVENT_ID.POP ? -1 : event.type === EVENT_ID.SCALAR || event.type === EVENT_ID.ALIAS ? 0 : 1;
  }
  return constructFromEvents(events, { source, schema: SCHEMA, json: true })
    .map((value) => ({ value, length: source.length, itemLines }));
}

/** Unlike the standard, kubectl lets people close a bracket below its key. More indentation changes no value. */
function eventsOf(given: string): { source: string; events: Event[] } {
  for (let [source, read] = [given, 0]; ; read += source.length) {
    try {
      return { source, events: parseEvents(source, { maxDepth: MAX_DEPTH }) };
    } catch (error) {
      const { reason, mark } = error as YAMLException;
      if (reason !== 'deficient indentation' || read > MAX_REPAIRED_CHARACTERS) {
        throw error;
      }
      const start = mark!.position - mark!.column;
      source = `${source.slice(0, start)}    ${source.slice(start)}`;
    }
  }
}

function described({ reason }: YAMLException, place: string, text: string): InputError {
  if (reason.includes('maxDepth')) {
    return tooDeep(place);
  }
  // what follows is a part of the file
  const cause = reason.replace(/( ["!]|: ).*/s, '');
  return /(^ *|[:-] )\{\{/m.test(text)
    ? notRendered(place) : new InputError(`${place} is not valid YAML or JSON: ${cause}`);
}

function lineBreaks(text: string): number {
  return text.match(/\n/g)?.length ?? 0;
}
