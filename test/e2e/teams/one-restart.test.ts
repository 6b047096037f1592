// @engines postgresql-18
// @needs s3 test/e2e/pooler/pgbouncer.image
// @set-up deploy/set-up.ts
// @level round
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { plainSessions, settled, sql, writing } from '../encryption/program';
import { longestPause, restartWriters } from '../encryption/writers';
import { NAMESPACE, get, kubectl, list, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob } from '../helpers/object-store';
import { inRelease, persistentObjects } from '../helpers/previous-version';
import { scenario } from '../helpers/scenario';
import { UPDATE_GAP } from '../helpers/time-budgets';

/** The release whose upgrade steps this file takes. */
const BEFORE = '3082c263';
const SEED = `const { Client } = require('/app/node_modules/pg'), client = new Client(process.env.DATABASE_URL);
  client.connect().then(() => client.query('create table if not exists marks (id serial, text text);'
    + 'create table if not exists seeds (n int); insert into seeds values (1)')).then(() => client.end())`;
const SEED_JOBS = 'app.kubernetes.io/instance=seed';
const MEMBERS = 'app.kubernetes.io/instance=orders,statefulset.kubernetes.io/pod-name';

const program = (outdir, prefix, { defaults = '', appEnv = '', hasSeed = true }) => `
  const { Chart, Size } = require('cdk8s'), lib = require('./lib');
  const app = new lib.PatternApp({ outdir: '${outdir}' }), defaults = lib.PatternDefaults.of(app);
  ${defaults}
  const chart = new Chart(app, 'shop', { namespace: '${NAMESPACE}' });
  const orders = new lib.ReplicatedDatabase(chart, 'orders', {
    engine: lib.DatabaseEngine.postgresql({ version: lib.PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) }, resources: { cpu: '50m' }, pooler: { resources: { cpu: '20m' } },
    backup: { store: require('./test/e2e/helpers/object-store').backupStore('${prefix}') },
  });
  const common = { image: 'ghcr.io/cdk8s-patterns/shop-api:1.0.0', resources: { cpu: '20m' } };
  for (const [name, target] of Object.entries({ direct: orders, pooled: orders.pooled('orders') })) {
    new lib.Worker(chart, name, {
      ...common, command: ['node', '/writer.js'], replicas: 1,
      files: { '/writer.js': lib.FileSource.local('${join(__dirname, '../encryption/writer.js')}') },
    }).connectTo(target, { env: { DATABASE_URL: 'uri', ${appEnv} } });
  }
  if (${hasSeed}) {
    new lib.OneOffJob(chart, 'seed', { ...common, command: ['node', '-e', ${JSON.stringify(SEED)}], retries: 6 })
      .connectTo(orders, { env: { DATABASE_URL: 'uri', PGSSLMODE: 'sslmode' } });
  }
  app.synth();`;

const node = (cwd, ...words) => execFileSync('node', ['-r', 'ts-node/register/transpile-only', ...words], { cwd });
const uidsOf = async (kind, selector) => (await list(kind, selector)).map(({ metadata }) => metadata.uid).sort();
const seedJobs = () => uidsOf('jobs', SEED_JOBS);

/** Returns how many pods the members had during a change, including the first ones. */
async function memberPodsDuring(change) {
  const seen = new Set();
  let isDone = false;
  const changed = change().finally(() => (isDone = true));
  for (changed.catch(() => {}); !isDone; await sleep(1)) {
    for (const uid of await uidsOf('pods', MEMBERS)) seen.add(uid);
  }
  await changed;
  return seen.size;
}

describe.each([
  {
    title: 'with its edition, by deploy',
    edition: 'defaults.set({ edition: lib.Edition.V2027 });',
    install: (tree, folder) => node(tree, 'lib/cli/main.ts', 'deploy', folder),
    update: (folder) => runDocumented([`npx --no-install cdk8s-patterns deploy ${folder}`]),
  },
  {
    title: 'without an edition, by kubectl apply',
    edition: '',
    install: (_, folder) => execFileSync(process.env.KUBECTL ?? 'kubectl', ['apply', '-f', folder]),
    update: (folder) => kubectl(['apply', '-f', folder]),
  },
])('a program of 0.6.0 $title', ({ title, edition, install, update }) => {
  const [folder, prefix] = [mkdtempSync(join(tmpdir(), 'restart-')), newPrefix()];
  const [before, now] = [join(folder, 'before'), join(folder, 'now')];

  beforeAll(async () => {
    await resetNamespaces();
    await installStoreSecret();
    inRelease(BEFORE, (tree) => {
      node(tree, '-e', program(before, prefix, { defaults: edition, appEnv: 'PGSSLMODE: \'sslmode\'' }));
      install(tree, before);
    });
    await kubectl(['wait', '--for=condition=Complete', '--timeout=400s', 'jobs', '-l', SEED_JOBS]);
    await firstBackup();
    await writing();
  }, 900_000);
  afterAll(() => deleteObjects(prefix).finally(() => rmSync(folder, { recursive: true })));

  scenario('restarts each member once under load, and loses no row, locks out no app and repeats no Job', async () => {
    const [had, jobs] = [await persistentObjects(), await seedJobs()];
    // each deploy changes its record
    delete had.secrets['cdk8s-patterns-deploy'];
    // steps 2 to 4 of the changelog: no edition, a job only if there was one, the findings, and no PGSSLMODE in apps
    const defaults = 'defaults.acknowledge(\'unencrypted-backup\', \'its path has backups already\');';
    node(join(__dirname, '../../..'), '-e', program(now, prefix, { defaults, hasSeed: edition !== '' }));

    const pods = await memberPodsDuring(async () => {
      const rolled = () => waitFor('updated members', 600, async () => {
        const { status } = await get('statefulset/orders');
        return status.updatedReplicas === 3 && status.readyReplicas === 3;
      });
      expect(await longestPause(title, () => update(now).then(rolled))).toBeLessThan(UPDATE_GAP.budget);
      await restartWriters();
      await waitFor('encrypted sessions', 150, async () => await plainSessions() === 0);
      await update(now);
      await settled();
      expect(await runBackupJob('operations', 'drill')).toContain('drill succeeded');
      expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
    });

    expect([pods, await sql('select count(*) from seeds'), await seedJobs()]).toEqual([6, '1', jobs]);
    expect(await persistentObjects()).toMatchObject(had);
  });
});
