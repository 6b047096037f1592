import { ApiObject, App, Chart, JsonPatch, YamlOutputType } from 'cdk8s';
import * as fc from 'fast-check';
import { Patch, PatternApp } from '../../../lib';
import { aWebApp } from '../../given';
import { OUTPUT_TYPES, documentsIn, filesIn, inFolder, synthesised } from '../../output';
import { runs } from '../../sweep';

fc.configureGlobal({ seed: 20_262, numRuns: runs(200) });

const ODD_STRINGS = [
  '', ' ', 'null', 'undefined', '~', 'no', 'y', 'true', '1', '-1', '1.5', '1e3', '.nan', '0o17', '0x1F', '1_000',
  '12:30:45', '2001-01-01', '<<', '=', '?', '-', '---', '...', '- a', '? a', 'a: b', 'a #b', 'a:', '*a', '&a', '!a',
  '%a', '[]', '{}', '|', '>', '\'', '"', '\\', '\0', '\t', '\n', 'a\n', 'a\n\n', '\na', ' a\nb', 'a\n---\nb\n',
  'a\n \n', 'a\r\nb', '\u0085', '\u2028', '\ufeff', '😀', 'toJSON', 'toString', 'length', '__proto__',
  'a'.repeat(1100), 'a '.repeat(600),
];
const ODD_NUMBERS = [
  0, -0, 0.1, 1e-7, 1e21, -1e21, 2 ** 53, 2 ** 64, 5e-324, Number.MAX_VALUE, NaN, Infinity, -Infinity,
];

const text = fc.oneof(
  fc.constantFrom(...ODD_STRINGS),
  fc.string({ unit: 'binary', maxLength: 8 }),
  fc.string({ unit: fc.constantFrom(...' \t\n\n-:#a1.\'"'), maxLength: 8 }),
);
const scalar = fc.oneof(
  text, fc.constantFrom(null, undefined, true, false), fc.constantFrom(...ODD_NUMBERS), fc.integer(), fc.double(),
);
const { value: anyValue } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    scalar,
    fc.array(tie('value'), { maxLength: 4 }),
    fc.sparseArray(tie('value'), { maxLength: 4 }),
    fc.dictionary(text, tie('value'), { maxKeys: 4, noNullPrototype: true }),
  ),
}));

const THING = { apiVersion: 'example.com/v1', kind: 'Thing' };

/** An object whose manifest bypasses the conversions of cdk8s, as those of some generated classes do. */
class Unconverted extends ApiObject {
  public constructor(chart: Chart, id: string, private readonly manifest: (json: object) => unknown) {
    super(chart, id, { ...THING, metadata: { name: id } });
  }

  public override toJson(): any {
    return this.manifest(super.toJson());
  }
}

/** The ways in which a value gets into a manifest. */
const WAYS: [string, (chart: Chart, name: string, value: unknown) => unknown][] = [
  ['a field', (chart, name, value) => new ApiObject(chart, name, { ...THING, metadata: { name }, value })],
  ['a JSON patch', (chart, name, value) =>
    new ApiObject(chart, name, { ...THING, metadata: { name } }).addJsonPatch(JsonPatch.add('/value', value))],
  ['the result of toJson()', (chart, name, value) => new Unconverted(chart, name, (json) => ({ ...json, value }))],
];

/** What a parser has to return for a value: `undefined` and holes are `null`, and -0 is 0. */
function asParsed(value: any): any {
  if (Array.isArray(value)) {
    return Array.from(value, asParsed);
  }
  return typeof value === 'object' && value !== null
    ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, asParsed(item)]))
    : value === 0 ? 0 : value ?? null;
}

