// @engines postgresql-18
// @needs readme postgresql-17
import { Worker } from '../../../lib';
import { kubectl, sleep, waitFor } from '../helpers/cluster';
import { PodSignaller } from '../helpers/pod-signaller';
import { print, scenario } from '../helpers/scenario';
import { applyShop, query } from '../helpers/shop';
import { applyWith, program, removeExtra, running } from './additional-workloads';

const HOST = 'orders-primary';
const JOBS = 24;
const WORKERS = 2;
const RESTARTS = 2;
/** Each job takes four seconds, and there are two workers. */
const DONE_SECONDS = 180;

const count = async (where: string): Promise<number> => Number((await query<{ n: string }>(HOST, `select count(*) as n from e2e_jobs where ${where}`))[0].n);

/** Creates all jobs again. No worker may be processing one, because the new ones have the same ids. */
async function fill(): Promise<void> {
  await query(HOST, 'delete from e2e_jobs');
  await query(HOST, `insert into e2e_jobs select generate_series(1, ${JOBS})`);
}

const begun = (jobs: number): Promise<boolean> => waitFor(`${jobs} jobs that were begun`, DONE_SECONDS, async () => await count('begun > 0') >= jobs);

describe('Worker with a job table', () => {
  beforeAll(async () => {
    await query(HOST, 'create table e2e_jobs (id int primary key, begun int not null default 0, done int not null default 0, by text)');
    await applyWith((shop) => {
      const worker = new Worker(shop, 'packer', { ...program('worker.js'), replicas: WORKERS });
      worker.connectTo(shop.orders.database('orders'));
    });
    await running('packer', WORKERS);
  });

  afterAll(async () => {
    await removeExtra('packer');
    await applyShop();
    await query(HOST, 'drop table e2e_jobs');
  });

  scenario('finishes its current job when its pod is replaced', async () => {
    await fill();
    for (let i = 1; i <= RESTARTS; i++) {
      await begun(i * JOBS / (RESTARTS + 2));
      await kubectl(['rollout', 'restart', 'deployment/packer']);
      await running('packer', WORKERS);
    }
    await waitFor('all jobs', DONE_SECONDS, async () => await count('begun > 0') === JOBS && await count('begun > done') === 0);
    const [once, workers] = [await count('begun = 1 and done = 1'), await query(HOST, 'select distinct by from e2e_jobs')];
    print(29, `${JOBS} jobs, all workers replaced ${RESTARTS} times: ${once} done once, by ${workers.length} pods`);
    expect(once).toBe(JOBS);
    expect(workers.length).toBeGreaterThan(WORKERS);
  });

  scenario('loses its current job when it is killed, which proves that the test detects lost jobs', async () => {
    const pods = await running('packer', WORKERS);
    // a force deletion leaves two seconds after SIGTERM, in which a job may finish
    const signaller = await PodSignaller.prepare(pods);
    await fill();
    await begun(2);
    await signaller.send(pods).finally(() => signaller.remove());
    await waitFor('the rest', DONE_SECONDS, async () => await count('begun > 0') === JOBS && await count('done > 0') >= JOBS - WORKERS);
    await sleep(5);
    const lost = await count('begun > done');
    print(29, `workers killed: ${lost} jobs lost`);
    expect(lost).toBeGreaterThan(0);
  });
});
