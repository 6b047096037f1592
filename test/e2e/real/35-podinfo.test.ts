// @engines postgresql-18
// @needs web apps/real/podinfo/podinfo.image main readme postgresql-17
// @set-up real/set-up.ts
import { Podinfo } from '../../../apps/real/podinfo/podinfo';
import { Peer } from '../../../lib';
import { NAMESPACE, OUTSIDE, apply, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { Endpoints, allOpen, expectBlocked, reach, serviceIp } from '../helpers/reachability';
import { LOAD_LABELS, CLIENT, IDLE, startPod, stopPod } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { request } from '../helpers/shop';
import { addressOf, manifests, priorityClass, up } from './application';
import { Traffic, trafficSummary } from '../app/traffic';
import { changeUnderTraffic, expectNoFailedRequests } from '../app/change-under-traffic';

const UNRELATED = 'e2e-unrelated';
const OTHER_NAMESPACE = 'e2e-other-namespace';
const UP_SECONDS = 300;
const URL = 'http://frontend';

const applyPodinfo = (version: string): Promise<string> => apply(manifests((app) => {
  const podinfo = new Podinfo(app, 'podinfo', { proxied: true, namespace: NAMESPACE, version });
  podinfo.frontend.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);
}, { frontend: 2, backend: 2 }));

describe('podinfo with a proxy sidecar, a backend and a cache', () => {
  beforeAll(async () => {
    await priorityClass('web');
    await applyPodinfo('6.9.2');
    print(35, `up after ${(await up(UP_SECONDS, 'frontend', 'backend')).toFixed(0)} s`);
    await waitFor('the cache', UP_SECONDS, async () =>
      (await list('pods', 'app.kubernetes.io/instance=cache,role=primary')).some(isReady));
    await startPod(UNRELATED, IDLE);
    await startPod(OTHER_NAMESPACE, IDLE, { namespace: OUTSIDE, labels: LOAD_LABELS });
  });

  afterAll(async () => {
    await stopPod(UNRELATED);
    await stopPod(OTHER_NAMESPACE, OUTSIDE);
    await kubectl(['delete', 'deployments,statefulsets,networkpolicies,services,pods', '-l', 'app.kubernetes.io/managed-by=cdk8s', '--wait=false']);
    await kubectl(['delete', 'priorityclass', 'web']);
  });

  scenario('uses its cache and its backend', async () => {
    expect((await request('POST', `${URL}/cache/greeting`, { text: 'hello' })).status).toBe(202);
    expect((await request('GET', `${URL}/cache/greeting`)).body).toEqual({ text: 'hello' });
    const { status, body } = await request('POST', `${URL}/echo`, { text: 'hello' });
    expect([status, JSON.stringify(body)]).toEqual([200, expect.stringContaining('hello')]);
    print(35, 'a value is written to the cache and read back; the backend responds');
  });

  scenario('accepts its clients through the proxy, and blocks unrelated pods on all ports', async () => {
    const [frontend, backend, cache] = await Promise.all(['frontend', 'backend', 'cache'].map(addressOf));
    const open: Endpoints = { 'frontend:80': `${await serviceIp('frontend')}:80`, 'the proxy:8080': `${frontend}:8080` };
    const closed: Endpoints = {
      'beside the proxy:9898': `${frontend}:9898`, 'the frontend\'s metrics:9797': `${frontend}:9797`, 'the frontend\'s grpc:9999': `${frontend}:9999`,
      'backend:9898': `${backend}:9898`, 'backend:9999': `${backend}:9999`, 'backend:9797': `${backend}:9797`, 'cache:6379': `${cache}:6379`,
    };
    expect(await reach(CLIENT, open)).toEqual(allOpen(open));
    expectBlocked(await reach(CLIENT, closed));
    expectBlocked(await reach(UNRELATED, { ...open, ...closed }));
    expectBlocked(await reach(OTHER_NAMESPACE, { ...open, ...closed }, OUTSIDE));
    print(35, `clients: ${Object.keys(open).length} endpoints reachable, ${Object.keys(closed).length} blocked; unrelated pods: ${Object.keys({ ...open, ...closed }).length} tried, 0 reachable`);
  });

  scenario('no request fails during a rollout behind the proxy', async () => {
    const traffic = await Traffic.start('e2e-http-podinfo', `${URL}/version`, 50, { readOnly: true });
    try {
      const { outcome, windows } = await changeUnderTraffic([traffic], 'a rollout', async () => {
        await applyPodinfo('6.9.3');
        return `${(await up(UP_SECONDS, 'frontend', 'backend')).toFixed(0)} s`;
      });
      print(35, `all pods updated after ${outcome}; ${trafficSummary(windows[0])}`);
      expectNoFailedRequests(windows);
    } finally {
      await traffic.stop();
    }
  });
});
