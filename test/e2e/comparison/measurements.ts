import { KubeObject, NAMESPACE, apply, exec, find, get, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { replaced } from '../helpers/engine';
import { IMAGES } from '../engines/images';
import { deleteByForce, deleteGracefully } from '../helpers/faults';
import { Ledger, Rows } from '../helpers/ledger';
import { CLIENT, LOAD_LABELS, startPod } from '../helpers/load';
import { HEALTHY_SECONDS } from '../operators/cloudnative-pg';
import { killPostgres } from '../postgresql/kill-postgres';
import { print } from '../helpers/scenario';
import type { Contender } from './contenders';

export const POINT = 72;

/** Connects with the URI of its input until it has written a row. */
const WRITE_ONCE = `
  const connectionString = require('fs').readFileSync(0, 'utf8');
  (async () => {
    for (;;) {
      const client = new (require('pg').Client)({ connectionString, connectionTimeoutMillis: 1000 });
      client.on('error', () => {});
      try {
        await client.connect();
        await client.query('create table first_write as select 1');
        process.exit(0);
      } catch {
        await new Promise((done) => setTimeout(done, 100));
      }
    }
  })();`;

/** Applies the manifests, and returns the seconds until a client has written a row through the Service. */
export async function firstWrite(database: Contender): Promise<number> {
  const manifests = database.manifests();
  const started = Date.now();
  await apply(manifests);
  const uri = await waitFor('the credentials', HEALTHY_SECONDS, async () => (await find(`secret/${database.account}`))?.data?.uri);
  await exec(CLIENT, ['node', '-e', WRITE_ONCE], { input: Buffer.from(uri, 'base64').toString(), seconds: HEALTHY_SECONDS });
  return (Date.now() - started) / 1000;
}

export interface Usage {
  readonly millicores: number;
  readonly mebibytes: number;
}

/** Returns the kubelets' counters for these pods, by name. */
async function statistics(pods: KubeObject[]): Promise<any[]> {
  const all: any[] = [];
  for (const node of new Set(pods.map(({ spec }) => spec.nodeName))) {
    all.push(...JSON.parse(await kubectl(['get', '--raw', `/api/v1/nodes/${node}/proxy/stats/summary`])).pods);
  }
  return pods.map(({ metadata }) => all.find(({ podRef }) => podRef.uid === metadata.uid));
}

/** Returns the mean CPU usage of all pods over this time, and their working set at its end. */
export async function idleUsage(database: Pick<Contender, 'selector'>, seconds: number): Promise<Usage> {
  const pods = (await list('pods', database.selector)).filter(({ status }) => status.phase === 'Running');
  const before = await statistics(pods);
  await sleep(seconds);
  const after = await statistics(pods);
  const rates = after.map(({ cpu }, i) =>
    (cpu.usageCoreNanoSeconds - before[i].cpu.usageCoreNanoSeconds) / (Date.parse(cpu.time) - Date.parse(before[i].cpu.time)));
  const sum = (values: number[]): number => values.reduce((total, value) => total + value);
  return { millicores: sum(rates) / 1000, mebibytes: sum(after.map(({ memory }) => memory.workingSetBytes)) / 2 ** 20 };
}

const deletion = (how: (pod: string) => Promise<unknown>) => async (primary: KubeObject): Promise<void> => {
  await how(primary.metadata.name);
  await replaced(primary, HEALTHY_SECONDS);
};

/** Each returns when the database has noticed the fault. */
export const FAULTS: Record<string, (primary: KubeObject, database: Contender) => Promise<void>> = {
  'the primary\'s pod is deleted': deletion(deleteGracefully),
  'it is force-deleted': deletion(deleteByForce),
  'its server is killed': async (primary, database) => {
    await killPostgres(primary.metadata.name, database.container);
    const role = ({ metadata: { labels = {} } }: KubeObject): string => labels.role ?? labels['cnpg.io/instanceRole'];
    await waitFor('a failover or a restart', HEALTHY_SECONDS, async () => {
      const now = await get(`pod/${primary.metadata.name}`);
      return role(now) !== 'primary' || now.status.containerStatuses[0].restartCount > primary.status.containerStatuses[0].restartCount;
    });
  },
};

/** Causes the faults in turn, and returns the pauses of writes through the Service for each fault. */
export async function pauses(database: Contender, runs: number): Promise<{ seconds: Record<string, number[]>; rows: Rows }> {
  const host = `${database.service}.${NAMESPACE}.svc`;
  const ledger = await Ledger.open({ hosts: [host, host], credentials: database.account, perSecond: 50, patient: true });
  const seconds = Object.fromEntries(Object.keys(FAULTS).map((name) => [name, [] as number[]]));
  try {
    let primary = await database.healthyPrimary();
    for (let run = 1; run <= runs; run++) {
      for (const [name, fault] of Object.entries(FAULTS)) {
        await ledger.mark(name);
        await fault(primary, database);
        primary = await database.healthyPrimary();
        await ledger.waitForWrites();
        const { service } = await ledger.gap();
        print(POINT, `${database.title}, run ${run}: ${name}: ${service.toFixed(2)} s`);
        seconds[name].push(service);
        await ledger.steady();
      }
    }
    return { seconds, rows: await ledger.verify() };
  } finally {
    await ledger.close();
  }
}

const PGBENCH = 'e2e-pgbench';

/** It runs on a node without a primary, because a hop between nodes changes the rate. */
export async function startPgbench(primaries: KubeObject[]): Promise<void> {
  const nodes = (await list('nodes')).filter(({ spec }) => !spec.taints?.length).map(({ metadata }) => metadata.name);
  const node = nodes.find((name) => primaries.every(({ spec }) => spec.nodeName !== name));
  await startPod(PGBENCH, ['sleep', 'infinity'], { image: IMAGES.postgresql, labels: LOAD_LABELS, node });
}

/** Runs pgbench through the Service, and returns its output. */
export async function pgbench(database: Contender, ...options: string[]): Promise<string> {
  const uri = Buffer.from((await get(`secret/${database.account}`)).data!.uri, 'base64').toString();
  const script = 'read -r uri; PGSSLMODE=require PATH=$PATH:/usr/pgsql-17/bin exec pgbench "$@" "$uri"';
  return exec(PGBENCH, ['sh', '-c', script, 'pgbench', ...options], { input: `${uri}\n`, seconds: HEALTHY_SECONDS });
}
