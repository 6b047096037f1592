// Packages for this format skip the lines that they don't understand, and cut a password at its `#`.
import { InputError } from '../../terminal';

const BLANK = /[ \t]*(#[^\n]*)?(\n|$)/y;
const ASSIGNMENT = /[ \t]*(?:export[ \t]+)?([-.\w]+)[ \t]*=/y;
/** Heroku writes an apostrophe as a shell does. */
const SINGLE_QUOTED = /[ \t]*'([^']*(?:'\\''[^']*)*)'/y;
const DOUBLE_QUOTED = /[ \t]*"([^"\\]*(?:\\[^][^"\\]*)*)"/y;
const UNQUOTED = /(?![ \t]*["'])([^\n]*)/y;
/** The last line of a key in base64 whose quotes are missing. */
const BASE64_END = /^(?=.*[a-z])(?=.*[A-Z])[A-Za-z0-9]{16,}==?$/;
/** Kamal, Compose and python-dotenv put the value of a variable or the output of a command in its place. */
const REFERENCE = /\$[{(]|^\$[A-Z_][A-Z0-9_]*$/;
const ESCAPES = new Map([['n', '\n'], ['r', '\r'], ['t', '\t'], ['"', '"'], ['\\', '\\'], ['$', '$']]);

const MALFORMED = 'must be KEY=value: put a value with line breaks or quotes into single quotes';
const UNEXPANDED = 'refers to a variable or a command, which isn\'t expanded: '
  + 'write the value, in single quotes if its $ is text';
const BACKSLASHES = 'has backslashes of which only some are escapes, as in a path of Windows: '
  + 'put the value into single quotes';
const AS_JSON = 'put the value into quotes, or pass JSON, as from sops decrypt --output-type json';

/** Returns the variables of a dotenv file. It expands none. Its errors quote nothing: any part may be secret. */
export function parseDotenv(file: string): Map<string, string> {
  const text = file.replaceAll('\r\n', '\n');
  const values = new Map<string, string>();
  let [start, position] = [0, 0];
  const take = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = position;
    const match = pattern.exec(text);
    position = match ? pattern.lastIndex : position;
    return match ? match[1] ?? '' : undefined;
  };
  const check = (holds: unknown, problem: string): void => {
    if (!holds) {
      throw new InputError(`line ${text.slice(0, start).split('\n').length} of the dotenv file ${problem}`);
    }
  };
  const literal = (value: string): string => {
    const names = Array.from(value.matchAll(/\$(\w+)/g), ([, name]) => name);
    check(!REFERENCE.test(value) && !names.some((name) => values.has(name)), UNEXPANDED);
    return value;
  };
  const unescaped = (quoted: string): string => {
    literal(quoted.replace(/\\[^]/g, ' '));
    const letters = Array.from(quoted.matchAll(/\\([^])/g), ([, letter]) => letter);
    check(letters.every((letter) => ESCAPES.has(letter)) || !letters.some((letter) => 'nrt\\'.includes(letter)),
      BACKSLASHES);
    return quoted.replace(/\\(.)/g, (escape, letter) => ESCAPES.get(letter) ?? escape);
  };
  // SOPS quotes nothing, and writes a line break as \n
  const uncommented = (rest: string): string => {
    const end = rest.search(/[ \t]#|$/);
    const [value, comment] = [literal(rest.slice(0, end).trim()), rest.slice(end + 1)];
    check(!value.includes('\\n'), `has \\n, which can be text or a line break: ${AS_JSON}`);
    check(comment === '' || (/^#(\s|$)/.test(comment) && !/\s/.test(value)),
      `has a #, which can be text or begin a comment: ${AS_JSON}`);
    return value;
  };
  for (; position < text.length; start = position) {
    if (take(BLANK) !== undefined) {
      continue;
    }
    const key = take(ASSIGNMENT)!;
    check(key, MALFORMED);
    const single = take(SINGLE_QUOTED)?.replaceAll('\'\\\'\'', '\'');
    const double = single === undefined ? take(DOUBLE_QUOTED) : undefined;
    const written = single ?? double ?? take(UNQUOTED)!;
    check(written !== undefined && take(BLANK) !== undefined && !BASE64_END.test(`${key}=${written}`), MALFORMED);
    const value = single ?? (double === undefined ? uncommented(written) : unescaped(double));
    check((values.get(key) ?? value) === value, 'gives a key of an earlier line another value: remove one of them');
    values.set(key, value);
  }
  return values;
}

/** Returns the line of a variable that `parseDotenv` reads. Other programs agree best on single quotes. */
export function dotenvLine(key: string, text: string): string {
  const escaped = text.replace(/[\n\r\t"\\$]/g, (one) => `\\${[...ESCAPES].find(([, meant]) => meant === one)![0]}`);
  return /['\r]/.test(text) ? `${key}="${escaped}"` : `${key}='${text}'`;
}
