import { App, Chart, Size } from 'cdk8s';
import { load } from 'js-yaml';
import {
  Account, BackupStore, AppSecret, BrokerEngine, Credentials, DatabaseEngine, MessageBroker, Metrics, MysqlVersion,
  PostgresVersion, RabbitmqVersion, ReplicatedDatabase, ServerTls, ValkeyPurpose,
} from '../../../lib';
import { containersOf, formerName, podTemplateOf } from '../../../lib/analysis/objects';
import { aStore } from '../../backup/given';
import {
  aBroker, aChart, aDatabase, aKeyValueStore, aWebApp, objectsOf, postgresql, rabbitmq, valkey, withTestData,
} from '../../given';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';
import { sampleOf } from '../../sweep';
import { folderWith, invoke } from '../invoke';

const fileOf = (items: object[]) => folderWith({ 'all.json': { apiVersion: 'v1', kind: 'List', items } });
const dryRun = (...args: string[]) => invoke('prove', '--dry-run', ...args);
const ofKind = (objects: any[], kind: string) => objects.filter((object) => object.kind === kind);

async function copyOf(...args: string[]): Promise<any[]> {
  const { stdout, stderr } = await dryRun('--namespace=test', ...args);
  expect(stderr).toBe('');
  return JSON.parse(stdout).items;
}

/** The objects as text, without the source code of programs. */
const textOf = (objects: any[]) => JSON.stringify(objects, (key, value) => /\.(py|sh)$/.test(key) ? undefined : value);

function withPod(change: object): string {
  const objects = objectsOf(aDatabase(aChart()));
  Object.assign(ofKind(objects, 'StatefulSet')[0].spec.template.spec, change);
  return fileOf(objects);
}

describe.each(sampleOf<[string, (chart: Chart, props: object) => unknown]>([
  ['postgresql', (chart, props) => aDatabase(chart, props)],
  ['mysql', (chart, props) => aDatabase(chart, { engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7 }), ...props })],
  ['rabbitmq', (chart, props) => aBroker(chart, undefined, { name: 'orders', engine: rabbitmq(), ...props })],
  ['valkey', (chart, props) => aKeyValueStore(chart, props, 'orders')],
], 4))('the copy of %s', (engine, create) => {
  test('is valid with the defaults', async () => {
    expect((await copyOf(`--engine=${engine}`)).flatMap((object) => schemaErrors(object, KUBERNETES_MINORS[0]))).toEqual([]);
  });

  test('has no backups, no restore, no other workload, and no address of the original', async () => {
    const store = aStore({ bucket: 'precious' });
    const [plain, copy] = await Promise.all([{}, { backup: { store }, restoreFrom: { store, path: 'old/orders' } }].map((props) => {
      const chart = aChart();
      create(chart, { ...props, metrics: Metrics.prometheus() });
      aWebApp(chart);
      return copyOf(fileOf(objectsOf(chart)));
    }));
    const containers = (objects: any[]) => objects.flatMap((object) => containersOf(podTemplateOf(object)?.spec))
      .map(({ name, env = [], volumeMounts }) => [name, volumeMounts, env.filter((variable: any) => 'value' in variable)]);
    expect(containers(copy)).toEqual(containers(plain));
    expect(textOf(copy).match(/precious|s3-keys|\.shop\.svc|"namespace":"shop"|CronJob|PrometheusRule|acme\/api|\/restore\.py|_push\.py %p|backupStatus|usesBackups/g)).toBeNull();
    expect(new Set(copy.map(({ metadata }) => metadata.namespace))).toEqual(new Set(['test']));
    expect(copy.filter(formerName)).toEqual([]);
  });
});

