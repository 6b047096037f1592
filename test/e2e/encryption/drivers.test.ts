// @engines postgresql-18
// @needs test/e2e/pooler/pgbouncer.image test/e2e/drivers/haproxy.image recipe:drivers
// @set-up recipes/set-up.ts
import { join } from 'node:path';
import { Chart, Duration, Size } from 'cdk8s';
import {
  Connection, DatabaseEngine, FileSource, PostgresVersion, ReplicatedDatabase, Worker,
} from '../../../lib';
import { NAMESPACE, OUTSIDE, apply, exec, kubectl, resetNamespaces } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';
import { scenario } from '../helpers/scenario';
import { settled } from './program';

const DRIVERS = [
  'psycopg', 'asyncpg', 'SQLAlchemy', 'node-postgres', 'postgres.js', 'postgres.js-3', 'Prisma', 'pgx', 'pgjdbc',
];
const QUERY = `select current_database() || case when ssl then ' encrypted' else ' plain' end as result
  from pg_stat_ssl where pid = pg_backend_pid()`;
const ENTRIES = {
  URI: 'uri', JDBC: 'jdbc', USERNAME: 'username', PASSWORD: 'password',
  HOST: 'host', PORT: 'port', DATABASE: 'database', URL_USER: 'encoded-username', URL_PASSWORD: 'encoded-password',
};
const COMPOSED = 'export COMPOSED="postgresql+asyncpg://$URL_USER:$URL_PASSWORD@$HOST:$PORT/$DATABASE"';
/** Only the CAs are replaced, by the public ones. A driver that got none, or no mode, still connects. */
const OTHER_CAS = `cas=/opt/conda/ssl/cacert.pem
  export PGSSLROOTCERT=$cas NODE_EXTRA_CA_CERTS=$cas
  export JDBC=$(echo "$JDBC" | sed "s,sslrootcert=[^&]*,sslrootcert=$cas,")`;
const REFUSED = /certificate verify failed|unable to verify|self.signed certificate|unknown authority|PKIX path/;
const SECOND = 'SECOND_';

function synth(): string {
  const app = newApp();
  const chart = new Chart(app, 'shop', { namespace: NAMESPACE });
  const [orders, users] = ['orders', 'users'].map((name) => new ReplicatedDatabase(chart, name, {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    members: 1,
    storage: { size: Size.gibibytes(10) },
    resources: { cpu: '50m' },
    ...name === 'orders' && { pooler: { replicas: 1, resources: { cpu: '20m' } } },
  }));
  const worker = (name: string, scope = chart): Worker => new Worker(scope, name, {
    image: 'ghcr.io/cdk8s-patterns/e2e-drivers:1.0.0',
    command: ['sleep', '86400'],
    replicas: 1,
    files: Object.fromEntries(['all', 'query.py', 'query.mjs'].map((file) =>
      [`/drivers/${file}`, FileSource.local(join(__dirname, 'clients', file))])),
    resources: { cpu: '20m', cpuLimit: '2', memory: Size.mebibytes(512) },
    lifecycle: { shutdownTimeout: Duration.seconds(1) },
  });

  worker('direct').connectTo(orders, { env: ENTRIES, proxy: false });
  worker('proxied').connectTo(orders, { env: ENTRIES, proxy: true });
  worker('pooled').connectTo(orders.pooled('orders'), { env: ENTRIES });

  const both = worker('both');
  both.connectTo(orders, { env: ENTRIES });
  const second = Object.entries(ENTRIES).map(([name, entry]) => [SECOND + name, entry]);
  both.connectTo(users, { env: Object.fromEntries(second) });

  orders.database('orders').allowClient('foreign', OUTSIDE);
  worker('foreign', new Chart(app, 'outside', { namespace: OUTSIDE }))
    .connectTo(Connection.shared('orders', NAMESPACE), { env: ENTRIES });
  return app.synthYaml();
}

interface Way {
  readonly worker: string;
  readonly namespace?: string;
  readonly database?: string;
  /** Commands that prepare the variables. */
  readonly before?: string;
}

/** Returns the result or the error of each driver. */
async function results({ worker, namespace, before = '' }: Way, change = ''): Promise<Record<string, string>> {
  const script = [before, COMPOSED, change, 'sh all "$0"'].join('\n');
  const options = { container: worker, namespace, seconds: 180 };
  const lines = (await exec(`deployment/${worker}`, ['sh', '-c', script, QUERY], options)).trim().split('\n');
  return Object.fromEntries(lines.map((line) => /^(\S+) (.*)/.exec(line)!.slice(1)));
}

const forAll = (value: unknown) => Object.fromEntries(DRIVERS.map((driver) => [driver, value]));

const WAYS: Record<string, Way> = {
  'directly': { worker: 'direct' },
  'through the proxy': { worker: 'proxied' },
  'through the pooler': { worker: 'pooled' },
  'from another namespace': { worker: 'foreign', namespace: OUTSIDE },
  'to the first of two databases': { worker: 'both' },
  'to the second of two databases': {
    worker: 'both',
    database: 'users',
    before: Object.keys(ENTRIES).map((name) => `export ${name}="$${SECOND}${name}"`).join('\n'),
  },
};

describe('drivers with nothing but connectTo, and a database without tls', () => {
  beforeAll(async () => {
    const manifests = synth();
    if (!process.env.E2E_APPLY_AGAIN) await resetNamespaces();
    // the manifests have two namespaces
    await apply(manifests, '--namespace=');
    await settled();
    await kubectl(['-n', OUTSIDE, 'rollout', 'status', 'deployment/foreign'], { seconds: 180 });
  });

  for (const [name, way] of Object.entries(WAYS)) {
    scenario(`encrypt and verify ${name}`, async () => {
      expect(await results(way)).toEqual(forAll(`${way.database ?? 'orders'} encrypted`));
      expect(await results(way, OTHER_CAS)).toEqual(forAll(expect.stringMatching(REFUSED)));
    });
  }
});
