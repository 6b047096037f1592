import { Size } from 'cdk8s';
import {
  AppSecret, BackupStore, DatabaseEngine, Metrics, MysqlVersion, PatternApp, PatternDefaults, PostgresVersion,
  ServerTls, Stage, StorageClass, ZoneSpread,
} from '../../../lib';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import {
  aBroker, aChart, aDatabase, aKeyValueStore, aMigration, aWebApp, rabbitmq, valkey, warningsOf,
} from '../../given';
import { sampleOf } from '../../sweep';

const keys = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
const storeWith = (props = {}) => BackupStore.s3({ bucket: 'acme', region: 'eu-west-1', credentials: keys, ...props });
const backup = { store: storeWith() };
const apiServer = { cidrs: ['10.0.0.0/24'] };
const tls = ServerTls.certManager('internal');

/** An app with all four engines. Other keys than those of the engines and of `data` are defaults. */
function system({ data, pg, my, kv, mq, ...defaults }: any): any[] {
  const app = new PatternApp();
  PatternDefaults.of(app).set({ stage: Stage.PRODUCTION, strict: false, ...defaults });
  const chart = aChart('shop', app);
  const web = aWebApp(chart);
  const migration = aMigration(chart, { before: [web] });
  const own = { storage: { size: Size.gibibytes(10) }, ...data };
  [
    aDatabase(chart, { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18, ...pg }), ...own }, 'pg'),
    aDatabase(chart, { engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7, ...my }), ...own }, 'my'),
    aKeyValueStore(chart, { engine: valkey(kv), ...own }, 'kv'),
    aBroker(chart, undefined, { engine: rabbitmq(mq), ...own }, 'mq'),
  ].forEach((target) => [web, migration].forEach((client) => client.connectTo(target)));
  let objects: any[] = [];
  warningsOf(() => objects = app.charts.flatMap((one) => one.toJson()));
  return objects;
}

const findingsOf = (before: object, added: object) =>
  analyzeUpdate(system(before), system({ ...before, ...added })).findings;
const ofAll = (finding: string) => ['kv', 'mq', 'my', 'pg'].map((name) => `${finding} ${name}`);

describe('a setting that is added to a running system', () => {
  test.each(sampleOf<[string, object, object, string[]]>([
    ['backup', {}, { backup }, []],
    ['autoRecover', { backup }, { backup: { ...backup, autoRecover: true } }, []],
    ['metrics', { backup }, { metrics: Metrics.prometheus() }, []],
    ['tcpKeepalive', {}, { my: { tcpKeepalive: false } }, []],
    ['a priority', {}, { data: { scheduling: { priorityClass: 'data' } } }, []],
    ['memory', {}, { data: { resources: { memory: Size.gibibytes(2) } } }, []],
    ['confirmDataDeletion', {}, { data: { confirmDataDeletion: true } }, []],
    ['growth', {}, { data: { storage: { size: Size.gibibytes(10), expansion: { maxSize: Size.gibibytes(99) } } } }, []],
    ['apiServer', {}, { apiServer }, []],
    ['apiServer, while the pods of backups change', { backup }, { apiServer, labels: { team: 'a' } }, []],
    ['a passphrase', { backup }, { backup: { ...backup, passphrase: keys } }, ofAll('error backups-stopped')],
    ['a passphrase and a prefix', { backup }, { backup: { store: storeWith({ prefix: 'b' }), passphrase: keys } }, []],
    ['TLS of PostgreSQL', {}, { pg: { tls } }, ['warning tls-changed pg']],
    ['a certificate of MySQL', {}, { my: { tls } }, []],
    ['TLS of Valkey', {}, { kv: { tls } }, ['error tls-changed kv']],
    ['TLS between brokers', { mq: { tls } }, { mq: { tls, tlsBetweenMembers: true } }, ['error tls-changed mq']],
    ['zones', {}, { scheduling: { zoneSpread: ZoneSpread.REQUIRED } }, ofAll('warning rollout-blocked')],
    ['a StorageClass', {}, { storageClass: StorageClass.existing('fast') },
      [...ofAll('error storage-class-changed'), ...ofAll('error immutable-field')]],
  ], 4))('is quiet, or names its steps: %s', (_, before, added, expected) => {
    const found = findingsOf(before, added).filter(({ severity }) => severity !== 'note');
    expect(found.map(({ severity, rule, object }) => `${severity} ${rule} ${object.metadata.name}`)).toEqual(expected);
    expect(found.filter(({ solution }) => !solution)).toEqual([]);
  });
});
