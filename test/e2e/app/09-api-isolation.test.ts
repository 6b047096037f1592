// @engines postgresql-18
// @needs readme postgresql-17
// @level smoke
import { NAMESPACE, OUTSIDE, get, isReady, list } from '../helpers/cluster';
import { LISTENER, Endpoints, allOpen, expectBlocked, reach, serviceIp } from '../helpers/reachability';
import { settled } from '../helpers/engine';
import { LOAD_LABELS, startPod, stopPod } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { API, databasePods } from '../helpers/shop';

const UNRELATED = 'e2e-unrelated';
const OTHER_NAMESPACE = 'e2e-other-namespace';

describe('network policy of a web app', () => {
  let members: string[];

  beforeAll(async () => {
    await settled();
    await startPod(UNRELATED, LISTENER);
    await startPod(OTHER_NAMESPACE, LISTENER, { namespace: OUTSIDE, labels: LOAD_LABELS });
    members = (await databasePods()).map((pod) => pod.status.podIP);
  });

  afterAll(async () => {
    await stopPod(UNRELATED);
    await stopPod(OTHER_NAMESPACE, OUTSIDE);
  });

  scenario('allows connections to its database and to DNS, and to nothing else', async () => {
    const [one, other] = (await list('pods', API)).filter(isReady);
    const ip = async (name: string, namespace: string): Promise<string> => (await get(`pod/${name}`, '-n', namespace)).status.podIP;
    const kubernetes = (await get('endpointslice/kubernetes', '-n', 'default')) as any;
    const unrelated = `${await ip(UNRELATED, NAMESPACE)}:8080`;
    const otherNamespace = `${await ip(OTHER_NAMESPACE, OUTSIDE)}:8080`;
    const forbidden: Endpoints = {
      'the API server': `${await serviceIp('kubernetes', '-n', 'default')}:443`,
      "the API server's own address": `${kubernetes.endpoints[0].addresses[0]}:${kubernetes.ports[0].port}`,
      'frontend:80': `${await serviceIp('frontend')}:80`,
      'another API pod': `${other.status.podIP}:8080`,
      'an unrelated pod': unrelated,
      'a pod in another namespace': otherNamespace,
      ...Object.fromEntries(members.map((address, i) => [`member ${i}:8008`, `${address}:8008`])),
    };
    // by name, which tests DNS as well
    const allowed: Endpoints = { 'orders-primary': 'orders-primary:5432' };
    // both pods accept connections from others, so only the API's own policy can block it
    expect(await reach(OTHER_NAMESPACE, { unrelated }, OUTSIDE)).toEqual({ unrelated: 'open' });
    expect(await reach(UNRELATED, { otherNamespace })).toEqual({ otherNamespace: 'open' });

    expect(await reach(one.metadata.name, allowed)).toEqual(allOpen(allowed));
    expectBlocked(await reach(one.metadata.name, forbidden));
    print(9, `the API: ${Object.keys(allowed).join(', ')} reachable by name, ${Object.keys(forbidden).length} other endpoints tried, 0 reachable`);
  });
});
