// The app of these scenarios. The last release synthesises it too, so it uses only what that has.
import { Chart, Duration, Size, YamlOutputType } from 'cdk8s';
import {
  BootstrapJob, ClaimRetention, DatabaseEngine, FileSource, Health, ImagePullPolicy, KeyValueEngine,
  KeyValueStore, Metrics, Migration, Ordering, PatternApp, PatternDefaults, PostgresImage, PostgresVersion,
  ReplicatedDatabase, Stage, StatelessWebApp, ValkeyPurpose, ValkeyVersion, Worker,
} from '../../../lib';
import { NAMESPACE } from '../helpers/cluster';
import { STORE_SECRET, backupStore } from '../helpers/object-store';

/** What a commit declares. */
export interface Shop {
  readonly version: number;
  readonly isImageMissing?: boolean;
  readonly members?: number;
  readonly parameters?: Record<string, string>;
  readonly gibibytes?: number;
  readonly hibernate?: boolean;
  readonly isUpgraded?: boolean;
  /** The prefix in the store. It also adds the dashboard. */
  readonly backups?: string;
  readonly hasValkey?: boolean;
  readonly hasWriter?: boolean;
  readonly ordering?: 'argoCd' | 'flux';
  readonly lacksNamespace?: boolean;
  /** A variable and a file of the web app. */
  readonly region?: string;
  readonly text?: string;
}

const { V17, V18 } = PostgresVersion;
const { DELETE } = ClaimRetention;
/** Two tags of an image with psql, Python and psycopg2. */
export const APP_IMAGES = [V17, V18].map((version) => PostgresImage.percona(version).options.image);
const SMALL = { resources: { cpu: '20m' } };
const QUICK = { ...SMALL, lifecycle: { preStopSleep: Duration.seconds(0), shutdownTimeout: Duration.seconds(1) } };
const URL = { env: { DATABASE_URL: 'uri' } };

const WRITER = `
import os, socket, threading, time, psycopg2
def postgresql(key):
    with psycopg2.connect(os.environ['DATABASE_URL'], connect_timeout=5) as connection:
        connection.cursor().execute('insert into writes values (%s)', [key])
def valkey(key):
    with socket.create_connection((os.environ['HOST'], 6379), 5) as server, server.makefile() as replies:
        server.sendall('AUTH {LOGIN} {PASSWORD}\\nSADD writes {0}\\n'.format(key, **os.environ).encode())
        assert [next(replies), next(replies)] == ['+OK\\n', ':1\\n']
def repeat(write):
    while True:
        try:
            key = time.time_ns()
            write(key)
            os.write(1, f'{write.__name__} {key}\\n'.encode())
        except Exception:
            pass
        time.sleep(1)
for write in postgresql, valkey:
    threading.Thread(target=repeat, args=[write]).start()`;

/** A command that records its run in the database. */
const recording = (name: string): string[] => ['psql', '$(DATABASE_URL)', '-c',
  `create table if not exists runs (name text); create table if not exists writes (key bigint);
  insert into runs values ('${name}')`];

function addDatabase(chart: Chart, shop: Shop): ReplicatedDatabase {
  const { members, parameters, gibibytes, hibernate, isUpgraded, backups } = shop;
  const version = isUpgraded ? { version: V18, upgradeFrom: V17 } : { version: V17 };
  const expansion = gibibytes ? { size: Size.gibibytes(gibibytes) } : undefined;
  return new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.postgresql({ ...version, parameters }),
    members,
    hibernate,
    resources: { cpu: '100m' },
    storage: { size: Size.gibibytes(1), expansion, whenDeleted: DELETE, whenScaled: DELETE },
    ...backups && {
      backup: { store: backupStore(backups), passphrase: STORE_SECRET, autoRecover: true },
      metrics: Metrics.prometheus({ dashboard: true }),
    },
  });
}

function addApp(chart: Chart, migrations: Chart, orders: ReplicatedDatabase, shop: Shop): void {
  const { version, isImageMissing, ordering, region = 'north', text = `version ${version}` } = shop;
  const image = isImageMissing
    ? { image: 'registry.invalid/shop:3.0.0', imagePull: { policy: ImagePullPolicy.NEVER } }
    : { image: APP_IMAGES[Math.min(version - 1, 1)] };
  const web = new StatelessWebApp(chart, 'web', {
    ...QUICK,
    ...image,
    command: ['python3', '-m', 'http.server', '--directory', '/usr', '8080'],
    env: { VERSION: String(version), REGION: region },
    files: { '/etc/shop.txt': FileSource.text(text) },
    port: 8080,
    health: Health.http('/share/', '/'),
  });
  const seed = new BootstrapJob(chart, 'seed', { ...SMALL, ...image, command: recording('seed'), retries: 6 });
  const migrate = new Migration(migrations, 'migrate', {
    ...SMALL,
    ...image,
    command: recording(`migrate ${version}`),
    // with sync waves, the BootstrapJob needs no order
    before: ordering === 'argoCd' ? [web] : [web, seed],
    ordering: ordering && Ordering[ordering](),
  });
  [web, seed, migrate].forEach((client) => client.connectTo(orders, URL));
}

function addValkey(chart: Chart, orders: ReplicatedDatabase, { hibernate, hasWriter }: Shop): void {
  const engine = KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA });
  const jobs = new KeyValueStore(chart, 'jobs', { engine, hibernate, storage: { size: Size.gibibytes(2) } });
  if (hasWriter) {
    const writer = new Worker(chart, 'writer', { ...QUICK, image: APP_IMAGES[0], command: ['python3', '-c', WRITER] });
    writer.connectTo(orders, URL);
    writer.connectTo(jobs, { env: { HOST: 'host', LOGIN: 'username', PASSWORD: 'password' } });
  }
}

export function synthShop(outdir: string, shop: Shop): void {
  const hasFolders = shop.ordering === 'flux';
  const yamlOutputType = hasFolders ? YamlOutputType.FOLDER_PER_CHART_FILE_PER_RESOURCE : undefined;
  const app = new PatternApp({ outdir, yamlOutputType });
  PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT, strict: false });
  if (hasFolders) PatternDefaults.of(app).set({ separatePrograms: false });
  if (shop.members === 1) PatternDefaults.of(app).acknowledge('single-member', 'it is scaled up later');
  const [apps, data = apps, migrations = apps] = ['shop', ...hasFolders ? ['shop-database', 'shop-migration'] : []]
    .map((id) => new Chart(app, id, { namespace: shop.lacksNamespace ? undefined : NAMESPACE }));
  const orders = addDatabase(data, shop);
  addApp(apps, migrations, orders, shop);
  if (shop.hasValkey) addValkey(apps, orders, shop);
  app.synth();
}
