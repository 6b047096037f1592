import { ApiObject, Chart } from 'cdk8s';
import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { parse } from 'yaml';
import { PatternApp } from '../../../lib';
import { toYaml } from '../../../lib/core/manifest';
import { runs } from '../../sweep';

fc.configureGlobal({ seed: 20_260, endOnFailure: true });

const ODD = [
  '', ' ', 'no', 'On', 'y', 'NULL', '~', 'e1', 'E-5', '1e3', '0o17', '0x1F', '1_000', '12:30:45', '2001-01-01', '8080', '1.5', '1.2.3', '10.0.0.0/8', '500m', '<<', '=', '---', '...', '- a',
  'a: b', 'a #b', 'a:', '#a', '@a', '$(HOST):80', '\'', '"', '\t', '\ta\nb', 'a\n', 'a\n\n', '\n', '\n\n', ' a\nb', 'a\n b\n', 'a \n', 'a\tb\n', 'a\r\nb', '\u0085', '\u2028', '\ufeff', 'ä\nö\n', '日本', '😀',
  `${'#!/bin/sh\n# x\n\n  echo "a: b"\n'.repeat(50)}`,
];
const text = fc.oneof(fc.constantFrom(...ODD), fc.string({ unit: 'binary', maxLength: 12 }), fc.stringMatching(/^[\w./:-]{0,10}$/));
const key = fc.oneof(text, fc.constantFrom('__proto__', 'toJSON', 'k'.repeat(1025)));
const { content } = fc.letrec((tie) => ({
  content: fc.oneof({ maxDepth: 4 }, text, fc.constantFrom(0, 1, -7, 0.5, 1e21, true, false, null, [], {}), tie('list'), tie('map')),
  list: fc.array(tie('content'), { maxLength: 4 }),
  map: fc.dictionary(key, tie('content'), { maxKeys: 4 }),
}));

/** cdk8s would sort the keys, and leave out each `null`. */
class Verbatim extends ApiObject {
  public constructor(chart: Chart, private readonly manifest: any) {
    super(chart, 'object', manifest);
  }

  public override toJson(): any {
    return this.manifest;
  }
}

test('a PatternApp writes any JSON value so that it is read back', async () => {
  await fc.assert(fc.property(fc.oneof(content, fc.jsonValue({ stringUnit: 'binary' })), (value) => {
    // through JSON, which has no negative zero
    const manifest = JSON.parse(JSON.stringify({ apiVersion: 'v1', kind: 'Any', value }));
    const app = new PatternApp();
    new Verbatim(new Chart(app, 'chart'), manifest);
    expect(JSON.stringify(load(app.synthYaml()))).toBe(JSON.stringify(manifest));
  }), { numRuns: runs(2000), examples: [[{ '': { '': 'e_8' } }]] });
});

test('strings like numbers, dates and booleans are read back by YAML 1.1 and 1.2 parsers', async () => {
  const lookalike = fc.oneof(fc.stringMatching(/^[-+.:_eExXoObB0-9]{1,6}$/), fc.constantFrom('no', 'On', 'y', 'NULL', '~', '.inf', '.NaN', '<<', '='));
  await fc.assert(fc.property(lookalike, (value) => {
    for (const version of ['1.1', '1.2'] as const) {
      expect(parse(toYaml({ value }), { version })).toEqual({ value });
    }
  }), { numRuns: runs(2000), examples: [['e_8'], ['e8']] });
});

test('multi-line and long keys are read back', () => {
  const object = { spec: { 'a\nb\n': { c: ['d\ne'], ['f'.repeat(2000)]: { g: 1 } } } };
  expect(load(toYaml(object))).toEqual(object);
});
