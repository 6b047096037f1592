// @engines postgresql-18
// @needs readme postgresql-17
// @level smoke
import { get, kubectl, list, tryKubectl, waitFor } from '../helpers/cluster';
import { restore, rollout } from '../helpers/engine';
import { print, scenario } from '../helpers/scenario';
import { API, applyShop, request } from '../helpers/shop';
import { Traffic, trafficSummary } from './traffic';
import { changeUnderTraffic, expectNoFailedRequests } from './change-under-traffic';

/** The image of the shop's API with another tag. */
const NEXT_IMAGE = process.env.E2E_NEXT_API_IMAGE ?? 'ghcr.io/cdk8s-patterns/shop-api:1.0.1';
const BROKEN_IMAGE = 'ghcr.io/cdk8s-patterns/shop-api:0.0.0-does-not-exist';
/** How long the Deployment may take to report `ProgressDeadlineExceeded`. */
const DEADLINE_MARGIN_SECONDS = 30;

const image = async (): Promise<string> => (await get('deployment/api')).spec.template.spec.containers[0].image;

describe('rolling update of a web app under 200 requests per second', () => {
  let traffic: Traffic[];

  beforeAll(async () => {
    // 90 % go to the API's Service, 10 % through the frontend like a browser's requests
    traffic = await Promise.all([
      Traffic.start('e2e-http-api', 'http://api/orders', 180),
      Traffic.start('e2e-http-frontend', 'http://frontend/api/orders', 20),
    ]);
  });

  afterAll(async () => {
    await Promise.all(traffic.map((t) => t.stop()));
    await restore();
  });

  /** Runs `change` under load, and expects that no request fails. */
  async function withoutFailedRequests(label: string, change: () => Promise<string>): Promise<void> {
    const { outcome, windows } = await changeUnderTraffic(traffic, label, change);
    print(2, `${label}: ${outcome}; to the API ${trafficSummary(windows[0])}; through the frontend ${trafficSummary(windows[1])}`);
    expectNoFailedRequests(windows);
  }

  scenario('no request fails during the rollout', () => withoutFailedRequests('rolling update', async () => {
    const before = Date.now();
    await applyShop({ apiImage: NEXT_IMAGE });
    await rollout('api');
    const images = (await list('pods', API)).filter((pod) => !pod.metadata.deletionTimestamp).map((pod) => pod.spec.containers[0].image);
    expect(new Set(images)).toEqual(new Set([NEXT_IMAGE]));
    return `${images.length} pods in ${((Date.now() - before) / 1000).toFixed(0)} s`;
  }));

  scenario('a broken image stops the rollout at its deadline, no request fails, and the rollout can be undone', () => withoutFailedRequests('broken image', async () => {
    const before = Date.now();
    const good = await image();
    await applyShop({ apiImage: BROKEN_IMAGE });
    const deadline = (await get('deployment/api')).spec.progressDeadlineSeconds;
    const stopped = await waitFor('the Deployment to exceed its progress deadline', deadline + DEADLINE_MARGIN_SECONDS, async () => {
      const { status } = await get('deployment/api');
      return status.conditions.some((c: { reason: string }) => c.reason === 'ProgressDeadlineExceeded') && (Date.now() - before) / 1000;
    });
    const { status, spec } = await get('deployment/api');
    expect(status.availableReplicas).toBeGreaterThanOrEqual(spec.replicas);
    expect((await request('GET', 'http://api/version')).status).toBe(200);

    await kubectl(['rollout', 'undo', 'deployment/api']);
    await rollout('api');
    expect(await image()).toBe(good);
    expect((await tryKubectl(['rollout', 'status', 'deployment/api', '--watch=false'])).stdout).toContain('successfully rolled out');
    return `stopped after ${stopped.toFixed(0)} s (deadline ${deadline} s), ${status.availableReplicas} pods available all the time, undone`;
  }));
});
