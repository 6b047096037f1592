import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { isMap } from '../../../analysis/objects';
import { InputError } from '../../terminal';
import { parseDotenv } from './dotenv';

/** The Secret records the time of each key's change in an annotation, which has a limit. */
const MAX_KEYS = 5000;
/** What Kubernetes accepts as the key of a Secret. */
export const KEY = /^[-.\w]{1,253}$/;
const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/.source;
/** A key in JSON, with its value or the first character of a list or an object. */
const MEMBER = new RegExp(`(${STRING})\\s*:\\s*(${STRING}|[-+.\\w]+|[[{])`, 'g');

/** Returns the variables of a dotenv file or of a JSON object. Its errors quote no part of the file. */
export function variablesOfFile(bytes: Buffer): Map<string, Buffer> {
  const text = decoded(bytes);
  const values = /^\s*[{[]/.test(text) ? parseJson(text) : parseDotenv(text);
  if (values.size === 0) {
    throw new InputError('the file has no variable, and nothing was changed: check what has written it');
  }
  if (values.size > MAX_KEYS) {
    throw new InputError(`the file must have at most ${MAX_KEYS} variables, got ${values.size}: use several Secrets`);
  }
  return new Map([...values].map(([key, value]) => [key, Buffer.from(value)]));
}

function parseJson(text: string): Map<string, string> {
  // a number keeps its digits
  const asWritten = (_: string, value: unknown, { source }: { source?: string } = {}): unknown =>
    ['number', 'boolean'].includes(typeof value) ? source : value;
  let parsed: unknown;
  try {
    parsed = JSON.parse(text, asWritten);
  } catch {
    // the message of the parser quotes the text
  }
  if (!isMap(parsed)) {
    throw new InputError('the file begins like JSON, so it must be one whole object, as in {"KEY": "value"}');
  }
  const values = new Map(Object.entries(parsed).map(([key, value], i) => {
    if (!KEY.test(key)) {
      throw new InputError(`key ${i + 1} of the JSON object must have only letters, digits, "-", "_" and ".": `
        + 'rename it');
    }
    if (typeof value !== 'string' || Buffer.from(value).toString() !== value) {
      throw new InputError(`${key} of the JSON object must be text, a number or a boolean: `
        + (key === 'sops' ? 'decrypt the file' : 'correct it, or remove it'));
    }
    return [key, value];
  }));
  requireOneValueEach(text);
  return values;
}

/** The parser keeps only the last value of a key. Those are valid here, so a list or an object is an earlier one. */
function requireOneValueEach(json: string): void {
  const written = new Map<string, string>();
  for (const [, name, value] of json.matchAll(MEMBER)) {
    const [key, text] = [JSON.parse(name), value.startsWith('"') ? JSON.parse(value) : value];
    if (/^[[{]/.test(value) || (written.get(key) ?? text) !== text) {
      throw new InputError(`${key} must be in the JSON object only once, got two values: remove one of them`);
    }
    written.set(key, text);
  }
}

/** Windows PowerShell redirects to UTF-16. The decoder drops a byte order mark. */
function decoded(bytes: Buffer): string {
  try {
    return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new InputError('the file must be in UTF-8: save it so, or pipe each value into secrets set KEY');
  }
}
