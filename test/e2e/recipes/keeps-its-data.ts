import { randomUUID } from 'node:crypto';
import { KubeObject, kubectl, list, waitFor } from '../helpers/cluster';
import { cordon, uncordon } from '../helpers/faults';
import { CAN_LOSE_NODE } from '../helpers/lost-node';
import { print, scenario, scenarioIf } from '../helpers/scenario';
import { Browser } from './browser';
import { Deployed, deploy, waitForStatus } from './deploy';
import { outageWithout } from './lost-nodes';
import { expectEncryptedSessions } from './sessions';

const PRIMARIES = 'role=primary';
const DATABASE_PRIMARY = `${PRIMARIES},app.kubernetes.io/instance=database`;
const RECOVERY_SECONDS = 240;
/** The time that kube-proxy and the network plugin get to route to a pod that is ready. */
const ROUTING_SECONDS = 20;

/** An application, and how its user works with it. */
export interface Application extends Deployed {
  readonly host: string;
  /** A path that responds as soon as the application is ready. */
  readonly page: string;
  /** The ids of its other workloads, without the databases. */
  readonly others?: string[];
  /** Creates the first user, and signs in. The session has to outlast the faults. */
  signIn?(browser: Browser): Promise<void>;
  /** Stores a text, and returns the paths whose responses must contain it. */
  store(browser: Browser, text: string): Promise<string[]>;
  /** For the scenario of lost nodes: a request that needs the database, and the seconds after which it must succeed again. */
  readonly load?: { readonly method: string; readonly path: string; readonly seconds: number };
  /** Whether a volume ties it to its node. */
  readonly hasVolume?: boolean;
}

interface Stored {
  readonly text: string;
  readonly paths: string[];
}

const names = (pods: KubeObject[]): string[] => pods.map(({ metadata }) => metadata.name);
const primary = async (): Promise<KubeObject> => (await list('pods', DATABASE_PRIMARY))[0];

/** Deletes pods without time for a shutdown, and returns the pods that the selector then has in their place. */
async function lose(selector: string): Promise<KubeObject[]> {
  const lost = await list('pods', selector);
  expect(lost).not.toEqual([]);
  await kubectl(['delete', 'pods', ...names(lost), '--grace-period=1', '--wait=false']);
  return waitFor(`other pods with ${selector}`, RECOVERY_SECONDS, async () => {
    const pods = await list('pods', selector);
    const isNew = (pod: KubeObject): boolean => pod.spec.nodeName && lost.every(({ metadata }) => metadata.uid !== pod.metadata.uid);
    return pods.length === lost.length && pods.every(isNew) && pods;
  });
}

/** The scenario of every recipe. */
export function keepsItsData(application: Application): void {
  const { name, host, page, others = [], load, hasVolume } = application;
  const ownPods = `app.kubernetes.io/instance in (${[name, ...others]})`;
  const browser = new Browser(name, host);

  async function serving(): Promise<void> {
    await waitForStatus(application);
    await waitFor(`a response to ${page}`, ROUTING_SECONDS, () => browser.get(page).then(() => true));
  }

  async function store(): Promise<Stored> {
    const text = randomUUID();
    return { text, paths: await application.store(browser, text) };
  }

  async function find({ text, paths }: Stored): Promise<void> {
    for (const path of paths) expect(await browser.get(path)).toContain(text);
  }

  scenario('keeps what was stored through it when it loses the primaries of its databases, and then its own pods', async () => {
    await deploy(application);
    await serving();
    await application.signIn?.(browser);
    const before = await store();
    await find(before);
    await expectEncryptedSessions(await primary(), () => find(before));
    print(0, `${name} has stored ${before.paths.join(' and ')}, with the primaries ${names(await list('pods', PRIMARIES))}`);

    const primaries = await lose(PRIMARIES);
    const between = await waitFor('a write after the failover', RECOVERY_SECONDS, store);
    print(0, `${name} writes again, with the primaries ${names(primaries)}`);

    // the new pods avoid the primary's node, so that the next scenario can lose one without the other
    const { spec: { nodeName } } = await primary();
    try {
      if (load && !hasVolume && CAN_LOSE_NODE[0]) await cordon(nodeName);
      await lose(ownPods);
    } finally {
      await uncordon(nodeName);
    }
    await serving();

    await find(before);
    await find(between);
    await find(await store());
  });

  if (load === undefined) return;
  scenarioIf(...CAN_LOSE_NODE, 'serves again under load when it loses the node of its primary, and then its own', async () => {
    const [{ spec: { nodeName: own } }] = await list('pods', `app.kubernetes.io/instance=${name}`);
    if ((await primary()).spec.nodeName === own) {
      await kubectl(['delete', 'pods', '-l', DATABASE_PRIMARY], { seconds: RECOVERY_SECONDS });
      await serving();
    }
    const [before, lost, request] = [await store(), await primary(), browser.request(load.method, load.path)];

    const { seconds, summary } = await outageWithout(lost.spec.nodeName, [lost], request);
    print(0, `${name}, without the primary's node: ${summary}`);
    await serving();
    if (!hasVolume) {
      const also = (await primary()).spec.nodeName === own ? ', which has the new primary' : '';
      print(0, `${name}, without its own node${also}: ${(await outageWithout(own, [], request)).summary}`);
      await serving();
    }

    await find(before);
    await find(await store());
    expect(seconds).toBeLessThanOrEqual(load.seconds);
  });
}
