import { Chart, Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  ClusterProfile, Connection, DatabaseEngine, Expose, FileSource, Health, KeyValueEngine, KeyValueStore, Metrics,
  PatternDefaults, PlainConfigMap, Port, PostgresVersion, ReplicatedDatabase, Rollout, StatelessWebApp, Toleration,
  ValkeyPurpose, ValkeyVersion, Volume,
} from '../../../lib';

const VERSION = 'v2.1.0';
const CONFIG = '/config/immich-config.yaml';
const DATABASE = { DB_HOSTNAME: 'host', DB_PORT: 'port', DB_DATABASE_NAME: 'database', DB_USERNAME: 'username', DB_PASSWORD: 'password' };
const REDIS = { REDIS_HOSTNAME: 'host', REDIS_PORT: 'port', REDIS_USERNAME: 'username', REDIS_PASSWORD: 'password' };

/**
 * Immich on GKE: a photo library with long uploads, machine learning on a GPU, PostgreSQL with vector search, and Valkey.
 *
 * @see https://github.com/immich-app/immich-charts/tree/main/charts/immich
 */
export class Immich extends Chart {
  public constructor(scope: Construct, id: string) {
    super(scope, id, { namespace: 'immich' });
    PatternDefaults.of(this).set({ cluster: ClusterProfile.gke() });
    PatternDefaults.of(this).acknowledge('network-policies-not-enforced',
      'the example assumes nothing about the add-ons of the cluster');

    const database = new ReplicatedDatabase(this, 'database', {
      engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, extensions: ['vector', 'cube', 'earthdistance'].map((name) => ({ name })) }),
      storage: { size: Size.gibibytes(20) },
    });
    const queue = new KeyValueStore(this, 'valkey', {
      engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA }),
      storage: { size: Size.gibibytes(2) },
    });
    const learning = new StatelessWebApp(this, 'learning', {
      image: `ghcr.io/immich-app/immich-machine-learning:${VERSION}-cuda`,
      port: 3003,
      health: Health.single('/ping'),
      env: { TRANSFORMERS_CACHE: '/cache' },
      volumes: { '/cache': Volume.scratch(Size.gibibytes(10)) },
      resources: { cpu: '1', cpuLimit: 'none', memory: Size.gibibytes(4), extended: { 'nvidia.com/gpu': 1 } },
      scheduling: { tolerations: [Toleration.of('nvidia.com/gpu')] },
      replicas: 1,
      // a second pod would need a second GPU
      rollout: Rollout.recreate(),
    });
    learning.connectTo(Connection.external({ host: 'huggingface.co', ports: [443] }));
    PatternDefaults.of(learning).acknowledge('egress-to-all-public-addresses',
      'the models come from a CDN, whose addresses change');

    const server = new StatelessWebApp(this, 'server', {
      image: `ghcr.io/immich-app/immich-server:${VERSION}`,
      port: 2283,
      ports: [Port.http('metrics', 8081)],
      health: Health.single('/api/server/ping'),
      env: { IMMICH_CONFIG_FILE: CONFIG, IMMICH_TELEMETRY_INCLUDE: 'all', DB_VECTOR_EXTENSION: 'pgvector', DB_SSL_MODE: 'verify-full' },
      files: { [CONFIG]: FileSource.text('storageTemplate:\n  enabled: true\n  template: "{{y}}/{{MM}}/{{filename}}"\n') },
      volumes: { '/data': Volume.existingClaim('library', true) },
      resources: { cpu: '500m', cpuLimit: '4', memory: Size.gibibytes(3) },
      metrics: Metrics.prometheus({ port: 'metrics' }),
      expose: Expose.gateway({ gateway: 'public', listener: 'https', redirectListener: 'http', host: 'photos.example.com', timeout: Duration.minutes(10) }),
    });
    server.connectTo(database, { env: DATABASE });
    server.connectTo(queue, { env: REDIS });
    server.connectTo(learning, { env: { IMMICH_MACHINE_LEARNING_URL: 'uri' } });

    const panels = [{ type: 'timeseries', title: 'Users', targets: [{ expr: 'immich_users_total' }] }];
    new PlainConfigMap(this, 'dashboard', { labels: { grafana_dashboard: '1' }, data: { 'immich.json': JSON.stringify({ title: 'Immich', panels }) } });
  }
}