describe.each(WAYS)('any value in %s', (_, add) => {
  const filled = (app: App, values: unknown[]): App => {
    const chart = new Chart(app, 'shop');
    values.forEach((value, i) => add(chart, `thing-${i}`, value));
    return app;
  };
  const examples: [unknown[], typeof OUTPUT_TYPES[0]][] = [[[[1, null, 3], [undefined], Array(2)], 'FILE_PER_CHART']];

  test('is written by PatternApp as by App, with synth() and synthYaml()', async () => {
    const values = fc.array(anyValue, { minLength: 1, maxLength: 3 });
    await fc.assert(fc.property(values, fc.constantFrom(...OUTPUT_TYPES), (given, type) => {
      // cdk8s itself rejects some objects with the key `__proto__`
      fc.pre(isAccepted(filled(new App(), given)));
      const [ours, theirs] = [PatternApp, App].map((AppClass) => inFolder((outdir) => {
        const app = filled(new AppClass({ outdir, yamlOutputType: YamlOutputType[type] }), given);
        return { json: asParsed(app.charts[0].toJson()), yaml: app.synthYaml(), files: synthesised(app) };
      }));
      expect(Object.keys(ours.files)).toEqual(Object.keys(theirs.files));
      expect(Object.values(ours.files).join('---\n')).toBe(ours.yaml);
      expect(documentsIn(ours.yaml, '1.1')).toEqual(theirs.json);
      expect(documentsIn(ours.yaml, '1.2')).toEqual(theirs.json);
      // the YAML of cdk8s itself loses some odd strings, such as the key `<<`
      if (!hasOddString(given)) {
        expect(documentsIn(ours.yaml)).toEqual(documentsIn(theirs.yaml));
      }
    }), { examples });
  });
});

function isAccepted(app: App): boolean {
  try {
    app.charts[0].toJson();
    return true;
  } catch {
    return false;
  }
}

function hasOddString(value: unknown): boolean {
  return typeof value === 'string'
    ? /[^a-z0-9 ]/.test(value)
    : typeof value === 'object' && value !== null && Object.entries(value).flat().some(hasOddString);
}

test.each<[string, (chart: Chart) => unknown]>([
  ['a merge patch', (chart) => Patch.of(aWebApp(chart)).merge({ spec: { values: [1, null, 3] } })],
  ['a JSON patch', (chart) => aWebApp(chart).deployment.addJsonPatch(JsonPatch.add('/spec/values', [1, null, 3]))],
  ['a BigInt', (chart) => new ApiObject(chart, 'Thing', { ...THING, spec: { values: [BigInt(1), null, 3] } })],
  ['a value with toJSON()', (chart) =>
    new Unconverted(chart, 'thing', (json) => ({ ...json, spec: { values: { toJSON: () => [1, null, 3] } } }))],
])('a list with null from %s is written as by App', (_, add) => {
  for (const app of [new PatternApp(), new App()]) {
    add(new Chart(app, 'shop'));
    expect(documentsIn(app.synthYaml()).flatMap(({ spec }) => spec?.values ?? [])).toEqual([1, null, 3]);
  }
});

test.each(OUTPUT_TYPES)('an object without a manifest is left out with %s', (type) => inFolder((outdir) => {
  const app = new PatternApp({ outdir, yamlOutputType: YamlOutputType[type] });
  const chart = new Chart(app, 'shop');
  new Unconverted(chart, 'none', () => undefined);
  new Unconverted(chart, 'some', (json) => json);

  expect(Object.values(synthesised(app)).flatMap((file) => documentsIn(file)))
    .toEqual([{ ...THING, metadata: { name: 'some' } }]);
}));

const NOT_JSON = [[() => 1], [Symbol('a')], [new Map([[1, 2]])], [new Set([1])]];

test.each<unknown[]>(NOT_JSON)('%p is rejected, and no file is written', (value) => {
  inFolder((outdir) => {
    const app = new PatternApp({ outdir });
    new Unconverted(new Chart(app, 'first'), 'valid', (json) => json);
    new Unconverted(new Chart(app, 'shop'), 'thing', (json) => ({ ...json, spec: { values: [undefined, value] } }));

    expect(() => app.synth())
      .toThrow(/^\[thing\] the Thing contains a value that JSON has no type for, got .+ at \/spec\/values\/1: use a /);
    expect(filesIn(outdir)).toEqual({});
  });
});
