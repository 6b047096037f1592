import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, Health, IngressController, KeyValueEngine, KeyValueStore, PatternDefaults, PostgresVersion, RandomSecret,
  ReplicatedDatabase, StatelessWebApp, Tls, ValkeyPurpose, ValkeyVersion, Variable,
} from '../../lib';
import { seaweedfs } from './seaweedfs';

export function directus(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
  });
  const cache = new KeyValueStore(chart, 'cache', { engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.CACHE }) });
  const keys = new RandomSecret(chart, 'keys', { keys: ['signing', 'admin'] });
  const web = new StatelessWebApp(chart, 'directus', {
    image: 'docker.io/directus/directus:11.17.4', port: 8055, replicas: 1,
    resources: { memory: Size.gibibytes(1) },
    env: {
      PUBLIC_URL: 'https://cms.example.com', ADMIN_EMAIL: 'admin@example.com', DB_CLIENT: 'pg', TEMP_PATH: '/tmp',
      CACHE_ENABLED: 'true', CACHE_AUTO_PURGE: 'true', CACHE_STORE: 'redis',
      STORAGE_LOCATIONS: 's3', STORAGE_S3_DRIVER: 's3', STORAGE_S3_ENDPOINT: 'http://seaweedfs:8333',
      STORAGE_S3_BUCKET: 'uploads', STORAGE_S3_REGION: 'us-east-1', STORAGE_S3_FORCE_PATH_STYLE: 'true',
    },
    variables: { SECRET: Variable.secret(keys.secret, 'signing'), ADMIN_PASSWORD: Variable.secret(keys.secret, 'admin') },
    health: Health.single('/server/ping'),
    expose: Expose.ingress({ host: 'cms.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  PatternDefaults.of(web).acknowledge('single-pod', 'each start migrates the database');
  web.connectTo(database, {
    env: { DB_HOST: 'host', DB_PORT: 'port', DB_DATABASE: 'database', DB_USER: 'username', DB_PASSWORD: 'password' },
  });
  web.connectTo(cache, { env: { REDIS: 'uri' } });
  web.connectTo(seaweedfs(chart), { env: { STORAGE_S3_KEY: 'access-key-id', STORAGE_S3_SECRET: 'secret-access-key' } });
}
