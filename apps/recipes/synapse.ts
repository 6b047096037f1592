import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, FileSource, FolderBackup, Health, IngressController, PatternDefaults,
  PersistentFolder, PostgresVersion, RandomSecret, ReplicatedDatabase, Rollout, StatelessWebApp, Tls, Volume,
} from '../../lib';

export function synapse(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18, initdb: { encoding: 'UTF8', locale: 'C' } }),
    storage: { size: Size.gibibytes(10) },
  });
  const keys = new RandomSecret(chart, 'keys', { keys: ['registration', 'macaroon'] });
  const settings = {
    server_name: 'matrix.example.com', report_stats: false, trusted_key_servers: [],
    listeners: [{ port: 8008, type: 'http', x_forwarded: true, resources: [{ names: ['client'] }] }],
    database: { name: 'psycopg2', args: {} },
    media_store_path: '/data/media', signing_key_path: '/data/signing.key',
    registration_shared_secret_path: '/keys/registration', macaroon_secret_key_path: '/keys/macaroon',
  };
  const folder = new PersistentFolder(chart, 'data', { size: Size.gibibytes(20) });
  new FolderBackup(chart, 'data-backup', { folder });
  const web = new StatelessWebApp(chart, 'synapse', {
    image: 'docker.io/matrixdotorg/synapse:v1.163.2', port: 8008,
    env: { SYNAPSE_CONFIG_PATH: '/config/homeserver.yaml' },
    files: { '/config/homeserver.yaml': FileSource.text(JSON.stringify(settings)), '/keys': FileSource.secretFolder(keys.secret) },
    replicas: 1, rollout: Rollout.recreate(),
    volumes: { '/data': Volume.claim(folder) },
    health: Health.single('/health'),
    expose: Expose.ingress({ host: 'matrix.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  PatternDefaults.of(web).acknowledge('single-pod', 'one node at a time can mount its folder');
  web.connectTo(database, {
    env: { PGHOST: 'host', PGDATABASE: 'database', PGUSER: 'username', PGPASSWORD: 'password' },
  });
}
