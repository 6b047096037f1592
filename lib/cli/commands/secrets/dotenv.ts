// Packages for this format skip the lines that they don't understand, and cut a password at its `#`.
import { InputError } from '../../terminal';

const BLANK = /[ \t]*(#.*)?(\n|$)/y;
const ASSIGNMENT = /[ \t]*(?:export[ \t]+)?([-.\w]+)[ \t]*=/y;
/** Heroku writes an apostrophe as a shell does. */
const SINGLE_QUOTED = /[ \t]*'((?:'\\''|[^'])*)'/y;
const DOUBLE_QUOTED = /[ \t]*"((?:\\[^]|[^"\\])*)"/y;
/** A `#` begins a comment only after a space. */
const UNQUOTED = /(?![ \t]*["'])([^\n]*?)(?=[ \t]+#|[ \t]*(?:\n|$))/y;
/** The last line of a key in base64 whose quotes are missing. */
const BASE64_END = /^(?=.*[a-z])(?=.*[A-Z])[A-Za-z0-9]{16,}==?$/;
/** Kamal and other tools put the value of a variable or the output of a command in its place. */
const REFERENCE = /^[ \t]*("?)\$([A-Z_][A-Z0-9_]*|\{.*\}|\(.*\))\1([ \t]+#.*|[ \t]*)$/;
const ESCAPES = new Map([['n', '\n'], ['r', '\r'], ['t', '\t'], ['"', '"'], ['\\', '\\'], ['$', '$']]);

/**
 * Returns the variables of a dotenv file. It expands none. Its errors quote nothing, because any part may be secret.
 */
export function parseDotenv(bytes: Buffer): Map<string, Buffer> {
  const text = decoded(bytes).replace(/\r\n/g, '\n');
  const values = new Map<string, Buffer>();
  let position = 0;
  const take = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = position;
    const match = pattern.exec(text);
    position = match ? pattern.lastIndex : position;
    return match ? match[1] ?? '' : undefined;
  };
  while (position < text.length) {
    const start = position;
    if (take(BLANK) !== undefined) {
      continue;
    }
    const line = text.slice(0, start).split('\n').length;
    const key = take(ASSIGNMENT);
    if (REFERENCE.test(text.slice(position).split('\n', 1)[0])) {
      throw new InputError(`line ${line} of the dotenv file refers to a variable or a command, which isn't expanded: `
        + 'write the value, in single quotes if it begins with $');
    }
    const value = take(SINGLE_QUOTED)?.replace(/'\\''/g, '\'')
      ?? take(DOUBLE_QUOTED)?.replace(/\\(.)/g, (escape, letter) => ESCAPES.get(letter) ?? escape)
      ?? take(UNQUOTED)?.replace(/^[ \t]+/, '');
    if (key === undefined || value === undefined || take(BLANK) === undefined || BASE64_END.test(`${key}=${value}`)) {
      throw new InputError(`line ${line} of the dotenv file must be KEY=value: `
        + 'put a value with line breaks or quotes into double quotes, and write \\" for each of these in it');
    }
    values.set(key, Buffer.from(value));
  }
  return values;
}

/** Returns the line of a variable that `parseDotenv` reads, or nothing if its value is no text. */
export function dotenvLine(key: string, value: Buffer): string | undefined {
  const text = value.toString();
  const escaped = text.replace(/[\n\r\t"\\$]/g, (one) => `\\${[...ESCAPES].find(([, meant]) => meant === one)![0]}`);
  return Buffer.from(text).equals(value) && !/[\0\u2028\u2029]/.test(text) ? `${key}="${escaped}"` : undefined;
}

/** Windows PowerShell redirects to UTF-16. The decoder drops a byte order mark. */
function decoded(bytes: Buffer): string {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new InputError('the dotenv file must be in UTF-8: save it so, or pipe each value into secrets set KEY');
  }
}
