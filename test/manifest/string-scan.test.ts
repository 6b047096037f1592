import * as fc from 'fast-check';
import { StringScan, kubectlJson } from '../../lib/manifest/string-scan';
import { isMisread } from '../../lib/manifest/yaml';

fc.configureGlobal({ seed: 20_262, endOnFailure: true, numRuns: 2000 });

const canWrite = (text: string, isKey: boolean) => !/\p{Cs}/u.test(text) && !isMisread(text, isKey);
const stringOf = (characters: string[]) => fc.string({ unit: fc.constantFrom(...characters), maxLength: 5 });
const short = fc.oneof(
  fc.constantFrom('0o644', '-0O7', '0X1F', '0B1', '+_1', '1e_5', '.5E1_', '_1e1_', '<<', '\ta\nb'),
  stringOf([...'01oOXBeE_.+-']),
  stringOf([...'a<&"\t\n\0\u007f\u0085\u2028\uffffä😀', '\ud800']),
);
const text = fc.oneof(short, short.map((one) => `${one}${'a'.repeat(1000)}`), short.map((one) => one.repeat(500)));

function scanOf(content: unknown): StringScan {
  const scan = new StringScan(canWrite);
  scan.add(content);
  return scan;
}

test('finds exactly the values and keys that can\'t be written', () => {
  fc.assert(fc.property(text, (one) => {
    expect(scanOf({ spec: [{ value: one }, 'valid'] }).hasInvalid).toBe(!canWrite(one, false));
    expect(scanOf({ spec: [{ [one]: 'valid' }] }).hasInvalid).toBe(!canWrite(one, true));
  }));
});

test('never underestimates the size', () => {
  const { content } = fc.letrec((tie) => ({
    content: fc.oneof({ maxDepth: 3 }, text, fc.double(), fc.constantFrom(true, false, null), fc.array(tie('content')), fc.dictionary(short, tie('content'))),
  }));
  fc.assert(fc.property(content, (value) => scanOf(value).maxBytes >= Buffer.byteLength(kubectlJson(value))));
});
