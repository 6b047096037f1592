import { Testing } from 'cdk8s';
import * as fc from 'fast-check';
import { attempt } from '../../../lib/core';
import { Kube, checkManifest, emit } from '../../../lib/core/manifest';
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

test('exactly the values and keys that kubectl would misread are rejected', async () => {
  const object = emit(Testing.chart(), 'Settings', Kube.ConfigMap, { metadata: { name: 'settings' }, props: {}, fields: [] });
  const isAccepted = (spec: unknown) => attempt(() => checkManifest(object, { spec })).isValid;
  await fc.assert(fc.property(text, (one) => {
    expect(isAccepted([{ value: one }, 'valid'])).toBe(canWrite(one, false));
    expect(isAccepted([{ [one]: 'valid' }])).toBe(canWrite(one, true));
  }));
});

test('a key that cdk8s can\'t render is kept', () => {
  const options = { metadata: { name: 'settings' }, props: { data: { constructor: 'a' } }, fields: ['data'] };
  expect(Object.entries(emit<any>(Testing.chart(), 'Settings', Kube.ConfigMap, options).toJson().data)).toEqual([['constructor', 'a']]);
});
