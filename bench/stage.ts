// Writes a stage with a number of apps to the folder of its second argument, with the image tag of its
// third. Each ten apps have PostgreSQL, MySQL and Valkey, with backups and connections. It runs with the built package.
import { Chart, Size } from 'cdk8s';
import {
  AppSecret, BackupStore, ClusterProfile, DatabaseEngine, EnvFrom, Expose, IngressController, KeyValueEngine,
  KeyValueStore, Migration, MysqlVersion, PatternApp, PatternDefaults, PostgresVersion, ReplicatedDatabase,
  ScheduledJob, StatelessWebApp, Tls, ValkeyPurpose, ValkeyVersion, Worker,
} from '../lib';

const TEAM = 10;
const [count, outdir, tag = '1'] = process.argv.slice(2);
const storage = { size: Size.gibibytes(10) };

function declareTeam(chart: Chart, team: string): void {
  const databases = [{ name: 'app' }];
  const [postgresql, mysql] = [
    DatabaseEngine.postgresql({ version: PostgresVersion.V18 }), DatabaseEngine.mysql({ version: MysqlVersion.V8_4 }),
  ].map((engine, i) => new ReplicatedDatabase(chart, `${team}-db-${i}`, { engine, storage, databases }));
  const engine = KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA });
  const valkey = new KeyValueStore(chart, `${team}-valkey`, { engine, storage });
  const program = {
    image: `ghcr.io/acme/${team}:${tag}`,
    envFrom: [EnvFrom.secret(AppSecret.existing(`${team}-settings`, ['SECRET_KEY']))],
  };
  const apps = Array.from({ length: TEAM }, (_, i) => {
    const name = `${team}-app-${i}`;
    const expose = Expose.ingress({ host: `${name}.acme.test`, tls: Tls.certManager('letsencrypt') });
    return i < 6 ? new StatelessWebApp(chart, name, { ...program, port: 8080, expose })
      : i < 9 ? new Worker(chart, name, program) : new ScheduledJob(chart, name, { ...program, schedule: '0 3 * * *' });
  });
  new Migration(chart, `${team}-migrate`, { ...program, command: ['migrate'], before: [apps[0]] })
    .connectTo(postgresql);
  apps.forEach((app, i) => [i % 2 === 0 ? postgresql : mysql, valkey].forEach((server) => app.connectTo(server)));
}

const app = new PatternApp({ outdir });
const keys = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
const store = BackupStore.s3({ bucket: 'backups', region: 'eu-west-1', credentials: keys, cidrs: ['203.0.113.0/24'] });
const cluster = ClusterProfile.of({ ingressController: IngressController.traefik() });
PatternDefaults.of(app).set({ cluster, backup: { store, passphrase: keys } });
const chart = new Chart(app, 'bench', { namespace: 'bench' });
for (let team = 0; team < Number(count) / TEAM; team++) {
  declareTeam(chart, `team-${team}`);
}
app.synth();
