import { Chart, Duration, Size } from 'cdk8s';
import { k8s } from 'cdk8s-plus-28';
import {
  AppSecret, BackupStore, ClusterProfile, DatabaseEngine, Edition, EnvFrom, Expose, Health, IngressController,
  KeyValueEngine, KeyValueStore, Metrics, Migration, PatternApp, PatternDefaults, PostgresVersion, ReplicatedDatabase,
  Rollout, ScheduledJob, Stage, StatelessWebApp, Tls, ValkeyPurpose, ValkeyVersion, Worker,
} from '../../lib';

// Your image, and the memory above which its containers are killed.
const program = { image: 'registry.example.com/starter:1.0.0', resources: { memory: Size.mebibytes(512) },
  // All keys that the Secret `settings` has become variables. A missing key is no error. `env` takes plain values.
  envFrom: [EnvFrom.secret(AppSecret.existing('settings', ['SECRET_KEY']))], env: {} };
// The paths for readiness and liveness. The second must not query the database. Health.single('/') takes one page.
const health = Health.http('/readyz', '/healthz');

// The production cluster, with its ingress controller. Check that it enforces NetworkPolicies.
const cluster = ClusterProfile.of({ ingressController: IngressController.traefik() });
// The public host name, and the ClusterIssuer of cert-manager.
const expose = Expose.ingress({ host: 'starter.example.com', tls: Tls.certManager('letsencrypt') });
// Keep a copy of this Secret outside of the cluster: no backup can be restored without its passphrase.
const keys = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
// An existing bucket. Another provider needs `endpoint`, and a store with private addresses also `cidrs`.
const store = BackupStore.s3({ bucket: 'starter-backups', region: 'eu-central-1', credentials: keys });
// The labels by which your Prometheus selects PodMonitors and rules.
const metrics = Metrics.prometheus({ labels: { release: 'prometheus' } });
// Database pods may reach the ports 443 and 6443 of any address, until you add `apiServer: { cidrs: [...] }`.
const production = { cluster, metrics, backup: { store, passphrase: keys, autoRecover: true } };

for (const stage of [Stage.DEVELOPMENT, Stage.PRODUCTION]) {
  // Development is for a laptop. If you add Stage.STAGING, it gets the settings of production: give it another host.
  const inProduction = <T>(value: T): T | undefined => stage === Stage.DEVELOPMENT ? undefined : value;
  const app = new PatternApp({ outdir: `${process.env.CDK8S_OUTDIR ?? 'dist'}/${stage}` });
  PatternDefaults.of(app).set({ edition: Edition.V2027, stage, ...inProduction(production) });
  const chart = new Chart(app, 'starter', { namespace: `starter-${stage}` });
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  new k8s.KubeNamespace(chart, 'namespace', { metadata: { name: chart.namespace, labels } });

  // On a full cluster, pods with data take the place of other pods.
  const priority = inProduction(chart) && new k8s.KubePriorityClass(chart, stage, { value: 1000 });
  // If the nodes are in several zones, add `zoneSpread: ZoneSpread.REQUIRED` before the first deploy.
  const scheduling = inProduction({ priorityClass: priority?.name });
  // Each volume grows before it is full, if its StorageClass allows that. Only manual steps change the class later.
  const storage = { size: Size.gibibytes(10), expansion: inProduction({ maxSize: Size.gibibytes(100) }) };
  // A member derives its caches from its memory.
  const data = { scheduling, storage, resources: inProduction({ memory: Size.gibibytes(2) }) ?? { cpu: '100m' } };
  // To encrypt connections, add `tls: inProduction(ServerTls.certManager('internal'))` before the first deploy.
  const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18 });
  const database = new ReplicatedDatabase(chart, 'database', { ...data, engine });
  // Valkey as a job queue, which evicts nothing. It has no log of changes, so it gets a backup each hour.
  const valkey = new KeyValueStore(chart, 'valkey', { ...data, backup: inProduction({ store, schedule: '0 * * * *' }),
    engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA }) });

  // The port of your app, and the commands of its other programs. Delete a program that it doesn't have.
  const web = new StatelessWebApp(chart, 'web', { ...program, port: 8080, health, expose: inProduction(expose) });
  const worker = new Worker(chart, 'worker', { ...program, command: ['bin/worker'],
    // The time for its longest job, and the time that a new pod must run before it counts as healthy.
    lifecycle: { shutdownTimeout: Duration.minutes(1) }, rollout: Rollout.rolling({ minReady: Duration.minutes(1) }) });
  const nightly = new ScheduledJob(chart, 'nightly', { ...program, command: ['bin/nightly'], schedule: '30 3 * * *' });
  const migrate = new Migration(chart, 'migrate', { ...program, command: ['bin/migrate'], before: [web, worker] });
  const clients = [web, worker, nightly, migrate];
  clients.forEach((client) => client.connectTo(database, { env: { DATABASE_URL: 'uri', PGSSLMODE: 'sslmode' } }));
  clients.forEach((client) => client.connectTo(valkey, { env: { REDIS_URL: 'uri' } }));
  // They reach nothing else. For payments and mail:
  // clients.forEach((client) => client.networkPolicy.allowTo(Peer.internet(), [443, 587]));
  app.synth();
}
