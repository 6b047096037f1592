import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { IMAGES, POSTGRES_VERSION } from '../engines/images';
import { NAMESPACE } from '../helpers/cluster';
import { engine } from '../helpers/engine';
import { STORE, STORE_POD_PORT } from '../helpers/object-store';
import { inRelease, mysqlImageOf } from '../helpers/previous-version';

const ROOT = join(__dirname, '../../..');
const MOST_BYTES = 64 * 1024 * 1024;

/** The cluster that the program declares. `backup` and `restoreFrom` are paths in the store. */
export interface Declared {
  readonly name: string;
  readonly members: number;
  readonly backup?: string;
  readonly restoreFrom?: string;
}

const construct = (mysqlImage: string): string => ({
  postgresql: `new lib.ReplicatedDatabase(chart, name, { ...props, databases: [{ name: 'shop' }],
    engine: lib.DatabaseEngine.postgresql({ version: lib.PostgresVersion.V${POSTGRES_VERSION.major} }) })`,
  mysql: `new lib.ReplicatedDatabase(chart, name, { ...props, databases: [{ name: 'shop' }],
    engine: lib.DatabaseEngine.mysql({
      version: lib.MysqlVersion.V9_7, image: lib.MysqlImage.of({ image: '${mysqlImage}' }) }) })`,
  rabbitmq: `new lib.MessageBroker(chart, name, { ...props,
    engine: lib.BrokerEngine.rabbitmq({
      version: lib.RabbitmqVersion.V4_3, image: lib.RabbitmqImage.of({ image: '${IMAGES.rabbitmq}' }) }) })`,
  valkey: `new lib.KeyValueStore(chart, name, { ...props,
    engine: lib.KeyValueEngine.valkey({ version: lib.ValkeyVersion.V9_1, purpose: lib.ValkeyPurpose.DATA }) })`,
})[engine.clients.driver]!;

/** Runs one program with the library of a checkout. It has only props that each release with the engine knows. */
function synth(tree: string, declared: Declared, mysqlImage: string, defaults?: object): string {
  const program = `const { App, Chart, Size } = require('cdk8s'), lib = require('./lib');
    const { name, members, backup, restoreFrom, defaults } = ${JSON.stringify({ ...declared, defaults })};
    const app = new (lib.PatternApp ?? App)();
    if (defaults) lib.PatternDefaults.of(app).set(defaults);
    const chart = new Chart(app, name, { namespace: '${NAMESPACE}' });
    const location = (path) => {
      const keys = lib.AppSecret.existing('object-store',
        ['access-key-id', 'secret-access-key', 'ca.crt', 'passphrase']);
      const pods = lib.Peer.pods({ 'app.kubernetes.io/name': 's3' }, 'object-store');
      const store = { ...${JSON.stringify(STORE)}, credentials: keys, ca: keys, pods, podPort: ${STORE_POD_PORT} };
      return { store: lib.BackupStore.s3(store), path, passphrase: keys };
    };
    const props = {
      members, resources: { cpu: '100m' },
      // with this policy, a careless stop deletes the claims of a pre-release
      storage: { size: Size.gibibytes(10), whenScaled: lib.ClaimRetention.DELETE },
      ...backup && { backup: location(backup) }, ...restoreFrom && { restoreFrom: location(restoreFrom) },
    };
    ${construct(mysqlImage)};
    process.stdout.write(app.synthYaml());`;
  // TypeScript 6 needs this option, which the first release lacks
  const env = { ...process.env, TS_NODE_COMPILER_OPTIONS: JSON.stringify({ rootDir: '.' }) };
  return execFileSync('node', ['-r', 'ts-node/register/transpile-only', '-e', program],
    { cwd: tree, env, encoding: 'utf8', maxBuffer: MOST_BYTES, stdio: 'pipe' });
}

/** Returns the manifests of a cluster with the library of a commit. */
export const synthWith = (commit: string, declared: Declared): string =>
  inRelease(commit, (tree) => synth(tree, declared, mysqlImageOf(commit) ?? IMAGES.mysql));

/** Returns the manifests with the current library. The scenarios also have clusters without backups or replicas. */
export const synthNow = (declared: Declared): string => synth(ROOT, declared, IMAGES.mysql, { strict: false });
