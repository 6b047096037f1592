import { readdirSync } from 'fs';
import { dirname } from 'path';
import { Chart } from 'cdk8s';
import { VARIANTS } from '../../../apps/real/variants';
import { Metrics } from '../../../lib';
import { asKubectlWrites, toYaml } from '../../../lib/core/manifest';
import { filesOfSubpackage, sharedPrograms } from '../../../lib/pod/config';
import { PYTHON_PACKAGE } from '../../../lib/pod/config/program-folder';
import { aStore } from '../../backup/given';
import { everything } from '../../everything';
import { aBroker, aChart, aLenientChart, aDatabase, aKeyValueStore, mysql, objectsOf, postgresql, rabbitmq } from '../../given';
import { sampleOf } from '../../sweep';

/** A client-side apply copies an object into an annotation of at most 256 KiB. The rest is a margin for users. */
const MAX_BYTES = 100_000;

const ENGINES: [string, (chart: Chart, props: object) => unknown][] = [
  ['PostgreSQL', (chart, props) => aDatabase(chart, { engine: postgresql(), ...props })],
  ['MySQL', (chart, props) => aDatabase(chart, { engine: mysql(), ...props })],
  ['RabbitMQ', (chart, props) => aBroker(chart, undefined, { engine: rabbitmq(), ...props })],
  ['Valkey', (chart, props) => aKeyValueStore(chart, props)],
];

const bytesOf = (object: any) => Math.max(Buffer.byteLength(asKubectlWrites(JSON.stringify(object))), Buffer.byteLength(toYaml(object)));
const tooLarge = (chart: Chart) => objectsOf(chart)
  .map((object) => ({ kind: object.kind, name: object.metadata.name, bytes: bytesOf(object) }))
  .filter(({ bytes }) => bytes >= MAX_BYTES);

// warnings are the subject of other tests
beforeEach(() => jest.spyOn(console, 'warn').mockImplementation());
afterEach(() => jest.restoreAllMocks());

describe('each object has less than 100 kB', () => {
  test.each(ENGINES)('with %s, also with backups, a restore and metrics', (_, create) => {
    const store = aStore();
    const all = { backup: { store }, restoreFrom: { store, path: 'old' }, metrics: Metrics.prometheus() };
    for (const props of [{}, all]) {
      const chart = aLenientChart();
      create(chart, props);
      expect(tooLarge(chart)).toEqual([]);
    }
  });

  test('with any props, because they only choose among the subpackages of the programs', () => {
    const chart = aChart();
    const modules = readdirSync(PYTHON_PACKAGE, { recursive: true, encoding: 'utf8' }).filter((file) => /[^_]\.py$/.test(file));
    const subpackages = [...new Set(modules.map(dirname))];
    subpackages.forEach((subpackage) => sharedPrograms(chart, 'any', 'python', filesOfSubpackage(subpackage)));

    expect(objectsOf(chart)).toHaveLength(subpackages.length);
    expect(tooLarge(chart)).toEqual([]);
  });

  test('with all options of apps and jobs', () => {
    expect(tooLarge(everything(aChart()))).toEqual([]);
  });

  test.each(sampleOf(VARIANTS, 7))('in $name, $form', ({ make }) => {
    expect(tooLarge(make().charts[0])).toEqual([]);
  });
});

describe('the YAML of PostgreSQL', () => {
  function kilobytes(...databases: object[]): number {
    const chart = aChart();
    databases.forEach((props, i) => aDatabase(chart, props, `orders${i}`));
    return Buffer.byteLength(objectsOf(chart).map(toYaml).join('---\n')) / 1000;
  }

  test.each([
    ['the same props', {}],
    ['other props', { backup: { store: aStore() }, metrics: Metrics.prometheus() }],
  ])('shares its programs, and so most of its size, with a database with %s', (_, first) => {
    expect(kilobytes(first, {}) - kilobytes(first)).toBeLessThan(kilobytes({}) / 4);
  });
});
