// @engines valkey-9.1
// @needs test/e2e/valkey/celery.image
import { KubeObject, kubectl, sleep, waitFor } from '../helpers/cluster';
import { engine, replaced, rolled, settled } from '../helpers/engine';
import { deleteByForce, deleteGracefully, faults } from '../helpers/faults';
import { print, scenario } from '../helpers/scenario';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { JobClients } from './job-clients';

/** Longer than the clients' timeouts, so that they have to recover while the primary is frozen. */
const FROZEN_BUDGET = 45;
const RECOVERED_SECONDS = 60;
/** BullMQ retries a job whose worker has lost its connection after two checks for stalled jobs. */
const STALLED_SECONDS = 70;
/** A primary that fails may lose this many of the last jobs: one second of the producer. */
const UNREPLICATED = 10;

const nameOf = (pod: KubeObject): string => pod.metadata.name;

describe('BullMQ and Celery with the client settings of the docs', () => {
  const clients = [JobClients.bullmq(), JobClients.celery()];
  const working = (seconds = RECOVERED_SECONDS) => Promise.all(clients.map((one) => one.waitForJobs(seconds)));

  beforeAll(async () => {
    await settled();
    await Promise.all(clients.map((one) => one.start()));
    await working(SETTLED_SECONDS);
  });
  afterAll(() => Promise.all(clients.map((one) => one.stop())));

  async function survive(name: string, mayLose: number, fault: (primary: KubeObject) => Promise<unknown>) {
    const { primary } = await settled();
    await working();
    const since = Date.now();
    await fault(primary);
    await settled();
    await working();
    const until = Date.now();
    const results = () => Promise.all(clients.map((one) => one.result(since, until)));
    await waitFor('all jobs', STALLED_SECONDS, async () => (await results()).every(({ missing }) => missing <= mayLose))
      .catch(() => {});
    const found = await results();
    found.forEach(({ producerSeconds, workerSeconds, accepted, missing, errors }, i) =>
      print(50, `${clients[i].name}, ${name}: the producer paused for ${producerSeconds.toFixed(1)} s, the worker for `
        + `${workerSeconds.toFixed(1)} s; ${missing} of ${accepted} jobs not done; `
        + `errors: ${errors.join(' | ') || 'none'}`));
    expect(Math.max(...found.map(({ missing }) => missing))).toBeLessThanOrEqual(mayLose);
  }

  scenario('complete every job through a switchover', () => survive('switchover', 0, async (primary) => {
    await deleteGracefully(nameOf(primary));
    await replaced(primary);
  }));

  scenario('complete every job through a rolling update', () => survive('rolling update', 0, async () => {
    await kubectl(['rollout', 'restart', `statefulset/${engine.cluster}`]);
    await rolled();
  }));

  scenario('continue after a forced failover', () => survive('forced failover', UNREPLICATED, async (primary) => {
    await engine.killServer(primary);
    await deleteByForce(nameOf(primary));
    await replaced(primary);
  }));

  scenario('continue while the primary is frozen', () => survive('frozen primary', UNREPLICATED, async (primary) => {
    await faults.signal(nameOf(primary), 'valkey', 'STOP', ['valkey-server']);
    try {
      await sleep(1);
      await working(FROZEN_BUDGET);
    } finally {
      await faults.signal(nameOf(primary), 'valkey', 'CONT', ['valkey-server']);
    }
  }));
});
