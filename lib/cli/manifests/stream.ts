import { MAX_DEPTH, MAX_VALUES, checkLength, tooDeep, tooMany } from './limits';
import { Cursor, ParseError } from './yaml/cursor';
import { DocumentReader } from './yaml/document-reader';

/** A document as it was parsed. */
export interface RawDocument {
  readonly value: unknown;
  readonly line: number;
  /** The size of its text. */
  readonly length: number;
  /** The first lines of the maps on the level of the items of a `List`. */
  readonly itemLines?: number[];
  /** The line from which kubectl ignores the rest of the document. */
  readonly ignoredLine?: number;
}

const UNPRINTABLE = /[^\t\n -~\xa0-\ufffd]/;
/** The line breaks of YAML that stand for LF. kubectl removes one CR before it parses. */
const OTHER_BREAKS = /\r\r?\n|[\r\x85]/g;

/** Returns the number of line breaks. */
export function lineBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) {
    count += 1;
  }
  return count;
}

/** Splits and parses a file as kubectl does: as JSON values that follow each other, and the rest as YAML. */
export function* documentsIn(text: string, file: string): Generator<RawDocument> {
  let [rest, line, count] = [text, 1, 0];
  for (let json = leadingJson(rest, file, line); json; json = leadingJson(rest, file, line)) {
    yield json;
    [rest, line, count] = [rest.slice(json.length), line + lineBreaks(rest.slice(0, json.length)), count + 1];
  }
  if (count > 1 && rest.trim() !== '') {
    throw new ParseError('only JSON can follow two JSON objects', line + lineBreaks(rest.slice(0, rest.search(/\S/))));
  }
  const [skipped] = count > 0 || /^\s*\{/.test(rest) ? /^[^\S\n]*\n?/.exec(rest)! : [''];
  yield* yamlDocuments(rest.slice(skipped.length), file, line + lineBreaks(skipped));
}

/** Finds the end of the object or array at the start, and checks the limits before it is parsed. */
function leadingJson(text: string, file: string, firstLine: number): RawDocument | undefined {
  const start = /^[ \t\r\n]*(?=[{[])/.exec(text)?.[0];
  if (start === undefined) {
    return undefined;
  }
  const [line, itemLines] = [firstLine + lineBreaks(start), [] as number[]];
  let [end, depth, values, current, inString] = [start.length, 0, 0, line, false];
  do {
    const character = text[end++];
    if (character === '"' || inString) {
      inString = inString !== (character === '"');
      end += character === '\\' ? 1 : 0;
    } else if (character === '{' || character === '[') {
      if (++depth === 3 && character === '{') {
        itemLines.push(current);
      }
    } else if (character === '}' || character === ']') {
      depth -= 1;
    } else if (character === ',' || character === ':') {
      values += 1;
    } else if (character === '\n') {
      current += 1;
    } else if (character === '\'' || character === '#') {
      return undefined;
    }
    if (depth > MAX_DEPTH || values > MAX_VALUES) {
      throw (depth > MAX_DEPTH ? tooDeep : tooMany)(`${file}:${line}`);
    }
  } while (depth > 0 && end < text.length);
  // for kubectl, an array is YAML
  if (text[start.length] === '[' && /\S/.test(text.slice(end))) {
    return undefined;
  }
  checkLength(text.slice(0, end), `${file}:${line}`);
  try {
    return { value: JSON.parse(text.slice(0, end)), line, length: end, itemLines };
  } catch {
    return undefined;
  }
}

/** kubectl splits at each line that begins with `---`, before it parses. */
function* yamlDocuments(text: string, file: string, firstLine: number): Generator<RawDocument> {
  let [start, line] = [0, firstLine];
  for (const { 0: separator, index } of text.matchAll(/(?<![^\n])---[^\n]*\n?/g)) {
    const part = text.slice(start, index);
    if (/^---[\s\x85]*[^\s\x85#]/.test(separator)) {
      throw new ParseError('only a comment can follow --- on its line', line + lineBreaks(part));
    }
    if (part !== '') {
      yield yamlDocument(part, file, line);
      [start, line] = [index! + separator.length, line + lineBreaks(part) + 1];
    }
  }
  yield yamlDocument(text.slice(start), file, line);
}

function yamlDocument(part: string, file: string, line: number): RawDocument {
  checkLength(part, `${file}:${line}`);
  const text = `${part}${part.endsWith('\n') ? '' : '\n'}`.replace(/^\ufeff/, '').replace(OTHER_BREAKS, '\n');
  const unprintable = text.search(UNPRINTABLE);
  if (unprintable !== -1) {
    throw new ParseError('control characters need an escape sequence', line + lineBreaks(text.slice(0, unprintable)));
  }
  const reader = new DocumentReader(new Cursor(text, line), `${file}:${line}`);
  return { ...reader.read(), length: text.length, itemLines: reader.itemLines };
}
