// @engines postgresql-18
// @needs readme postgresql-17
import { FILE, FRONT, LEDGER, handwritten, fromLibrary, isAdopted } from './adoption';
import { ROLLOUT_SECONDS } from '../helpers/time-budgets';
import { changedObjects } from '../helpers/apply-output';
import { KubeObject, apply, exec, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { print, scenario } from '../helpers/scenario';
import { Traffic, trafficSummary } from './traffic';
import { changeUnderTraffic, expectNoFailedRequests } from './change-under-traffic';

const OBJECTS = [
  'deployment/front', 'service/front-svc', 'statefulset/ledger', 'service/ledger-nodes', 'service/ledger',
  'persistentvolumeclaim/store-ledger-0', 'persistentvolumeclaim/store-ledger-1',
];
const MEMBERS = ['ledger-0', 'ledger-1'];
const text = (objects: object[]): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });

const selectorOf = (labels: object): string => Object.entries(labels).map(([label, value]) => `${label}=${value}`).join(',');
const podsOf = (labels: object): Promise<KubeObject[]> => list('pods', selectorOf(labels));
const identities = (): Promise<string[]> => Promise.all(OBJECTS.map(async (name) => (await get(name)).metadata.uid));
const linesOf = (member: string): Promise<string> => exec(member, ['cat', FILE]);

/** Waits until both workloads have two ready pods, all created by the library or none. */
const ready = (adopted: boolean): Promise<unknown> => waitFor(adopted ? 'pods of the library' : 'handwritten pods', 2 * ROLLOUT_SECONDS, async () => {
  const all = await Promise.all([podsOf(FRONT), podsOf(LEDGER)]);
  return all.every((pods) => pods.length === 2 && pods.every((pod) => isReady(pod) && isAdopted(pod) === adopted));
});

describe('adoption of a handwritten Deployment and StatefulSet, under 200 requests per second', () => {
  let traffic: Traffic[] = [];

  beforeAll(async () => {
    await apply(text(handwritten()));
    await ready(false);
    traffic = await Promise.all([
      Traffic.start('e2e-http-front', 'http://front-svc:8000/orders', 150),
      Traffic.start('e2e-http-ledger', 'http://ledger/orders', 50),
    ]);
  });

  afterAll(async () => {
    await Promise.all(traffic.map((one) => one.stop()));
    await kubectl(['delete', '-f', '-', '--wait', '--ignore-not-found'], { input: fromLibrary() });
    await kubectl(['delete', 'persistentvolumeclaims', '-l', selectorOf(LEDGER)]);
  });

  scenario('needs one apply, loses no request and no data, and recreates no object', async () => {
    const [before, lines] = [await identities(), await Promise.all(MEMBERS.map(linesOf))];
    const { outcome, windows } = await changeUnderTraffic(traffic, 'adoption', async () => {
      const started = Date.now();
      await apply(fromLibrary());
      await ready(true);
      return `${((Date.now() - started) / 1000).toFixed(0)} s`;
    });
    const after = await Promise.all(MEMBERS.map(linesOf));
    print(34, `adopted in ${outcome}; to the Deployment ${trafficSummary(windows[0])}; to the StatefulSet ${trafficSummary(windows[1])}; `
    + `${lines.join('').split('\n').length - 1} lines before, ${after.join('').split('\n').length - 1} after`);
    expectNoFailedRequests(windows);
    expect(await identities()).toEqual(before);
    after.forEach((now, i) => expect(now.startsWith(lines[i])).toBe(true));
  });

  scenario('is complete: another apply changes nothing', async () => {
    const before = await podsOf(FRONT);
    const lines = (await apply(fromLibrary())).trim().split('\n');
    expect(changedObjects(lines)).toEqual([]);
    expect((await podsOf(FRONT)).map(({ metadata }) => metadata.uid)).toEqual(before.map(({ metadata }) => metadata.uid));
    print(34, `applied again: ${lines.length} objects, nothing changed`);
  });
});
