// @engines postgresql-18
// @needs readme postgresql-17
import { Migration } from '../../../lib';
import { statusesOf } from '../../../lib/cli/progress/diagnosis';
import { KubeObject, get, isReady, kubectl, list, sleep, tryKubectl, waitFor } from '../helpers/cluster';
import { restore, rollout } from '../helpers/engine';
import { print, scenario } from '../helpers/scenario';
import { API } from '../helpers/shop';
import { TOOLS_IMAGE, applyWith, program, removeExtra } from './additional-workloads';
import { Traffic, trafficSummary } from './traffic';
import { changeUnderTraffic, expectNoFailedRequests } from './change-under-traffic';

const NEXT_IMAGE = 'ghcr.io/cdk8s-patterns/shop-api:1.0.1';
const IMAGE = 'ghcr.io/cdk8s-patterns/shop-api:1.0.0';
const TAKES_SECONDS = 20;
const MIGRATED_SECONDS = 90;
/** How long the failed migration is observed. */
const BROKEN_SECONDS = 20;
/** How long the kubelet may take to start a waiting container after the ConfigMap key exists. */
const DETECTED_SECONDS = 40;

const pods = async (): Promise<KubeObject[]> => (await list('pods', API)).filter(({ metadata }) => !metadata.deletionTimestamp);
const imageOf = (pod: KubeObject): string => pod.spec.containers[0].image;
/** The kubelet's message for the first container that waits for the migration, which is the proxy if the pod has one. */
const waits = (pod): string | undefined =>
  statusesOf(pod).find(({ state }) => state.waiting?.reason === 'CreateContainerConfigError')?.state.waiting.message;
const since = (from: number): string => `${((Date.now() - from) / 1000).toFixed(0)} s`;

/** Applies the shop with a version of the API and a migration before it. */
const applyMigrating = (apiImage: string, statements: string): Promise<string> => applyWith((shop) => {
  const migration = new Migration(shop, 'migrate', { ...program('sql.js', statements), before: [shop.api], toolsImage: TOOLS_IMAGE, retries: 0 });
  migration.connectTo(shop.orders.database('orders'));
}, apiImage);

/** Waits for the end of the Job that the pods of the current version wait for. */
const ended = (how: 'Complete' | 'Failed'): Promise<KubeObject> => waitFor(`a migration that is ${how}`, MIGRATED_SECONDS, async () => {
  const { spec } = await get('deployment/api');
  const gate = spec.template.spec.containers[0].env.find(({ name }: any) => name === 'AFTER_MIGRATE');
  const job = await get(`job/${gate.valueFrom.configMapKeyRef.key}`);
  return job.status.conditions?.some(({ type, status }: any) => type === how && status === 'True') && job;
});

describe('database migration before a rollout, under 200 requests per second', () => {
  let traffic: Traffic;

  beforeAll(async () => {
    traffic = await Traffic.start('e2e-http-api', 'http://api/orders', 200);
  });

  afterAll(async () => {
    await traffic.stop();
    await restore();
    await removeExtra('migrate');
    await tryKubectl(['delete', 'configmap', 'migrate-done', '--ignore-not-found']);
  });

  async function withoutFailedRequests(label: string, change: () => Promise<string>): Promise<void> {
    const { outcome, windows } = await changeUnderTraffic([traffic], label, change);
    print(28, `${label}: ${outcome}; ${trafficSummary(windows[0])}`);
    expectNoFailedRequests(windows);
  }

  scenario('no pod of the new version starts before the migration is complete', () => withoutFailedRequests('a migration that takes a while', async () => {
    const applied = Date.now();
    await applyMigrating(NEXT_IMAGE, `select pg_sleep(${TAKES_SECONDS}); alter table orders add column if not exists note text`);
    await waitFor('a pod that waits', MIGRATED_SECONDS, async () => (await pods()).some(waits));
    while ((Date.now() - applied) / 1000 < TAKES_SECONDS) {
      expect((await pods()).filter((pod) => isReady(pod)).map(imageOf)).toEqual([IMAGE, IMAGE, IMAGE]);
      await sleep(1);
    }
    await ended('Complete');
    const done = Date.now();
    await waitFor('the first pod of the new version', DETECTED_SECONDS, async () => (await pods()).some((pod) => isReady(pod) && imageOf(pod) === NEXT_IMAGE));
    const first = since(done);
    await rollout('api');
    expect((await pods()).map(imageOf)).toEqual([NEXT_IMAGE, NEXT_IMAGE, NEXT_IMAGE]);
    return `complete after ${((done - applied) / 1000).toFixed(0)} s, the first new pod ready ${first} later, all ${since(done)} later`;
  }));

  scenario('the old version continues to serve after a failed migration, also when its pods are replaced', () => withoutFailedRequests('a migration that fails', async () => {
    await applyMigrating(IMAGE, 'select 1 / 0');
    const job = await ended('Failed');
    expect(await kubectl(['logs', `job/${job.metadata.name}`])).toContain('division by zero');
    const [victim] = (await pods()).filter((pod) => isReady(pod));
    await kubectl(['delete', 'pod', victim.metadata.name, '--wait=false']);
    await sleep(BROKEN_SECONDS);
    await waitFor('three pods of the old version', DETECTED_SECONDS, async () => {
      const ready = (await pods()).filter((pod) => isReady(pod));
      return ready.length === 3 && ready.every((pod) => imageOf(pod) === NEXT_IMAGE && pod.metadata.uid !== victim.metadata.uid);
    });
    const waiting = (await pods()).filter(waits);
    expect(waiting.map(imageOf)).toEqual([IMAGE]);
    return `three pods of the old version, one of them replaced, one of the new version waits: ${waits(waiting[0])}`;
  }));

  scenario('the rollout can be undone after a failed migration', () => withoutFailedRequests('rollout undo', async () => {
    const undone = Date.now();
    await kubectl(['rollout', 'undo', 'deployment/api']);
    await rollout('api');
    expect((await pods()).filter((pod) => isReady(pod)).map(imageOf)).toEqual([NEXT_IMAGE, NEXT_IMAGE, NEXT_IMAGE]);
    return `undone after ${since(undone)}`;
  }));
});
