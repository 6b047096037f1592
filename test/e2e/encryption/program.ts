import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { NAMESPACE, apply, exec, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { inRelease } from '../helpers/previous-version';
import { ROLLED_SECONDS } from '../helpers/time-budgets';

export const MARK = 'a confidential row';
/** The release before PostgreSQL had a certificate by default. */
const WITHOUT_TLS = '3082c263';

export interface Variant {
  /** Whether the release without a default certificate renders it. */
  readonly isOld?: boolean;
  /** The prefix of backups. */
  readonly prefix?: string;
  /** Whether a second database is restored from these backups. */
  readonly hasCopy?: boolean;
  /** An expression for `tls`. */
  readonly tls?: string;
  /** The variables of the writers beside `DATABASE_URL`. */
  readonly env?: Record<string, string>;
}

/** A database with a pooler, and a writer for each. */
export function synth({ isOld, prefix, hasCopy, tls, env }: Variant): string {
  const program = `const { Chart, Size } = require('cdk8s'), lib = require('./lib');
    const store = require('./test/e2e/helpers/object-store');
    const app = new lib.PatternApp();
    lib.PatternDefaults.of(app).set({ edition: lib.Edition?.V2027, strict: false, separatePrograms: false });
    const chart = new Chart(app, 'shop', { namespace: '${NAMESPACE}' });
    const orders = new lib.ReplicatedDatabase(chart, 'orders', {
      engine: lib.DatabaseEngine.postgresql({ version: lib.PostgresVersion.V18, tls: ${tls} }),
      storage: { size: Size.gibibytes(10) }, resources: { cpu: '50m' },
      pooler: { replicas: 1, resources: { cpu: '20m' } },
      backup: ${prefix && `{ store: store.backupStore('${prefix}'), passphrase: store.STORE_SECRET }`},
    });
    if (${hasCopy}) {
      new lib.ReplicatedDatabase(chart, 'copy', {
        engine: lib.DatabaseEngine.postgresql({ version: lib.PostgresVersion.V18 }),
        storage: { size: Size.gibibytes(10) }, resources: { cpu: '50m' }, databases: [{ name: 'orders' }],
        restoreFrom: {
          store: store.backupStore('${prefix}'), passphrase: store.STORE_SECRET, path: '${NAMESPACE}/orders',
        },
      });
    }
    for (const [name, target] of Object.entries({ direct: orders, pooled: orders.pooled('orders') })) {
      new lib.Worker(chart, name, {
        image: 'ghcr.io/cdk8s-patterns/shop-api:1.0.0', command: ['node', '/writer.js'], replicas: 1,
        env: { MARK: '${MARK}' }, resources: { cpu: '20m' },
        files: { '/writer.js': lib.FileSource.local('${join(__dirname, 'writer.js')}') },
      }).connectTo(target, { env: ${JSON.stringify({ DATABASE_URL: 'uri', ...env })} });
    }
    process.stdout.write(app.synthYaml());`.replace('edition: lib.Edition?.V2027, ', (edition) => isOld ? edition : '');
  const run = (cwd: string) => execFileSync('node', ['-r', 'ts-node/register/transpile-only', '-e', program],
    { cwd, encoding: 'utf8', maxBuffer: 2 ** 26 });
  return isOld ? inRelease(WITHOUT_TLS, run) : run(join(__dirname, '../../..'));
}

export const sql = async (query: string, server = 'orders'): Promise<string> =>
  (await exec(`service/${server}-primary`, ['psql', '-Atc', query, 'orders'])).trim();

/** Waits until all pods run their current template, and the controller has nothing left to do. */
export const settled = () => waitFor('the rollout', ROLLED_SECONDS, async () => {
  const workloads = [...await list('statefulsets'), ...await list('deployments')];
  const isRolled = workloads.every(({ metadata, spec, status }) => status.observedGeneration === metadata.generation
    && [status.replicas, status.updatedReplicas, status.readyReplicas].every((count) => count === spec.replicas));
  const pods = (await list('pods')).filter(({ status }) => !['Succeeded', 'Failed'].includes(status.phase));
  return isRolled && pods.every((pod) => isReady(pod) && !pod.metadata.deletionTimestamp);
});

/** Applies a first version, and creates the table of the writers. */
export async function install(variant: Variant): Promise<void> {
  await apply(synth(variant));
  await settled();
  await sql('set role orders; create table marks (id serial, text text)');
}

/** The sessions of the owner, the pooler and the replicas on the primary that aren't encrypted. */
export const plainSessions = async (): Promise<number> => Number(await sql(
  'select count(*) from pg_stat_activity join pg_stat_ssl using (pid) where client_addr is not null and not ssl'));

/** Waits until each writer has had a success since now. */
export async function writing(): Promise<void> {
  const since = Date.now();
  for (const name of ['direct', 'pooled']) {
    await waitFor(`a row of ${name}`, 180, async () => {
      const [time, result] = (await kubectl(['logs', `deployment/${name}`, '-c', name, '--tail=1'])).split(' ');
      return Number(time) > since && result === 'ok';
    });
  }
}

export async function secret(name: string): Promise<Record<string, string>> {
  const entries = Object.entries((await get(`secret/${name}`)).data!);
  return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}
