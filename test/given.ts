import { App, Chart, Size } from 'cdk8s';
import type { Construct, IConstruct } from 'constructs';
import {
  BrokerEngine, ClusterFacts, DatabaseEngine, EngineSpec, Health, KeyValueEngine, KeyValueStore, KeyValueStoreProps,
  MessageBroker, MessageBrokerProps, Migration, MigrationProps, MysqlVersion, OneOffJob, PatternDefaults, Port,
  PostgresVersion, RabbitmqEngineProps, RabbitmqVersion, ReplicatedDatabase, ReplicatedDatabaseProps, RunOnceProps,
  ScheduledJob, ScheduledJobProps, StatefulApp, StatefulAppProps, StatelessWebApp, StatelessWebAppProps,
  ValkeyEngineProps, ValkeyPurpose, ValkeyVersion, Volume, Worker, WorkerProps,
} from '../lib';
import { WarningId, Warnings } from '../lib/core';
import { MemoEngine } from './engines/memo';
import { keepRendered } from './rendered';

/** The last variable of the containers of apps. */
export const HOME = { name: 'HOME', value: '/tmp' };
/** The variables by which a client verifies PostgreSQL. */
export const VERIFYING = ['PGSSLMODE', 'PGSSLROOTCERT', 'NODE_EXTRA_CA_CERTS', 'PGSSL'];

const HARMLESS_FOR_TEST_DATA: WarningId[] =
  ['password-hashes-readable', 'series-ended', 'starts-empty', 'unencrypted-backup', 'unencrypted-connection'];
const [acknowledged, lenient] = [new WeakSet<Construct>(), new WeakSet<Construct>()];

/** Returns the scope, after accepting that the data of its app is neither secret nor worth a backup. */
export function withTestData<T extends Construct>(scope: T): T {
  const app = App.of(scope);
  if (!acknowledged.has(app)) {
    acknowledged.add(app);
    PatternDefaults.of(app).acknowledge('missing-backup', 'it has test data');
    // unlike the public method, this doesn't report an acknowledgement that matches no warning
    HARMLESS_FOR_TEST_DATA.forEach((id) => Warnings.of(app).acknowledge(id));
  }
  return scope;
}

/** A chart in a new app, with the namespace `shop`. */
export function aChart(id = 'shop', scope: Construct = new App()): Chart {
  return new Chart(withTestData(scope), id, { namespace: 'shop' });
}

/** Like `aChart`, but its app prints warnings instead of failing, so that a test sees the objects too. */
export function aLenientChart(id?: string, scope: Construct = new App()): Chart {
  const app = App.of(scope);
  if (!lenient.has(app)) {
    lenient.add(app);
    PatternDefaults.of(app).set({ strict: false });
  }
  return aChart(id, scope);
}

/** A web app with the required props, and additional ones. */
export function aWebApp(scope: Construct, props: Partial<StatelessWebAppProps> = {}, id = 'api'): StatelessWebApp {
  return new StatelessWebApp(scope, id, { image: 'ghcr.io/acme/api:1.4.2', port: 8080, ...props });
}

/** A worker with the required props, and additional ones. */
export function aWorker(scope: Construct, props: Partial<WorkerProps> = {}, id = 'mailer'): Worker {
  return new Worker(scope, id, { image: 'ghcr.io/acme/api:1.4.2', ...props });
}

/** A StatefulApp with three members, a volume for each, and ports for clients and between members. */
export function aStatefulApp(scope: Construct, props: Partial<StatefulAppProps> = {}, id = 'queue'): StatefulApp {
  return new StatefulApp(scope, id, {
    image: 'ghcr.io/acme/queue:2.3.0',
    members: 3,
    ports: [Port.http('http', 8080), Port.tcp('peers', 7000, { internal: true })],
    health: Health.http('/readyz', '/healthz'),
    volumes: { '/var/lib/queue': Volume.perPod(Size.gibibytes(10)) },
    ...props,
  });
}

/** A nightly job with the required props, and additional ones. */
export function aScheduledJob(scope: Construct, props: Partial<ScheduledJobProps> = {}, id = 'report'): ScheduledJob {
  return new ScheduledJob(scope, id, { image: 'ghcr.io/acme/api:1.4.2', schedule: '30 2 * * *', ...props });
}

