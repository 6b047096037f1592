// @engines main
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { apply, get, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { runDocumented } from '../helpers/documented-commands';
import { engine, memberName, memberPods, settled } from '../helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenarioWhere } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { OUTAGE_BUDGET, SETTLED_SECONDS } from '../helpers/time-budgets';
import { waitForNoReason } from '../helpers/wait-reason';

const STATEFULSET = `statefulset/${engine.cluster}`;
const IS_BUILT_IN = engine.clients.driver !== 'jetstream';
const REMOVED = [memberName(1), memberName(2)];
const STATUS = `npx --no-install cdk8s-patterns status --name ${engine.cluster}`;

const replicas = (count: number): Promise<true> =>
  waitFor(`${count} replicas`, 2 * SETTLED_SECONDS, async () => (await get(STATEFULSET)).spec.replicas === count);

const setFinalizers = (pod: string, finalizers: string[]): Promise<string> =>
  kubectl(['patch', 'pod', pod, '--type=merge', '-p', JSON.stringify({ metadata: { finalizers } })]);

/** Stops members. A finalizer keeps their pods from being replaced. */
async function stop(pods: string[], ...flags: string[]): Promise<void> {
  for (const pod of pods) await setFinalizers(pod, ['example.com/held']);
  await kubectl(['delete', 'pod', ...pods, '--wait=false', ...flags]);
  for (const pod of pods) await waitFor(`${pod} to stop`, SETTLED_SECONDS, async () => (await get(`pod/${pod}`)).status.phase !== 'Running');
}

describe('a scale-down whose removed members stop with the last writes', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    await resetNamespaces();
    await startManifests(synthCluster({ members: 3 }));
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    await ledger?.close();
    for (const { metadata } of await memberPods()) await setFinalizers(metadata.name, []);
    await resetNamespaces();
  });

  scenarioWhere(IS_BUILT_IN, 'a custom engine may not scale', 'starts them again without their Services, and then finishes', async () => {
    await stop([memberName(0)]);
    await ledger.mark('member 0 is down');
    await ledger.waitForWrites(OUTAGE_BUDGET);
    // before the apply, after which their hooks would hold them for minutes
    await stop(REMOVED, '--grace-period=1');
    await apply(synthCluster({ members: 1 }));
    await kubectl(['delete', 'service', ...REMOVED, '--ignore-not-found']);
    for (const pod of REMOVED) await setFinalizers(pod, []);
    const began = Date.now();

    await replicas(3);
    const recalled = (Date.now() - began) / 1000;
    expect(await runDocumented([`${STATUS} || true`])).toContain('0 done');
    await kubectl(['delete', 'pod', '-l', 'app.kubernetes.io/component=controller', '--grace-period=1']);
    await setFinalizers(memberName(0), []);
    await replicas(1);
    await settled(1);
    await waitForNoReason();

    expect(await runDocumented([`${STATUS} --wait`])).toContain('1 done');
    const finished = (Date.now() - began) / 1000;
    await ledger.waitForWrites(OUTAGE_BUDGET);
    const rows = await ledger.verify();
    print(75, `recalled after ${recalled.toFixed(0)} s, done with one member after ${finished.toFixed(0)} s; ${rowSummary(rows)}`);
    expectNoLoss(rows);
  });
});
