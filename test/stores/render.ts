import { App, Chart, Size } from 'cdk8s';
import {
  Account, AppSecret, BackupStore, BrokerEngine, DatabaseEngine, Engine, KeyValueEngine, KeyValueStore, MessageBroker,
  MysqlVersion, PatternDefaults, PostgresVersion, RabbitmqVersion, RecoveryTarget, ReplicatedDatabase, ValkeyPurpose,
  ValkeyVersion,
} from '../../lib';

/** The argument from cluster.py, for which this prints the objects of a cluster with one member. */
interface Request {
  readonly engine: 'postgresql' | 'mysql' | 'valkey' | 'rabbitmq';
  readonly store: { type: 's3' | 'gcs' | 'azure'; props: any; keys: string[]; role?: string };
  readonly path: string;
  /** The cluster restores the path to this time, instead of backing up to it. */
  readonly time?: string;
}

function render({ engine, store: { type, props, keys, role }, path, time }: Request): object[] {
  const chart = new Chart(new App(), 'shop', { namespace: 'shop' });
  PatternDefaults.of(chart).set({ strict: false, separatePrograms: false });
  const ofCloud = (name: string) => type === 'gcs' ? Account.gcp(name) : Account.aws(name);
  const account = role && (role === 'pod-identity' ? Account.eksPodIdentity() : ofCloud(role));
  const access = account ? { account } : { credentials: AppSecret.existing('keys', keys) };
  const store = BackupStore[type]({ ...props, ...access, ca: AppSecret.existing('ca', ['ca.crt']) });
  const location = { store, path, passphrase: AppSecret.existing('encryption', ['passphrase']) };
  const common = {
    members: 1,
    storage: { size: Size.gibibytes(1) },
    ...(time
      ? { restoreFrom: { ...location, target: RecoveryTarget.time(time) } }
      : { backup: { ...location, retention: { count: 2 }, autoRecover: true } }),
  };
  const database = (of: Engine) => new ReplicatedDatabase(chart, 'orders', { ...common, engine: of });
  const create = {
    postgresql: () => database(DatabaseEngine.postgresql({ version: PostgresVersion.V18 })),
    mysql: () => database(DatabaseEngine.mysql({ version: MysqlVersion.V9_7 })),
    valkey: () => new KeyValueStore(chart, 'orders', {
      ...common, engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA }),
    }),
    rabbitmq: () => new MessageBroker(chart, 'orders', {
      ...common, engine: BrokerEngine.rabbitmq({ version: RabbitmqVersion.V4_3 }),
    }),
  };
  create[engine]();
  return chart.toJson();
}

process.stdout.write(JSON.stringify(render(JSON.parse(process.argv[2]))));
