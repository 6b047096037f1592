import { App, Chart, Size } from 'cdk8s';
import {
  BrokerEngine, DatabaseEngine, KeyValueEngine, KeyValueStore, MessageBroker, MysqlVersion,
  PatternDefaults, PostgresVersion, PostgresqlEngineProps, RabbitmqVersion, ValkeyPurpose, ValkeyVersion,
} from '../../lib';
import { aStore } from '../backup/given';
import { aLenientChart, aDatabase, objectsOf } from '../given';
import { anOperatorDatabase } from '../replicated/cloudnative-pg/given';

type Create = (chart: Chart, version: string) => unknown;

const warn = jest.spyOn(console, 'warn').mockImplementation();
const common = () => ({ storage: { size: Size.gibibytes(10) }, backup: { store: aStore() } });

const postgresql = (version: string, props?: Partial<PostgresqlEngineProps>) => DatabaseEngine.postgresql({
  version: PostgresVersion.of(version),
  extensions: [{ name: 'pg_logicalinspect' }],
  parameters: { io_max_concurrency: '8' },
  ...props,
});
const patroni: Create = (chart, version) => aDatabase(chart, {
  ...common(),
  databases: [{ name: 'shop' }],
  engine: postgresql(version, { logicalSlots: [{ name: 'changes', database: 'shop', plugin: 'wal2json' }] }),
});
const operator: Create = (chart, version) => anOperatorDatabase(chart, { engine: postgresql(version) });
const mysql: Create = (chart, version) =>
  aDatabase(chart, { ...common(), engine: DatabaseEngine.mysql({ version: MysqlVersion.of(version) }) });
const rabbitmq: Create = (chart, version) => new MessageBroker(chart, 'events',
  { ...common(), engine: BrokerEngine.rabbitmq({ version: RabbitmqVersion.of(version) }) });
const valkey: Create = (chart, version) => new KeyValueStore(chart, 'jobs',
  { ...common(), engine: KeyValueEngine.valkey({ version: ValkeyVersion.of(version), purpose: ValkeyPurpose.DATA }) });

/** The objects of a chart, without the digests of their content. */
function render(create: Create, version: string): string {
  const chart = aLenientChart();
  create(chart, version);
  return JSON.stringify(objectsOf(chart), undefined, 1).replace(/\bd?[0-9a-f]{9,}\b/g, '');
}

beforeEach(() => warn.mockClear());

describe('a series that is newer than the library knows', () => {
  test.each([
    ['PostgreSQL', '977.0', PostgresVersion.V18.version, patroni],
    ['PostgreSQL', '977.0', PostgresVersion.V18.version, operator],
    ['MySQL', '26.7.0', MysqlVersion.V9_7.version, mysql],
    ['RabbitMQ', '4.10.0', RabbitmqVersion.V4_4.version, rabbitmq],
    ['Valkey', '9.77.1', ValkeyVersion.V9_2.version, valkey],
  ])('such as %s %s gets one warning, its own image, and the objects of %s', (product, version, newest, create) => {
    const [series, known] = [version, newest].map((one) => one.replace(/\.\d+$/, ''));

    const output = render(create, version);

    expect(warn.mock.calls).toEqual([[expect.stringContaining(
      `${product} ${series} is newer than this library knows, so it gets the settings of ${known}: `)]]);
    expect(output).toContain(`:${version}`);
    expect(output.split(version).join(newest).split(series).join(known)).toBe(render(create, newest));
  });

  test('can be the source of an upgrade in place', () => {
    const engine = postgresql('20.0', { upgradeFrom: PostgresVersion.of('19.1') });

    expect(JSON.stringify(objectsOf(aDatabase(aLenientChart(), { engine })))).toContain('"19:20"');
  });
});

describe('a series that has ended', () => {
  function aBroker() {
    const chart = new Chart(new App(), 'shop', { namespace: 'shop' });
    PatternDefaults.of(chart).acknowledge('unencrypted-backup', 'it has test data');
    rabbitmq(chart, '4.2.3');
    return chart;
  }

  test('fails the synthesis, and names the next series', () => {
    const chart = aBroker();

    expect(() => objectsOf(chart)).toThrow(/RabbitMQ 4.2 gets no more security fixes: upgrade to 4.3.*series-ended/s);
  });

  test('runs once that is acknowledged', () => {
    const chart = aBroker();
    PatternDefaults.of(chart).acknowledge('series-ended', 'we upgrade next week');

    expect(JSON.stringify(objectsOf(chart))).toContain('rabbitmq:4.2.3-management');
  });
});
