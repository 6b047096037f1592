import { parseEnv } from 'util';
import * as fc from 'fast-check';
import { dotenvLine } from '../../../lib/cli/commands/secrets/dotenv';
import { valueOf } from '../../../lib/cli/commands/secrets/values';
import { variablesOfFile } from '../../../lib/cli/commands/secrets/variable-file';
import { runs } from '../../sweep';

const options = { seed: 1, numRuns: runs(3000) };
const parsed = (file: string | Buffer) =>
  Object.fromEntries([...variablesOfFile(Buffer.from(file))].map(([key, value]) => [key, value.toString()]));
const pieces = fc.constantFrom('a', 'ü', ' ', '#', '$B', '=', '"', '\'', '\\', 'n', '\n', '\r', '\t', '😀');
const texts = fc.array(pieces).map((parts) => parts.join(''));

describe('a dotenv file', () => {
  test('has the values that secrets get has written, however it is saved', async () => {
    const forms = fc.constantFrom<(text: string) => Buffer>(
      (text) => Buffer.from(text),
      (text) => Buffer.from(`\ufeff${text.replace(/\n/g, '\r\n')}\r\n`),
      (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
    );
    await fc.assert(fc.property(texts, texts, forms, (A, B, saved) => {
      const lines = Object.entries({ A, B }).map(([key, value]) => dotenvLine(key, value));

      expect(parsed(saved(lines.join('\n# a comment\n\n')))).toEqual({ A, B });
    }), options);
  });

  test('has the values that secrets get has written in the format of 3082c263', async () => {
    const escapes = { '\n': 'n', '\r': 'r', '\t': 't' };
    await fc.assert(fc.property(texts, texts, (B, A) => {
      const lines = Object.entries({ B, A })
        .map(([key, text]) => `${key}="${text.replace(/[\n\r\t"\\$]/g, (one) => `\\${escapes[one] ?? one}`)}"`);

      expect(parsed(lines.join('\n'))).toEqual({ A, B });
    }), options);
  });

  test.each(['pa$$w0rd', '{"key": "a\\nb"}', 'two\nlines #1'])('of secrets get gives Node.js the value %j', (A) => {
    expect(parseEnv(dotenvLine('A', A))).toEqual({ A });
  });

  test('has the values that a shell would read from single quotes', async () => {
    await fc.assert(fc.property(texts.filter((text) => !text.includes('\r')), (A) => {
      expect(parsed(`export A='${A.replace(/'/g, `'\\''`)}'\n`)).toEqual({ A });
    }), options);
  });

  test.each([
    ['A=pass#word', 'pass#word'],
    ['A = two words ', 'two words'],
    ['A=word  # a comment', 'word'],
    ['A=', ''],
    ['A=$2b$12$hash', '$2b$12$hash'],
    ['A= # none', ''],
    ['A=a=b$C\\d"', 'a=b$C\\d"'],
    ['A="\\${B}"', '${B}'],
    ['A="two\nlines"', 'two\nlines'],
    ['A="C:\\data"', 'C:\\data'],
  ])('reads %j', (file, A) => expect(parsed(file)).toEqual({ A }));

  test.each(['hunter2', 'A="hunter2', 'A="a"hunter2', 'A: hunter2', 'A B=hunter2', 'A=$HUNTER2', 'A="${hunter2}"',
    'A=$(cat hunter2) # of Kamal', 'hunter2AbCdEfGh01234==', 'A=hunter2\\nb', 'A=blue hunter2 #9 staple',
    'A="C:\\hunter2\\new"', 'A="\\\\hunter2\\share"',
    'A=hunter2 #9', 'A=smtp://${OK}@hunter2', 'A="hunter2:$OK"', 'OK=hunter2'])(
    'is refused for the line %s, which the error doesn\'t quote', (line) => {
      expect(() => parsed(`OK=1\n${line}\n`)).toThrow(/^line 2 (?!.*hunter2)/);
    });

  test('is refused in Latin-1', () => {
    expect(() => parsed(Buffer.from('A=ü', 'latin1'))).toThrow('must be in UTF-8');
  });
});

describe('a JSON file', () => {
  test('has exactly its values', async () => {
    await fc.assert(fc.property(texts, (A) => {
      const file = `\ufeff{"A": ${JSON.stringify(A)}, "ID": 12345678901234567890, "RATE": 1.10, "ON": true}`;

      expect(parsed(file)).toEqual({ A, ID: '12345678901234567890', RATE: '1.10', ON: 'true' });
    }), options);
  });

  test.each(['{"A": "hunter2"', '["hunter2"]', '{"A": {"b": "hunter2"}}', '{"A": null}', '{"a hunter2": ""}', '{}',
    '{"A": "hunter2\\ud800"}'])('is refused for %s, which the error doesn\'t quote', (file) => {
    expect(() => parsed(file)).toThrow(/^(?!.*hunter2)/);
  });

  test.each(['"hunter2"', '2', 'null', '["hunter2"]', '{"b": "hunter2"}'])('is refused if A is also %s', (value) => {
    expect(() => parsed(`{"A": ${value}, "B": "", "\\u0041" : "1"}`)).toThrow(/^A must .* only once(?!.*hunter2)/);
  });

  test('can repeat a key with the same value, and have JSON in a value', () => {
    const B = '{"A": "2"}';

    expect(parsed(`{"A": 1, "B": ${JSON.stringify(B)}, "A": "1"}`)).toEqual({ A: '1', B });
  });
});

test.each([
  ['a\n', 'a'], ['a\r\n', 'a'], [' a ', ' a '], ['a\nb\n', 'a\nb\n'], ['a\n\n', 'a\n\n'], ['\0\xff\n', '\0\xff\n'],
  ['\xef\xbb\xbfa\r\n', 'a'], ['\xef\xbb\xbfa', 'a'], ['\xff\xfea\0\r\0\n\0', 'a'], ['\xff\xfea\0', '\xff\xfea\0'],
])('the input %j is the value %j', (input, value) => {
  expect(valueOf(Buffer.from(input, 'latin1')).toString('latin1')).toBe(value);
});