describe('--engine with --image', () => {
  test.each([
    ['postgresql', '16', PostgresVersion.V16],
    ['postgresql', '18.6-ubi9', PostgresVersion.V18],
    ['postgresql', `18@sha256:${'a'.repeat(64)}`, PostgresVersion.V18],
    ['postgresql', '180', PostgresVersion.V17],
    ['postgresql', `latest@sha256:18${'a'.repeat(62)}`, PostgresVersion.V17],
    ['mysql', '8.4.2', MysqlVersion.V8_4],
    ['mysql', '8', MysqlVersion.V9_7],
    ['rabbitmq', '4.2-management', RabbitmqVersion.V4_2],
    ['rabbitmq', '4.4.2', RabbitmqVersion.V4_4],
    ['rabbitmq', '4.20.1', RabbitmqVersion.V4_3],
  ])('configures %s for the tag %s', async (product, tag, version: any) => {
    const chart = new Chart(withTestData(new App()), 'prove', { namespace: 'original' });
    const storage = { size: Size.gibibytes(10) };
    if (product === 'rabbitmq') new MessageBroker(chart, 'proof', { storage, engine: BrokerEngine.rabbitmq({ version }) });
    else new ReplicatedDatabase(chart, 'proof', { storage, engine: DatabaseEngine[product as 'mysql']({ version }) });
    const image = `--image=registry.test:18/server:${tag}`;
    const server = (objects: any[]) => ofKind(objects, 'StatefulSet')[0].spec.template;
    expect(server(await copyOf(`--engine=${product}`, image))).toEqual(server(await copyOf(fileOf(objectsOf(chart)), image)));
  });
});

describe('the copy', () => {
  const account = Account.gcp('precious@my-project.iam.gserviceaccount.com');
  const store = BackupStore.gcs({ bucket: 'backups', cidrs: ['203.0.113.0/24'], account });

  test.each<[string, object]>([
    ['cloud identity', { backup: { store } }],
    ['archive_command of the user', { engine: postgresql({ archive_mode: 'on', archive_command: 'upload precious %p' }) }],
    ['source of a standby', { restoreFrom: { store: aStore(), path: 'precious/orders', standby: true } }],
    ['PriorityClass', { scheduling: { priorityClass: 'precious' } }],
  ])('has no %s', async (_, props) => {
    const original = objectsOf(aDatabase(aChart(), props));
    expect(textOf(original)).toContain('precious');
    expect(textOf(await copyOf(fileOf(original))).match(/precious|standby_cluster/g)).toBeNull();
  });

  test('of a database with backups has its initdb', async () => {
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17, initdb: { icuLocale: 'de-DE' } });
    const [plain, copy] = await Promise.all([undefined, { store }].map(async (backup) => {
      const objects = await copyOf(fileOf(objectsOf(aDatabase(aChart(), { engine, backup }))));
      return (load(objects.find(({ data }) => data?.['patroni.yml']).data['patroni.yml']) as any).bootstrap.initdb;
    }));
    expect(copy).toEqual(plain);
    expect(copy).toContainEqual({ 'icu-locale': 'de-DE' });
  });

  test('has no shovel, load balancer or existing volume', async () => {
    const objects = JSON.parse(JSON.stringify(objectsOf(aBroker(aChart(), undefined, { engine: rabbitmq() }))).replace('links\\": [', '$&\\"precious\\"'));
    expect(textOf(objects)).toContain('precious');
    Object.assign(ofKind(objects, 'Service')[1].spec, { type: 'LoadBalancer', externalIPs: ['precious'] });
    ofKind(objects, 'StatefulSet')[0].spec.volumeClaimTemplates[0].spec.volumeName = 'precious';
    expect(textOf(await copyOf(fileOf(objects))).match(/precious|LoadBalancer/g)).toBeNull();
  });

  test('has no annotation that links its pods or claims to the original', async () => {
    const objects = objectsOf(aDatabase(aChart()));
    const { template, volumeClaimTemplates } = ofKind(objects, 'StatefulSet')[0].spec;
    const kept = { ...template.metadata.annotations, 'linkerd.io/inject': 'disabled' };
    template.metadata.annotations = { ...kept, 'consul.hashicorp.com/connect-service': 'precious', 'iam.amazonaws.com/role': 'precious' };
    volumeClaimTemplates[0].metadata.annotations = { 'nfs.io/storage-path': 'precious' };
    const copy = await copyOf(fileOf(objects));
    expect(textOf(copy).match(/precious/g)).toBeNull();
    expect(ofKind(copy, 'StatefulSet')[0].spec.template.metadata.annotations).toEqual(kept);
  });

  test('requests a certificate for its own names from a ClusterIssuer, unless --with has one', async () => {
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls: ServerTls.certManager('internal') });
    const file = fileOf(objectsOf(aDatabase(aChart(), { engine })));
    const [{ metadata: { namespace }, spec }] = ofKind(await copyOf(file), 'Certificate');
    expect(spec.dnsNames).toEqual(expect.arrayContaining(['', `.${namespace}`, `.${namespace}.svc`].map((domain) => `orders-primary${domain}`)));
    expect(spec.dnsNames.join()).not.toContain('shop');
    const own = fileOf([{ apiVersion: 'v1', kind: 'Secret', metadata: { name: spec.secretName } }]);
    expect(ofKind(await copyOf(file, '--with', own), 'Certificate')).toEqual([]);
  });

  test('gets random passwords instead of existing Secrets, and certificates from --with, which a dry run doesn\'t print', async () => {
    const tls = ServerTls.fromSecret(AppSecret.existing('tls', ['tls.crt', 'tls.key', 'ca.crt']));
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls });
    const file = fileOf(objectsOf(aDatabase(aChart(), { engine, systemCredentials: Credentials.fromSecret('mine') })));
    expect((await dryRun(file)).stderr).toContain('orders needs Secret tls, and nothing is read from other namespaces');
    const copy = await copyOf(file, '--with', fileOf([{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'tls' }, data: { 'tls.key': 'YQ==' } }]));
    expect(ofKind(copy, 'Secret').map(({ metadata, data, stringData }) => data ?? stringData ?? metadata.name)).toEqual(['tls', 'mine']);
  });
});

