import { Duration, Size } from 'cdk8s';
import {
  AppSecret, DatabaseEngine, EnvFrom, Health, KeyValueEngine, KeyValueStore, Migration, PostgresVersion,
  type ProgramProps, ReplicatedDatabase, ScheduledJob, StatelessWebApp, ValkeyPurpose, ValkeyVersion, Worker,
} from '../../lib';
import { type StageValues, synthesize } from './stages.ts';

// Declares the app for one stage. stages.ts has the values of each stage, and the facts of your cluster.
function declareApp({ chart, expose, data, tls, ...stage }: StageValues): void {
  // For uploads, add these lines with their imports, and `volumes` to `program`. Its pods then run on one node.
  // const { size, storageClass } = data.storage;
  // const uploads = new PersistentFolder(chart, 'uploads', { size, storageClass });
  // const volumes = { '/app/uploads': Volume.claim(uploads) };
  // new FolderBackup(chart, 'uploads-backup', { folder: uploads, backup: data.backup });

  // The settings that all your programs share.
  const program: ProgramProps = {
    // A pipeline passes the image of a release in the variable IMAGE.
    image: process.env.IMAGE ?? 'registry.example.com/starter:1.0.0',
    // A container that uses more memory is killed.
    resources: { memory: Size.mebibytes(512) },
    // Environment variables that aren't secret, with those of the stage. stage.host is the app's host name.
    env: { ...stage.env },
    // Each key of the Secret `settings` becomes a variable too. deploy checks that it has those of this list.
    envFrom: [EnvFrom.secret(AppSecret.existing('settings', ['SECRET_KEY']))],
  };

  // The web server runs the default command of the image.
  const web = new StatelessWebApp(chart, 'web', {
    ...program,
    port: 8080,
    // The paths for readiness and liveness. The second must not query the database. Health.single('/') takes one page.
    health: Health.http('/readyz', '/healthz'),
    expose,
  });

  // Delete each program that your app doesn't have.
  const worker = new Worker(chart, 'worker', {
    ...program,
    command: ['bin/worker'],
    // The time for its longest job.
    lifecycle: { shutdownTimeout: Duration.minutes(1) },
  });

  const nightly = new ScheduledJob(chart, 'nightly', {
    ...program,
    command: ['bin/nightly'],
    schedule: '30 3 * * *',
  });

  const migrate = new Migration(chart, 'migrate', {
    ...program,
    command: ['bin/migrate'],
    // The new version of these programs starts when the migration has succeeded.
    before: [web, worker, nightly],
  });

  // These programs reach only the servers below, and the migration the API server.
  // For payments and mail, add the second line.
  const clients = [web, worker, nightly, migrate];
  // clients.forEach((client) => client.networkPolicy.allowTo(Peer.internet(), [443, 587]));

  // The password is generated in the cluster, and is part of DATABASE_URL.
  const engine = DatabaseEngine.postgresql({
    version: PostgresVersion.V18,
    tls,
    // The statistics from which `cdk8s-patterns inspect` takes the costliest statements.
    extensions: [
      { name: 'pg_stat_statements' },
    ],
  });
  // Keep this name after the first deploy: another one is a new, empty database.
  const databases = [{ name: 'app' }];
  const database = new ReplicatedDatabase(chart, 'database', { ...data, engine, databases });
  clients.forEach((client) => client.connectTo(database, { env: { DATABASE_URL: 'uri' } }));

  // Valkey as a job queue, which evicts nothing.
  const valkey = new KeyValueStore(chart, 'valkey', {
    ...data,
    engine: KeyValueEngine.valkey({
      version: ValkeyVersion.V9_1,
      purpose: ValkeyPurpose.DATA,
    }),
  });
  clients.forEach((client) => client.connectTo(valkey, { env: { REDIS_URL: 'uri' } }));
}

synthesize(declareApp);
