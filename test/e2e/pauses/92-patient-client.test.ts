// @engines main
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { Peer } from '../../../lib';
import { KubeObject, get, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { engine, replaced } from '../helpers/engine';
import { deleteByForce, deleteGracefully } from '../helpers/faults';
import { DEFAULT_TIMEOUTS, Gap, Ledger, rowSummary } from '../helpers/ledger';
import { RESULTS_FOR_MEDIAN, expectShortPause, losePrimary } from '../helpers/lost-primary';
import { logPause } from '../helpers/pause-log';
import { print, scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { SETTLED_SECONDS, TimeBudget } from '../helpers/time-budgets';

const { service, port } = engine.clients;
/** With one connection, an attempt that hangs stops all writes. */
const CLIENT = { WORKERS: '1', BACKOFF_MS: '20', ...DEFAULT_TIMEOUTS };
const PER_SECOND = 25;
/** Also in .ci/suite, because the manual publishes medians. */
const REPEATS = Number(process.env.E2E_REPEATS ?? RESULTS_FOR_MEDIAN);
/** On the node's network, each engine needs its own. */
const CONTROL_PORT = String(20_000 + port);

const deletion = (how: (pod: string) => Promise<unknown>) => async (primary: KubeObject): Promise<void> => {
  await how(primary.metadata.name);
  await replaced(primary);
};

/** Returns when Kubernetes shows the effect, so that the cluster no longer looks healthy from before. */
async function kill(primary: KubeObject): Promise<void> {
  const state = ({ metadata, status }: KubeObject): string =>
    JSON.stringify([metadata.labels?.role, status.containerStatuses.map(({ restartCount }: any) => restartCount)]);
  await engine.killServer(primary);
  await waitFor('a restart or another role', SETTLED_SECONDS, async () => state(await get(`pod/${primary.metadata.name}`)) !== state(primary));
}

describe('a client with default timeouts, which writes through the Service from a pod and from a node,', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    const resources = { cpu: '250m' };
    await startManifests(synthCluster({ resources }, ({ networkPolicy }) => networkPolicy.allowFrom(Peer.anywhere(), [port])));
    const { clusterIP } = (await get(`service/${service}`)).spec;
    ledger = await Ledger.open({
      outside: true,
      hosts: [clusterIP, clusterIP],
      second: { hostNetwork: true },
      perSecond: PER_SECOND,
      env: { ...CLIENT, CONTROL_PORT },
    });
  });

  afterAll(() => ledger?.close());

  async function measure(name: string, pause: TimeBudget, fault: (primary: KubeObject) => Promise<void>): Promise<void> {
    const found: Gap[] = [];
    for (let i = 0; i < REPEATS; i++) {
      const gap = await losePrimary(ledger, `${name} ${i}`, fault);
      const { service: fromPod, members: fromNode } = gap;
      print(92, `${name}: ${fromPod.toFixed(2)} s from a pod, ${fromNode.toFixed(2)} s from a node`);
      logPause(`${name}, from a node`, fromNode);
      found.push(gap);
    }
    const rows = await ledger.verify();
    print(92, `${name}: ${rowSummary(rows)}`);
    expectShortPause(rows, found, pause);
  }

  scenario('pauses briefly for a graceful deletion of the primary', () =>
    measure('graceful deletion', engine.pauses.graceful, deletion(deleteGracefully)));

  scenario('pauses briefly for a killed server', () =>
    measure('kill -9', engine.pauses.crash, kill));

  scenario('pauses briefly for a forced deletion of the primary', () =>
    measure('forced deletion', engine.pauses.forced, deletion(deleteByForce)));
});