describe('invalid arguments of prove', () => {
  const chart = aChart();
  ['orders', 'stock'].forEach((name) => aDatabase(chart, {}, name));
  const two = fileOf(objectsOf(chart));
  const cache = fileOf(objectsOf(aKeyValueStore(aChart(),
    { engine: valkey({ purpose: ValkeyPurpose.CACHE }), storage: undefined }, 'jobs')));

  test.each<[string, string[]]>([
    ['either --engine or one source of manifests, got 0 sources', []],
    ['either --engine or one source of manifests, got both', [two, '--engine=mysql']],
    ['got none: use one of orders, stock', [two]],
    ['got \'sales\'', [two, '--instance=sales']],
    ['got \'sales\'', ['sales', two]],
    ['there is no ReplicatedDatabase, MessageBroker or KeyValueStore', [fileOf(objectsOf(aWebApp(aChart())))]],
    ['--namespace is \'shop\', where the manifests deploy stock', [two, '--instance=shop/stock', '--namespace=shop']],
    ['--namespace must be a DNS label', [two, '--namespace=--all']],
    ['other than default and kube-*', [two, '--namespace=kube-public']],
    ['--timeout must be a time from 1s to 4h, got \'30\'', [two, '--timeout=30']],
    ['--rate must be an integer from 5 to 200, got \'1e2\'', [two, '--rate=1e2']],
    ['--scenario lose-volume tests the data on volumes, and jobs is a cache', [cache, '--scenario=lose-volume']],
    ['--with takes only Secrets and ConfigMaps', ['--engine=mysql', '--with', two]],
    ['uses hostPID, which a copy could share', [withPod({ hostPID: true })]],
    ['uses the volume \'wal\'', [withPod({ volumes: [{ name: 'wal', nfs: { server: 'nas.example.com', path: '/wal' } }] })]],
  ])('%s', async (error, args) => {
    expect(await dryRun(...args)).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(error) });
  });
});
