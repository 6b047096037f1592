// @engines main
// @level round
import { OUTAGE_BUDGET } from './helpers/time-budgets';
import { apply, kubectl, waitFor } from './helpers/cluster';
import { MEMBERS, engine, memberName, memberPods, noPods, replaced, scale, settled } from './helpers/engine';
import { Settled } from './helpers/engine-under-test';
import { deleteByForce } from './helpers/faults';
import { Ledger, expectNoLoss } from './helpers/ledger';
import { resetBackOff } from './helpers/restart-back-off';
import { print, scenario } from './helpers/scenario';
import { expectNoFailover } from './helpers/switchovers';
import { PodSignaller } from './helpers/pod-signaller';
import { deleteWithClaim } from './helpers/volumes';

const MAJORITY = Math.floor(MEMBERS / 2) + 1;

describe('recovery from the loss of several pods, claims or the StatefulSet', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    await settled();
    ledger = await Ledger.open();
  });

  afterAll(() => ledger.close());

  /** Runs `fault` and measures the recovery. `fault` calls `healing` as soon as the cluster can start to recover. */
  async function recover(name: string, fault: (before: Settled, healing: () => Promise<void>) => Promise<void>): Promise<void> {
    const before = await settled();
    await ledger.waitForWrites();
    await ledger.mark(name);
    await fault(before, () => ledger.mark(`${name}: healing`));
    const began = Date.now();
    await ledger.waitForWrites(OUTAGE_BUDGET);
    await settled();
    const streaming = (Date.now() - began) / 1000;
    const gap = await ledger.gap();
    const rows = await ledger.verify();
    print(6, `${name}: writable after ${gap.service.toFixed(1)} s through the Service, ${gap.members.toFixed(1)} s by member names, `
      + `all members streaming after another ${streaming.toFixed(0)} s, acked ${rows.acked}, lost ${rows.lost}`);
    expectNoLoss(rows);
    expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(OUTAGE_BUDGET);
  }

  scenario('recovers when all pods are force-deleted at the same time', () => recover('all pods force-deleted', async (_before, healing) => {
    const pods = await memberPods();
    await healing();
    await deleteByForce(...pods.map((pod) => pod.metadata.name));
    await Promise.all(pods.map((pod) => replaced(pod)));
  }));

  /** Kills all processes at once. After a force deletion, the primary would still release the leader lock. */
  async function majorityKilled(name: string, withPrimary: boolean): Promise<void> {
    // nothing to do in the order of this file: each kill follows a fault that has replaced all pods
    await resetBackOff();
    await recover(name, async ({ primary }, healing) => {
      const others = (await memberPods()).filter((pod) => pod.metadata.name !== primary.metadata.name);
      const signalled = [...(withPrimary ? [primary] : []), ...others].slice(0, MAJORITY);
      const signaller = await PodSignaller.prepare(signalled);
      await healing();
      await signaller.send(signalled);
      await signaller.remove();
    });
  }

  scenario('recovers when a majority including the primary is killed at the same time', () =>
    majorityKilled('a majority killed, with the primary', true));

  scenario('recovers when it is scaled to zero and back', () => recover('scaled to 0 and back', async (_before, healing) => {
    await scale(0);
    await noPods();
    await healing();
    await scale(MEMBERS);
  }));

  scenario('recovers when a majority without the primary is killed at the same time', () =>
    majorityKilled('a majority killed, without the primary', false));

  scenario('keeps running without its StatefulSet, which adopts the pods when it is applied again', () =>
    recover('StatefulSet deleted with --cascade=orphan', async (before, healing) => {
      const uids = (await memberPods()).map((pod) => pod.metadata.uid);
      await healing();
      await kubectl(['delete', `statefulset/${engine.cluster}`, '--cascade=orphan']);
      await apply(engine.synth({}));
      await waitFor('the StatefulSet to own its pods', 60, async () =>
        (await kubectl(['get', `statefulset/${engine.cluster}`, '-o', 'jsonpath={.status.readyReplicas}'])) === String(MEMBERS));
      expect((await memberPods()).map((pod) => pod.metadata.uid)).toEqual(uids);
      expectNoFailover(before, await settled());
    }));

  scenario('recovers when the StatefulSet is deleted with its pods and applied again', () =>
    recover('StatefulSet deleted with its pods', async (_before, healing) => {
      await kubectl(['delete', `statefulset/${engine.cluster}`]);
      await noPods();
      await healing();
      await apply(engine.synth({}));
    }));

  scenario('reinitialises a replica whose volume is lost', () => recover('claim and pod of a replica deleted', async (before) => {
    await deleteWithClaim(before.members.find((member) => member !== before.primary.metadata.name)!);
  }));

  scenario('reinitialises the primary when its volume is lost, without losing a row', () => recover('claim and pod of the primary deleted', async (before) => {
    await deleteWithClaim(before.primary.metadata.name);
  }));

  scenario('reinitialises the first member when its volume is lost, without a second bootstrap', () =>
    recover('claim and pod of member 0 deleted', () => deleteWithClaim(memberName(0))));
});
