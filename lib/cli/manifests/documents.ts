import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { InputError } from '../terminal';
import { MAX_CHARACTERS, MAX_DEPTH, MAX_DOCUMENT, MAX_VALUES, tooDeep, tooLarge, tooMany } from './limits';
import { documentsIn } from './yaml';

/** A YAML or JSON document, with the number of its first line. */
export interface ParsedDocument {
  readonly value: any;
  readonly line: number;
  /** The first line of each item of a `List`, if they are known. */
  readonly itemLines?: number[];
}

/** Parses the files of one source in bounded memory. Its messages never show content, which may be a Secret. */
export class DocumentParser {
  private values = 0;
  private characters = 0;

  /** Returns the documents that aren't empty. */
  public parse(content: Buffer, file: string): ParsedDocument[] {
    const result: ParsedDocument[] = [];
    for (const { value: raw, line, length, itemLines } of documentsIn(decode(content, file), file)) {
      const value = this.expand(raw, `${file}:${line}`, 0);
      const items: unknown[] = [value, value?.items].find(Array.isArray) ?? [];
      const lines = itemLines.length === items.length && !Array.isArray(value) ? itemLines : undefined;
      const large = length <= MAX_DOCUMENT ? -1 : items.findIndex((item) => JSON.stringify(item).length > MAX_DOCUMENT);
      if (large !== -1 || (length > MAX_DOCUMENT && items.length === 0)) {
        throw tooLarge(`${file}:${lines?.[large] ?? line}`);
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
    if (depth > MAX_DEPTH) {
      throw tooDeep(place);
    }
    if (this.values > MAX_VALUES || this.characters > MAX_CHARACTERS) {
      throw tooMany(place);
    }
    if (typeof value === 'number' && !Number.isFinite(value)) {
      throw new InputError(`${place} has .inf or .nan, which are no numbers of Kubernetes: put them in quotes`);
    }
    if (typeof value !== 'object' || value === null) {
      return value;
    }
    const inner = (item: unknown): any => this.expand(item, place, depth + 1);
    return Array.isArray(value)
      ? value.map(inner) : Object.fromEntries(Object.entries(value).map(([key, item]) => [inner(key), inner(item)]));
  }
}

/** Returns the content of a text file, by its byte order mark: PowerShell redirects output as UTF-16. */
export function decode(content: Buffer, file: string, expected = 'Kubernetes manifests in YAML or JSON'): string {
  const text = legacyHookDecode(content);
  if (text.includes('\0')) {
    throw new InputError(`${file} is a binary file: give ${expected}`);
  }
  return text;
}