/** A one-off job with the required props, and additional ones. */
export function aOneOffJob(scope: Construct, props: Partial<RunOnceProps> = {}, id = 'import'): OneOffJob {
  return new OneOffJob(scope, id, { image: 'ghcr.io/acme/api:1.4.2', ...props });
}

/** A migration with the required props, and additional ones. */
export function aMigration(scope: Construct, props: Partial<MigrationProps> = {}, id = 'migrate'): Migration {
  return new Migration(scope, id, { image: 'ghcr.io/acme/api:1.4.2', ...props });
}

/** A database with the required props, and additional ones. */
export function aDatabase(scope: Construct, props: Partial<ReplicatedDatabaseProps> = {}, id = 'orders'): ReplicatedDatabase {
  return new ReplicatedDatabase(scope, id, { engine: postgresql(), storage: { size: Size.gibibytes(50) }, ...props });
}

/** A broker with a custom engine, whose minimal spec can be extended. */
export function aBroker(scope: Construct, spec: (cluster: ClusterFacts) => Partial<EngineSpec> = () => ({}), props: Partial<MessageBrokerProps> = {}, id = 'events'): MessageBroker {
  return new MessageBroker(scope, id, { engine: new MemoEngine(spec), storage: { size: Size.gibibytes(10) }, ...props });
}

/** A key-value store with Valkey and a volume, and additional props. */
export function aKeyValueStore(scope: Construct, props: Partial<KeyValueStoreProps> = {}, id = 'jobs'): KeyValueStore {
  return new KeyValueStore(scope, id, { engine: valkey(), storage: { size: Size.gibibytes(5) }, ...props });
}

/** Valkey 9.1 for data. */
export function valkey(props: Partial<ValkeyEngineProps> = {}) {
  return KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA, ...props });
}

/** PostgreSQL 17 with parameters. */
export function postgresql(parameters?: { [name: string]: string }) {
  return DatabaseEngine.postgresql({ version: PostgresVersion.V17, parameters });
}

/** MySQL 9.7 with parameters. */
export function mysql(parameters?: { [name: string]: string }) {
  return DatabaseEngine.mysql({ version: MysqlVersion.V9_7, parameters });
}

/** RabbitMQ 4.3. */
export function rabbitmq(props: Partial<RabbitmqEngineProps> = {}) {
  return BrokerEngine.rabbitmq({ version: RabbitmqVersion.V4_3, ...props });
}

/** All rendered objects of a construct's app. */
export function objectsOf(scope: IConstruct): any[] {
  const objects = App.of(scope).charts.flatMap((chart) => chart.toJson());
  keepRendered(scope, objects);
  return objects;
}

/** The line that a warning prints. `message` starts with the path. */
export function printed(message: string, id: string): string {
  return `warning: ${message} (to accept it: PatternDefaults.of(scope).acknowledge('${id}', reason))`;
}

/** The warnings that a step prints. */
export function warningsOf(step: () => unknown): string[] {
  const [lines, { warn }] = [[] as string[], console];
  console.warn = (line) => lines.push(line);
  try {
    step();
  } finally {
    console.warn = warn;
  }
  return lines;
}

/** The name of an object without the digests of its content. */
export function withoutDigest(name: string): string {
  return name.replace(/(-d[0-9a-f]{9})+$/, '');
}

/** The files that the pods of a workload have in a volume of ConfigMaps. */
export function filesOf(scope: IConstruct, workload: string, volume: string): { [file: string]: string } {
  const objects = objectsOf(scope);
  const { spec } = objects.find((object) => object.spec?.template && withoutDigest(object.metadata.name) === workload).spec.template;
  const source = spec.volumes.find(({ name }: any) => name === volume);
  return Object.fromEntries((source.projected?.sources ?? [source]).flatMap(({ configMap: { name, items } }: any) => {
    const { data } = objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === name);
    return items?.map(({ key, path }: any) => [path, data[key]]) ?? Object.entries(data);
  }));
}

/** The object with this kind and name. The name of an immutable ConfigMap can be given without its digest. */
export function objectOf(scope: IConstruct, kind: string, name: string): any {
  const ofKind = objectsOf(scope).filter((object) => object.kind === kind);
  const exact = ofKind.filter(({ metadata }) => metadata.name === name);
  const found = exact.length > 0 ? exact : ofKind.filter(({ immutable, metadata }) => immutable && withoutDigest(metadata.name) === name);
  if (found.length !== 1) {
    throw new Error(`expected one ${kind} ${name}, found ${found.length}`);
  }
  return found[0];
}
