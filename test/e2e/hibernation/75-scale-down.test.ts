// @engines main
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { Size } from 'cdk8s';
import { ClaimRetention } from '../../../lib';
import { apply, get, kubectl, list, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { SELECTOR, engine, memberName, memberPods, noPods, settled, switchOver } from '../helpers/engine';
import { cordon, uncordon } from '../helpers/faults';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { PodSignaller } from '../helpers/pod-signaller';
import { print, scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { OUTAGE_BUDGET, SETTLED_SECONDS } from '../helpers/time-budgets';
import { waitForNoReason } from '../helpers/wait-reason';

/** For the garbage collector, and several loops of the controller. */
const DELETION_SECONDS = 15;

const synth = (members: number, hibernate = false): string =>
  synthCluster({ members, hibernate, storage: { size: Size.gibibytes(10), whenScaled: ClaimRetention.DELETE } });
const claims = async (): Promise<string[]> => (await list('persistentvolumeclaims', SELECTOR)).map(({ metadata }) => metadata.uid);

describe('a scale-down with whenScaled: DELETE', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    await resetNamespaces();
    // the policy that earlier releases have rendered
    await startManifests(synth(3).replace('whenScaled: Retain', 'whenScaled: Delete'));
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    await ledger?.close();
    await resetNamespaces();
  });

  async function expectAllRows(what: string, members: number): Promise<void> {
    await settled(members);
    await ledger.waitForWrites(OUTAGE_BUDGET);
    const rows = await ledger.verify();
    print(75, `${what}: ${rowSummary(rows)}`);
    expectNoLoss(rows);
  }

  scenario('keeps the claims while the remaining member lacks their data', async () => {
    expect((await get(`statefulset/${engine.cluster}`)).spec.persistentVolumeClaimRetentionPolicy.whenScaled).toBe('Delete');
    const before = await claims();
    const { nodeName } = (await get(`pod/${memberName(0)}`)).spec;
    const removed = await Promise.all([1, 2].map((ordinal) => get(`pod/${memberName(ordinal)}`)));
    const signaller = await PodSignaller.prepare(removed);
    await ledger.mark('member 0 is down');
    await cordon(nodeName);
    try {
      await kubectl(['delete', 'pod', memberName(0)]);
      await ledger.waitForWrites(OUTAGE_BUDGET);
      await apply(synth(1));
      // in place of the minutes for which their hooks hold them: a shorter grace period doesn't end a hook that has started
      await signaller.send(removed);
      await waitFor('the removed pods to end', SETTLED_SECONDS, async () =>
        !(await memberPods()).some((pod) => removed.some(({ metadata }) => metadata.uid === pod.metadata.uid)));
    } finally {
      await uncordon(nodeName);
      await signaller.remove();
    }
    await waitFor('member 0 to run', SETTLED_SECONDS, async () => (await memberPods())[0].status.phase === 'Running');
    await sleep(DELETION_SECONDS);
    expect(await claims()).toEqual(before);

    await apply(synth(3));
    await expectAllRows('scaled up again', 3);
  });

  scenario('finishes before a hibernation, and deletes the claims after it', async () => {
    const [remaining] = await claims();
    await switchOver(memberName(2));
    await ledger.mark('hibernation during a scale-down');
    for (const manifests of [synth(1), synth(1, true)]) await apply(manifests);
    await noPods();

    await apply(synth(1));
    await waitFor('the claims to be deleted', SETTLED_SECONDS, async () => (await claims()).length === 1);
    expect(await claims()).toEqual([remaining]);
    await waitForNoReason();
    await expectAllRows('woken with one member', 1);
  });
});
