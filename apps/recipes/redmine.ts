import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, FolderBackup, Health, IngressController, PatternDefaults,
  PersistentFolder, PostgresVersion, RandomSecret, ReplicatedDatabase, Rollout, StatelessWebApp, Tls, Variable, Volume,
} from '../../lib';

export function redmine(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
  });
  const keys = new RandomSecret(chart, 'keys', { keys: ['session'], length: 64 });
  const folder = new PersistentFolder(chart, 'files', { size: Size.gibibytes(20) });
  new FolderBackup(chart, 'files-backup', { folder });
  const web = new StatelessWebApp(chart, 'redmine', {
    image: 'docker.io/library/redmine:6.0.5', port: 3000,
    security: { asBuilt: 'it writes to its own files' },
    variables: { REDMINE_SECRET_KEY_BASE: Variable.secret(keys.secret, 'session') },
    replicas: 1, rollout: Rollout.recreate(),
    volumes: { '/usr/src/redmine/files': Volume.claim(folder) },
    health: Health.tcp(),
    expose: Expose.ingress({ host: 'issues.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  PatternDefaults.of(web).acknowledge('single-pod', 'one node at a time can mount its folder');
  web.connectTo(database, {
    env: { REDMINE_DB_POSTGRES: 'host', REDMINE_DB_DATABASE: 'database', REDMINE_DB_USERNAME: 'username', REDMINE_DB_PASSWORD: 'password' },
  });
}
