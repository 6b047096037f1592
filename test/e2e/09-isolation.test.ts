// @engines all
// @level smoke
import { OUTSIDE } from './helpers/cluster';
import { LISTENER, Endpoints, allOpen, expectBlocked, reach } from './helpers/reachability';
import { engine, memberHost, memberName, settled } from './helpers/engine';
import { LOAD_LABELS, CLIENT, startPod, stopPod } from './helpers/load';
import { print, scenario } from './helpers/scenario';

const UNRELATED = 'e2e-unrelated';
const OTHER_NAMESPACE = 'e2e-other-namespace';

describe('network policies of the members', () => {
  let endpoints: { open: Endpoints; closed: Endpoints };

  beforeAll(async () => {
    await settled();
    await startPod(UNRELATED, LISTENER);
    await startPod(OTHER_NAMESPACE, LISTENER, { namespace: OUTSIDE, labels: LOAD_LABELS });
    endpoints = await engine.endpoints();
  });

  afterAll(async () => {
    await stopPod(UNRELATED);
    await stopPod(OTHER_NAMESPACE, OUTSIDE);
  });

  scenario('block an unrelated pod, and a pod of another namespace with the labels of a client', async () => {
    const { open, closed } = endpoints;
    const all = { ...open, ...closed };
    // clients that the policies allow can connect
    expect(await reach(CLIENT, open)).toEqual(allOpen(open));

    expectBlocked(await reach(UNRELATED, all));
    expectBlocked(await reach(OTHER_NAMESPACE, all, OUTSIDE));
    expectBlocked(await reach(CLIENT, closed));
    print(9, `an unrelated pod, and one in another namespace with a client's labels: ${Object.keys(all).length} endpoints tried, 0 reachable`);
  });

  scenario('allow connections between members', async () => {
    await engine.reachMember(memberName(1), memberHost(0));
  });
});
