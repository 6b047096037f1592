import { Size } from 'cdk8s';
import {
  BackupStore, BootstrapJob, Connection, DatabaseEngine, FolderBackup, MessageBroker, Metrics, PatternDefaults, PersistentFolder, PodManagementPolicy,
  PostgresVersion, UpdateStrategy, Volume, VolumeAttributesClass,
} from '../../lib';
import { podTemplateOf } from '../../lib/analysis/objects';
import { aStore } from '../backup/given';
import { aChart, aDatabase, aKeyValueStore, aMigration, aStatefulApp, aWebApp, mysql, objectsOf, rabbitmq } from '../given';
import { anOperatorDatabase } from '../replicated/cloudnative-pg/given';

/** One verb of a rule of a Role. Without `names`, it applies to all objects. */
export interface Grant {
  readonly group: string;
  readonly resource: string;
  readonly verb: string;
  readonly names?: string[];
}

/** A ServiceAccount, with what its pods may do and what they run. */
export interface ServiceAccount {
  readonly name: string;
  readonly grants: Grant[];
  /** The files that its pods mount from ConfigMaps. */
  readonly files: { [file: string]: string };
  /** The Python programs that its pods start. */
  readonly entries: string[];
  readonly egress: any[];
}

/** Renders each construct that has a Role, with each option that adds a rule. */
export function render(chart = aChart()): any[] {
  const expansion = { maxSize: Size.gibibytes(100) };
  const storage = { size: Size.gibibytes(10), expansion, volumeAttributes: VolumeAttributesClass.existing('fast') };
  const props = { storage, backup: { store: aStore() }, restoreFrom: { store: aStore(), path: 'old' } };
  PatternDefaults.of(chart).acknowledge('import-omits-databases', 'one import has all rules');
  const source = anOperatorDatabase(chart, { databases: [{ name: 'orders' }, { name: 'audit' }] }, 'cnpg');
  const dataImport = { sources: { orders: source.database('orders') }, offline: true };
  const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18, upgradeFrom: PostgresVersion.V17 });
  const database = aDatabase(chart, { ...props, engine, dataImport, databases: [{ name: 'orders' }] }, 'postgresql');
  aDatabase(chart, { ...props, engine: mysql(), databases: [{ name: 'orders' }] }, 'mysql');
  new MessageBroker(chart, 'rabbitmq', { ...props, engine: rabbitmq() });
  aKeyValueStore(chart, props, 'valkey');
  const snapshots = { store: BackupStore.snapshots(), before: ['freeze'] };
  aStatefulApp(chart, {
    volumes: { '/data': Volume.perPod(Size.gibibytes(10), { expansion }) },
    podManagementPolicy: PodManagementPolicy.ORDERED_READY,
    updateStrategy: UpdateStrategy.rolling({ replaceStuckPods: true }),
    backup: { ...snapshots, drill: { command: ['verify'] }, metrics: Metrics.prometheus() },
  });
  const folder = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(10) });
  new FolderBackup(chart, 'uploads-backup', { folder, backup: snapshots });
  const files = new PersistentFolder(chart, 'files', { size: Size.gibibytes(10) });
  aWebApp(chart, { volumes: { '/files': Volume.claim(files) } }, 'files-web');
  new FolderBackup(chart, 'files-backup', { folder: files, backup: { store: aStore(), before: ['flush'] } });
  const [before, after] = [[aWebApp(chart, {}, 'new')], [aWebApp(chart, {}, 'old')]];
  aMigration(chart, { before, after }).connectTo(database);
  const client = aWebApp(chart, {}, 'client');
  PatternDefaults.of(client).acknowledge('api-server-unknown', 'the page describes the default');
  database.endpoint.allowClient('client', 'shop');
  client.connectTo(Connection.shared('postgresql', 'shop'), { env: { DATABASE_URL: 'uri' } });
  new BootstrapJob(chart, 'seed', { image: 'ghcr.io/acme/api:1.4.2' }).connectTo(database);
  return objectsOf(chart);
}

function accountOf(name: string, objects: any[]): ServiceAccount {
  const find = (kind: string, called: string) =>
    objects.find((one) => one.kind === kind && one.metadata.name === called);
  const pod = objects.map(podTemplateOf).find((template) => template?.spec.serviceAccountName === name);
  const bindings = objects.filter(({ subjects }) => subjects?.some((subject: any) => subject.name === name));
  const grants = bindings.flatMap(({ roleRef }) => find(roleRef.kind, roleRef.name).rules)
    .flatMap(({ apiGroups: [group], resources: [resource], verbs, resourceNames: names }) =>
      verbs.map((verb: string) => ({ group, resource, verb, names })));
  const sources = pod.spec.volumes?.flatMap((volume: any) => volume.projected?.sources ?? [volume]) ?? [];
  const files: { [file: string]: string } = Object.fromEntries(sources.flatMap(({ configMap }: any) => {
    const data = (configMap && find('ConfigMap', configMap.name)?.data) ?? {};
    return configMap?.items?.map(({ key, path }: any) => [path, data[key] ?? '']) ?? Object.entries(data);
  }));
  // containers, hooks, probes, and the commands in scripts and configuration files
  const commands = [JSON.stringify([pod.spec.containers, pod.spec.initContainers]), ...Object.values(files)];
  const entries = Object.keys(files).filter((file) => file.endsWith('.py')
    && commands.some((text) => new RegExp(`[/'"]${file}\\b`).test(text)));
  const policy = objects.find(({ kind, spec }) => kind === 'NetworkPolicy'
    && Object.entries(spec.podSelector.matchLabels).every(([key, value]) => pod.metadata.labels[key] === value));
  return { name, grants, files, entries, egress: policy.spec.egress };
}

export const OBJECTS = render();

/** The ServiceAccounts of the library's own pods, and those of apps that get a Role. */
export const accountsIn = (objects: any[]): ServiceAccount[] => objects.filter(({ kind }) => kind === 'ServiceAccount')
  .map(({ metadata }) => metadata.name).sort()
  .filter((name) => objects.some((object) => podTemplateOf(object)?.spec.serviceAccountName === name))
  .map((name) => accountOf(name, objects))
  .filter(({ name, grants }) => grants.length > 0 || name === 'rabbitmq');

export const ACCOUNTS = accountsIn(OBJECTS);
