import { randomUUID } from 'node:crypto';
import { KubeObject, kubectl, list, waitFor } from '../helpers/cluster';
import { print, scenario } from '../helpers/scenario';
import { Browser } from './browser';
import { Deployed, deploy, waitForStatus } from './deploy';

const PRIMARIES = 'role=primary';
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
}

interface Stored {
  readonly text: string;
  readonly paths: string[];
}

const names = (pods: KubeObject[]): string[] => pods.map(({ metadata }) => metadata.name);

/** Deletes pods without time for a shutdown, and returns the pods that the selector then has in their place. */
async function lose(selector: string): Promise<KubeObject[]> {
  const lost = await list('pods', selector);
  expect(lost).not.toEqual([]);
  await kubectl(['delete', 'pods', ...names(lost), '--grace-period=1', '--wait=false']);
  return waitFor(`other pods with ${selector}`, RECOVERY_SECONDS, async () => {
    const pods = await list('pods', selector);
    const isNew = (pod: KubeObject): boolean => lost.every(({ metadata }) => metadata.uid !== pod.metadata.uid);
    return pods.length === lost.length && pods.every(isNew) && pods;
  });
}

/** The scenario of every recipe. */
export function keepsItsData(application: Application): void {
  const { name, host, page, others = [] } = application;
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
    print(0, `${name} has stored ${before.paths.join(' and ')}, with the primaries ${names(await list('pods', PRIMARIES))}`);

    const primaries = await lose(PRIMARIES);
    const between = await waitFor('a write after the failover', RECOVERY_SECONDS, store);
    print(0, `${name} writes again, with the primaries ${names(primaries)}`);

    await lose(`app.kubernetes.io/instance in (${[name, ...others]})`);
    await serving();

    await find(before);
    await find(between);
    await find(await store());
  });
}
