// @engines postgresql-18
// @needs readme postgresql-17
// @mutates 09-isolation app/09-api-isolation
import { isReady, kubectl, list, waitFor } from '../../helpers/cluster';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { LISTENER, Endpoints, expectBlocked, reach, serviceIp } from '../../helpers/reachability';
import { startPod, stopPod } from '../../helpers/load';
import { scenario } from '../../helpers/scenario';
import { API, applyShop, shopEndpoints } from '../../helpers/shop';

const UNRELATED = 'e2e-unrelated';
/** How long the network plugin may take to apply a changed policy. */
const FOLLOWED_SECONDS = 30;

/** A pod, and the endpoints that a policy blocks for it. */
type GuardedEndpoints = () => Promise<{ who: string; endpoints: Endpoints }>;

const database: GuardedEndpoints = async () => {
  const endpoints = await shopEndpoints();
  return { who: UNRELATED, endpoints: Object.fromEntries(Object.entries(endpoints).filter(([name]) => /5432/.test(name))) };
};

const theApi: GuardedEndpoints = async () => {
  const endpoints = await shopEndpoints();
  return { who: UNRELATED, endpoints: Object.fromEntries(Object.entries(endpoints).filter(([name]) => /API|api/.test(name))) };
};

const fromTheApi: GuardedEndpoints = async () => {
  const [pod] = (await list('pods', API)).filter(isReady);
  return { who: pod.metadata.name, endpoints: { 'the API server': `${await serviceIp('kubernetes', '-n', 'default')}:443` } };
};

describe('mutation of scenario 9: network policies', () => {
  beforeAll(() => startPod(UNRELATED, LISTENER));

  afterAll(async () => {
    await stopPod(UNRELATED);
    await applyShop();
  });

  const rows: [string, string, GuardedEndpoints][] = [
    ['ingress to the database', 'orders', database], ['ingress to the API', 'api', theApi], ['egress from the API', 'api', fromTheApi],
  ];
  for (const [name, policy, guarded] of rows) {
    scenario(`detects a missing policy for ${name}`, async () => {
      const { who, endpoints } = await guarded();
      const check = async (): Promise<void> => expectBlocked(await reach(who, endpoints));
      await expectPasses(name, check);
      await kubectl(['delete', `networkpolicy/${policy}`]);
      // the network plugin applies the deletion with a delay
      await waitFor('the endpoints to become reachable', FOLLOWED_SECONDS, async () => Object.values(await reach(who, endpoints)).includes('open')).catch(() => {});
      await expectDetected(name, check);
      await applyShop();
      await waitFor('the endpoints to be blocked', FOLLOWED_SECONDS, async () => !Object.values(await reach(who, endpoints)).includes('open'));
    });
  }
});
