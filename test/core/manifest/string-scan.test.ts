import { Testing } from 'cdk8s';
import * as fc from 'fast-check';
import { attempt } from '../../../lib/core';
import { Kube, checkManifest, emit } from '../../../lib/core/manifest';
import { kubectlJson, scanStrings } from '../../../lib/core/manifest/string-scan';
import { isMisread } from '../../../lib/core/manifest/yaml';

fc.configureGlobal({ seed: 20_262, endOnFailure: true, numRuns: 2000 });

const canWrite = (text: string, isKey: boolean) => !/\p{Cs}/u.test(text) && !isMisread(text, isKey);
const stringOf = (characters: string[]) => fc.string({ unit: fc.constantFrom(...characters), maxLength: 5 });
const short = fc.oneof(
  fc.constantFrom('0o644', '-0O7', '0X1F', '0B1', '+_1', '1e_5', '.5E1_', '_1e1_', '<<', '\ta\nb'),
  stringOf([...'01oOXBeE_.+-']),
  stringOf([...'a<&"\t\n\0\u007f\u0085\u2028\uffffä😀', '\ud800']),
);
const text = fc.oneof(short, short.map((one) => `${one}${'a'.repeat(1000)}`), short.map((one) => one.repeat(500)));

test('finds every value and key that can\'t be written', () => {
  fc.assert(fc.property(text, (one) => {
    expect(canWrite(one, false) || scanStrings({ spec: [{ value: one }, 'valid'] }).isUnusual).toBe(true);
    expect(canWrite(one, true) || scanStrings({ spec: [{ [one]: 'valid' }] }).isUnusual).toBe(true);
  }));
});

test('with the exact check, exactly those are rejected', () => {
  const object = emit(Testing.chart(), 'Settings', Kube.ConfigMap, { metadata: { name: 'settings' }, props: {}, fields: [] });
  const isAccepted = (spec: unknown) => attempt(() => checkManifest(object, { spec })).isValid;
  fc.assert(fc.property(text, (one) => {
    expect(isAccepted([{ value: one }, 'valid'])).toBe(canWrite(one, false));
    expect(isAccepted([{ [one]: 'valid' }])).toBe(canWrite(one, true));
  }));
});

test('the usual strings of a manifest need no exact check', () => {
  const usual = ['sh', '-c', '--port=8080', '-1000', '64Mi', '10.0.0.0/8', '0.0.0.0/0', '/tmp', 'a:\n\t- b\n'.repeat(200), ''];
  expect(scanStrings({ usual }).isUnusual).toBe(false);
});

test('never underestimates the size', () => {
  const { content } = fc.letrec((tie) => ({
    content: fc.oneof({ maxDepth: 3 }, text, fc.double(), fc.constantFrom(true, false, null), fc.array(tie('content')), fc.dictionary(short, tie('content'))),
  }));
  fc.assert(fc.property(content, (value) => scanStrings(value).maxBytes >= Buffer.byteLength(kubectlJson(value))));
});
