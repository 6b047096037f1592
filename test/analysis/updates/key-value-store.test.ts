import { Chart, Size } from 'cdk8s';
import { AppSecret, KeyValueStoreProps, Picture, ServerTls, ValkeyPurpose, ValkeyVersion } from '../../../lib';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { aChart, aKeyValueStore, aWebApp, valkey } from '../../given';

type Props = Partial<KeyValueStoreProps>;

const tls = ServerTls.fromSecret(AppSecret.existing('jobs-tls', ['tls.crt', 'tls.key', 'ca.crt']));
const CACHE = { engine: valkey({ purpose: ValkeyPurpose.CACHE }), storage: undefined };
const SMALL = { resources: { memory: Size.mebibytes(256) } };
const render = (props: Props) => Chart.of(aKeyValueStore(aChart(), props)).toJson();
/** An older or newer major version, which the engine doesn't offer. */
const withVersion = (version: string) => JSON.parse(JSON.stringify(render({})).replace(/9\.1\.\d+/g, version));
const verdict = (before: any[], after: any[]) => analyzeUpdate(before, after).findings
  .filter(({ severity }) => severity !== 'note').map(({ severity, rule }) => `${severity} ${rule}`);

describe('the errors and warnings for a changed KeyValueStore', () => {
  test.each<[string, Props, Props, string[]]>([
    ['more members', {}, { members: 5 }, []],
    ['fewer members', { members: 5 }, {}, []],
    ['an earlier release', {}, { engine: valkey({ version: ValkeyVersion.of('9.1.1') }) }, []],
    ['a cache instead of data', {}, { engine: CACHE.engine }, ['error keys-lost']],
    ['data instead of a cache', CACHE, {}, ['error immutable-field']],
    ['fewer databases', {}, { engine: valkey({ parameters: { databases: '4' } }) }, ['error keys-lost']],
    ['less memory', {}, SMALL, ['error keys-lost']],
    ['less memory for a cache', CACHE, { ...CACHE, ...SMALL }, []],
    ['another database of an account', {}, { accounts: [{ name: 'jobs', database: 1 }] }, ['error keys-lost']],
    ['tls', {}, { engine: valkey({ tls }) }, ['error tls-changed']],
  ])('%s', (_, before, after, expected) => {
    expect(verdict(render(before), render(after))).toEqual(expected);
  });

  test('a downgrade to another major version', () => {
    expect(verdict(withVersion('10.0.1'), render({}))).toEqual(['error major-version']);
  });

  test('the Service of a remaining member is removed', () => {
    const after = render({}).filter(({ metadata }) => metadata.name !== 'jobs-1');

    expect(verdict(render({}), after)).toEqual(['error service-removed']);
  });
});

test('the picture of a KeyValueStore has its product and its quorum', () => {
  const chart = aChart();
  aWebApp(chart).connectTo(aKeyValueStore(chart));

  expect(Picture.of(chart).toMermaid()).toMatch(/Valkey.*asynchronous, quorum: 2 of 3/);
});
