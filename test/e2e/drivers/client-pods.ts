import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Chart, Duration, Size } from 'cdk8s';
import { AppSecret, FileSource, ReplicatedDatabase, ServerTls, Worker } from '../../../lib';
import { putCertificate } from '../helpers/certificates';
import { KubeObject, NAMESPACE, apply, exec, kubectl, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { engine } from '../helpers/engine';
import { startManifests } from '../helpers/start-app';
import { SETTLED_SECONDS } from '../helpers/time-budgets';

export const IS_POSTGRESQL = engine.clients.driver === 'postgresql';
export const IS_SQL = IS_POSTGRESQL || engine.clients.driver === 'mysql';
export const POOLER = `${engine.cluster}-pooler`;

const FOLDER = join(__dirname, 'clients');
const FILES = Object.fromEntries(readdirSync(FOLDER).map((name) =>
  [`/clients/${name}`, readFileSync(join(FOLDER, name), 'utf8')]));
const ENTRIES = { URI: 'uri', HOST: 'host', USERNAME: 'username', PASSWORD: 'password', ...IS_SQL && { JDBC: 'jdbc' } };
const CLIENT_LABEL = 'app.kubernetes.io/component=worker';
const SERVER = {
  resources: { cpu: '500m', cpuLimit: '2', memory: Size.gibibytes(3) },
  ...IS_SQL && { parameters: { max_connections: IS_POSTGRESQL ? '500' : '300' } },
  ...IS_POSTGRESQL && {
    pooler: { resources: { cpu: '50m' } },
    tls: ServerTls.fromSecret(AppSecret.existing('certificate', ['tls.crt', 'tls.key', 'ca.crt'])),
  },
};

/** A `Worker` with one pod. */
export interface ClientPod {
  readonly name: string;
  readonly node: string;
  readonly command: string[];
  readonly image?: string;
  readonly env?: Record<string, string>;
  /** Off by default, unlike in the library. */
  readonly proxy?: boolean;
  readonly pooled?: boolean;
}

/** A line of a client, such as `psycopg idle ok`, with its time in milliseconds. */
interface Line {
  readonly at: number;
  readonly client: string;
  readonly event: string;
}

let authority = '';

/** Starts the engine's cluster. PostgreSQL has a pooler and TLS, and its clients verify the name of the host. */
export async function startServer(): Promise<void> {
  await resetNamespaces();
  const hosts = [engine.clients.service, POOLER].map((service) => `${service}.${NAMESPACE}.svc`);
  authority = await putCertificate('certificate', hosts);
  await startManifests(synthCluster(SERVER));
}

/** Applies exactly these clients' policies, and starts their pods. */
export async function applyClients(pods: ClientPod[]): Promise<void> {
  const ca = '/clients/ca.crt';
  const verifying = {
    URI: `postgresql://$(USERNAME):$(PASSWORD)@$(HOST)/orders?sslmode=verify-full&sslrootcert=${ca}`,
    JDBC: `jdbc:postgresql://$(HOST)/orders?sslmode=verify-full&sslrootcert=${ca}`,
  };
  const { URI: _, JDBC: __, ...withoutUrls } = ENTRIES;
  const yaml = synthCluster(SERVER, (cluster) => pods.forEach(({ name, node, command, image, env, proxy, pooled }) => {
    new Worker(Chart.of(cluster), name, {
      image: image ?? 'ghcr.io/cdk8s-patterns/e2e-drivers:1.0.0',
      command,
      replicas: 1,
      env: { ...env, ...IS_POSTGRESQL && verifying },
      files: Object.fromEntries(Object.entries({ ...FILES, [ca]: authority })
        .map(([path, text]) => [path, FileSource.text(text)])),
      noSecrets: { '/clients/locks.py': 'it reads the password from a variable' },
      resources: { cpu: '100m', cpuLimit: '2', memory: Size.gibibytes(2) },
      scheduling: { nodeSelector: { 'kubernetes.io/hostname': node } },
      lifecycle: { shutdownTimeout: Duration.seconds(1) },
    }).connectTo(pooled ? (cluster as ReplicatedDatabase).pooled(engine.cluster) : cluster,
      { env: IS_POSTGRESQL ? withoutUrls : ENTRIES, proxy: proxy ?? false });
  }));
  await apply(yaml);
}

export const removeClients = (): Promise<string> =>
  kubectl(['delete', 'deployments', '-l', CLIENT_LABEL, '--cascade=foreground'], { seconds: SETTLED_SECONDS });

export async function linesOf(name: string): Promise<Line[]> {
  const log = await kubectl(['logs', `deployment/${name}`, '--timestamps']);
  return log.split('\n').map((line) => line.split(' '))
    .map(([time, driver, state, event]) => ({ at: Date.parse(time), client: `${driver} ${state}`, event }));
}

export const awaitClients = (name: string, count: number): Promise<true> =>
  waitFor(`${count} clients in ${name}`, SETTLED_SECONDS, async () =>
    new Set((await linesOf(name)).filter(({ event }) => event === 'ready').map(({ client }) => client)).size === count);

/** The seconds from a time to the client's next success. */
export function secondsToSuccess(lines: Line[], wanted: string, since: number): number {
  const success = lines.find(({ at, client, event }) => client === wanted && event === 'ok' && at > since);
  return success ? (success.at - since) / 1000 : Infinity;
}

/** Lets the idle clients of a pod continue. */
export const wake = (name: string): Promise<string> => exec(`deployment/${name}`, ['touch', '/tmp/lost']);

export const poolers = (): Promise<KubeObject[]> => list('pods', 'app.kubernetes.io/component=pooler');

export const nodeBeside = async (...pods: KubeObject[]): Promise<string> =>
  (await list('nodes', '!node-role.kubernetes.io/control-plane')).map(({ metadata }) => metadata.name)
    .find((node) => pods.every(({ spec }) => spec.nodeName !== node))!;

/** Makes a Service lead to only one of its pods. Returns the function that undoes it. */
export async function steer(service: string, { metadata: { name, uid } }: KubeObject): Promise<() => Promise<string>> {
  const select = (steered: string | null) =>
    kubectl(['patch', `service/${service}`, '--type=merge', '-p', JSON.stringify({ spec: { selector: { steered } } })]);
  await kubectl(['label', '--overwrite', `pod/${name}`, `steered=${uid}`]);
  await select(uid);
  return () => select(null);
}
