import { randomBytes } from 'crypto';
import { createReadStream } from 'fs';
import type { Readable } from 'stream';
import { isatty } from 'tty';
import { InputError, Invocation } from '../../terminal';
import { askHidden } from './hidden-prompt';
import { KEY, variablesOfFile } from './variable-file';

/** The 1 MiB of a Secret, with room for escapes and UTF-16. */
const MAX_INPUT_MIB = 4;
/** As hexadecimal digits, which need no quotes in a URL or a shell. */
const GENERATED_BYTES = 32;

/** Throws unless all words are keys. It quotes none, because a word may be a value. */
export function checkKeys(keys: string[]): void {
  if (!keys.every((key) => KEY.test(key))) {
    throw new InputError('a KEY has letters, digits, "-", "_" and ".", and a value is never an argument, because your '
      + 'shell\'s history would keep it: name only the key, and type or pipe its value');
  }
}

/** Checks the arguments of `secrets set`, and returns the function that reads the values. */
export function valueSource(keys: string[], options: Invocation['options']): () => Promise<Map<string, Buffer>> {
  const file: string | undefined = options['from-env-file'];
  if (file === undefined ? keys.length === 0 : keys.length > 0 || options.generate) {
    throw new InputError('secrets set takes either keys or --from-env-file, as in secrets set STRIPE_KEY');
  }
  if (options.replace && !options.generate) {
    throw new InputError('--replace is an option of --generate: add that, or leave it out');
  }
  if (file !== undefined) {
    return () => fromFile(file);
  }
  if (options.generate) {
    return async () => new Map(keys.map((key) => [key, Buffer.from(randomBytes(GENERATED_BYTES).toString('hex'))]));
  }
  if (keys.length > 1 && !isatty(0)) {
    throw new InputError('standard input has the value of one key, and a value is never an argument: '
      + 'name only one key, or use --from-env-file -');
  }
  return () => fromInput(keys);
}

/** Returns a single line without its byte-order mark and its line break, and anything else as it is. */
export function valueOf(input: Buffer): Buffer {
  // Windows PowerShell writes UTF-16
  const isUtf16 = /^\xFF\xFE.*\r\0\n\0$/s.test(input.toString('latin1'));
  const bytes = (isUtf16 ? Buffer.from(input.toString('utf16le')) : input).toString('latin1');
  const [, marked, line] = /^(?:\xEF\xBB\xBF([^\r\n\0]*)(?:\r?\n)?|([^\r\n\0]*)\r?\n)$/.exec(bytes) ?? [];
  return (marked ?? line) === undefined ? input : Buffer.from(marked ?? line, 'latin1');
}

async function fromInput(keys: string[]): Promise<Map<string, Buffer>> {
  const values = new Map<string, Buffer>();
  for (const key of keys) {
    const value = valueOf(await (isatty(0) ? askHidden(`Value of ${key} (hidden):`) : limited(process.stdin)));
    // the command before a pipe may have failed
    if (value.length === 0) {
      throw new InputError(`the value of ${key} is empty, and nothing was changed: `
        + `if you mean that, pipe the line ${key}= into --from-env-file -`);
    }
    values.set(key, value);
  }
  return values;
}

async function fromFile(file: string): Promise<Map<string, Buffer>> {
  return variablesOfFile(await limited(file === '-' ? process.stdin : createReadStream(file)).catch((error) => {
    throw error instanceof InputError ? error
      : new InputError(`--from-env-file must be a file that you can read, got '${file}' (${error.code})`);
  }));
}

async function limited(input: Readable): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input) {
    size += chunk.length;
    if (size > MAX_INPUT_MIB * 2 ** 20) {
      throw new InputError(`the input must have at most ${MAX_INPUT_MIB} MiB, because a Secret holds 1 MiB: `
        + 'check what has written it');
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
