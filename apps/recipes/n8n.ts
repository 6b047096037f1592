import { Chart, Duration, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, Health, IngressController, KeyValueEngine, KeyValueStore, PatternDefaults, Port, PostgresVersion, RandomSecret,
  ReplicatedDatabase, Rollout, StatelessWebApp, TaintEffect, Tls, Toleration, ValkeyPurpose, ValkeyVersion, Variable, Worker,
} from '../../lib';

export function n8n(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
  });
  const queue = new KeyValueStore(chart, 'queue', {
    engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA }),
    storage: { size: Size.gibibytes(5) }, accounts: [{ name: 'default' }],
  });
  const keys = new RandomSecret(chart, 'keys', { keys: ['encryption'] });
  const program = {
    image: 'docker.io/n8nio/n8n:2.35.7',
    security: { asBuilt: 'the image names its user node, without a number' },
    resources: { memory: Size.gibibytes(1) },
    env: {
      DB_TYPE: 'postgresdb', EXECUTIONS_MODE: 'queue', QUEUE_HEALTH_CHECK_ACTIVE: 'true', OFFLOAD_MANUAL_EXECUTIONS_TO_WORKERS: 'true',
      N8N_WEBHOOK_URL: 'https://flows.example.com', N8N_PROXY_HOPS: '1', DB_POSTGRESDB_SSL_ENABLED: 'true',
    },
    variables: { N8N_ENCRYPTION_KEY: Variable.secret(keys.secret, 'encryption') },
    health: Health.http('/healthz/readiness', '/healthz'),
    scheduling: { tolerations: [Toleration.of('node.kubernetes.io/unreachable', { effect: TaintEffect.NO_EXECUTE, evictAfter: Duration.seconds(10) })] },
  };
  const web = new StatelessWebApp(chart, 'n8n', {
    ...program, port: 5678, replicas: 1, rollout: Rollout.recreate(),
    expose: Expose.ingress({ host: 'flows.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  const worker = new Worker(chart, 'worker', { ...program, args: ['worker'], ports: [Port.http('health', 5678)], replicas: 1 });
  for (const client of [web, worker]) {
    PatternDefaults.of(client).acknowledge('single-pod', 'jobs wait in the queue, and n8n has one main process');
    const env = { DB_POSTGRESDB_HOST: 'host', DB_POSTGRESDB_DATABASE: 'database', DB_POSTGRESDB_USER: 'username', DB_POSTGRESDB_PASSWORD: 'password' };
    client.connectTo(database, { env });
    client.connectTo(queue, { env: { QUEUE_BULL_REDIS_HOST: 'host', QUEUE_BULL_REDIS_PASSWORD: 'password' } });
  }
}
