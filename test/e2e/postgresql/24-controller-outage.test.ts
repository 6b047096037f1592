// @engines postgresql-18
// @needs readme postgresql-17
import { EXTRA_SECONDS, FULL_SHUTDOWN, OUTAGE_BUDGET } from '../helpers/time-budgets';
import { get, kubectl, list, waitFor } from '../helpers/cluster';
import { MEMBERS, memberName, noPods, replaced, settled, switchOver } from '../helpers/engine';
import { Settled } from '../helpers/engine-under-test';
import { cordon, deleteByForce, deleteGracefully, uncordon } from '../helpers/faults';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { CONTROLLER, databasePods } from '../helpers/shop';
import { PodSignaller } from '../helpers/pod-signaller';
import { underLoad } from '../helpers/under-load';
import { spreadMembers, deleteWithClaim } from '../helpers/volumes';
import { fork } from './fork';
import { killPostgres } from './kill-postgres';

/** How long to wait for Patroni alone: several loops, and the lifetime of the leader lock. */
const ALONE_SECONDS = 30;

/** A fault; the promise resolves when the recovery can start. */
type Fault = (before: Settled) => Promise<unknown>;

const scale = (what: string, replicas: number): Promise<string> => kubectl(['scale', what, `--replicas=${replicas}`]);

async function stopController(): Promise<void> {
  await scale('deployment/orders-controller', 0);
  await waitFor('the controller to be gone', 60, async () => (await list('pods', CONTROLLER)).length === 0);
}

const startController = (): Promise<string> => scale('deployment/orders-controller', 1);

const replicaOf = ({ members, primary }: Settled): string => members.find((member) => member !== primary.metadata.name)!;

async function killAllProcesses({ primary }: Settled): Promise<void> {
  const signaller = await PodSignaller.prepare([primary]);
  await signaller.send([primary]);
  await signaller.remove();
}

async function forceDeleteAll(): Promise<void> {
  const pods = await databasePods();
  await deleteByForce(...pods.map((pod) => pod.metadata.name));
  await Promise.all(pods.map((pod) => replaced(pod)));
}

async function scaleToZeroAndBack(): Promise<void> {
  await scale('statefulset/orders', 0);
  await noPods();
  await scale('statefulset/orders', MEMBERS);
}

const deletion = (how: (pod: string) => Promise<unknown>): Fault => async ({ primary }) => {
  await how(primary.metadata.name);
  await replaced(primary);
};

/** Faults that Patroni and the StatefulSet controller recover from. */
const ALONE: [string, Fault][] = [
  ['the primary force-deleted', deletion(deleteByForce)],
  ['the primary deleted gracefully', deletion(deleteGracefully)],
  ["the primary's server killed", ({ primary }) => killPostgres(primary.metadata.name)],
  ['all processes of the primary killed', killAllProcesses],
  ['all members force-deleted', forceDeleteAll],
  ['scaled to zero and back', scaleToZeroAndBack],
  ["a replica's volume lost", (before) => deleteWithClaim(replicaOf(before))],
  ["the primary's volume lost", ({ primary }) => deleteWithClaim(primary.metadata.name)],
];

describe('faults while the controller is down', () => {
  const ledger = underLoad({ before: spreadMembers, after: startController });

  for (const [name, fault] of ALONE) {
    scenario(`recovers without the controller: ${name}`, async () => {
      await stopController();
      const before = await settled();
      await ledger().steady();
      await ledger().mark(name);
      await fault(before);
      const began = Date.now();
      await ledger().waitForWrites(OUTAGE_BUDGET);
      await settled();
      const streaming = (Date.now() - began) / 1000;
      const gap = await ledger().gap();
      const rows = await ledger().verify();
      print(24, `controller down, ${name}: recovered by Patroni; longest pause of writes ${gap.service.toFixed(1)} s through the Service, `
        + `${gap.members.toFixed(1)} s by member names, all members stream after ${streaming.toFixed(0)} s, ${rowSummary(rows)}`);
      expectNoLoss(rows);
      expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(OUTAGE_BUDGET);
    });
  }

  // as when their common node is lost
  scenario('recovers when the primary and the controller are deleted at the same time', async () => {
    await startController();
    const { primary } = await settled();
    const [controller] = await waitFor('the controller', 60, async () => {
      const pods = await list('pods', CONTROLLER);
      return pods.length > 0 && pods;
    });
    await ledger().steady();
    await ledger().mark('both deleted');
    await deleteByForce(primary.metadata.name, controller.metadata.name);
    await replaced(primary);
    await settled();
    await ledger().waitForWrites();
    const gap = await ledger().gap();
    const rows = await ledger().verify();
    print(24, `the primary and the controller force-deleted together: longest pause of writes ${gap.service.toFixed(1)} s through the Service, ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(OUTAGE_BUDGET);
  });

  /** Checks whether the cluster recovers without the controller, starts the controller, and waits for the recovery. */
  async function waitsFor(name: string, whole: () => Promise<unknown>): Promise<void> {
    const recovered = await whole().then(() => true, () => false);
    await startController();
    const began = Date.now();
    await ledger().waitForWrites(FULL_SHUTDOWN.budget + EXTRA_SECONDS);
    const writable = (Date.now() - began) / 1000;
    const rows = await ledger().verify();
    print(24, `controller down, ${name}: ${recovered ? 'recovered by Patroni' : `not recovered after ${ALONE_SECONDS} s`}; `
      + `writable ${writable.toFixed(0)} s after the controller started, ${rowSummary(rows)}`);
    expectNoLoss(rows);
  }

  scenario('recovers with the controller, without losing a row, when all members stopped and the last primary can\'t be scheduled', async () => {
    await stopController();
    const pods = await databasePods();
    await ledger().steady();
    await ledger().mark('all stopped, the last primary unschedulable');
    await scale('statefulset/orders', 0);
    await noPods();
    const last = (await get('configmap/orders-sync')).metadata.annotations!.leader;
    const node = pods.find((pod) => pod.metadata.name === last)!.spec.nodeName;
    await cordon(node);
    try {
      await scale('statefulset/orders', MEMBERS);
      await waitsFor('all members stopped and the last primary unschedulable', () => ledger().waitForWrites(ALONE_SECONDS));
    } finally {
      await uncordon(node);
    }
    await settled();
  });

  scenario('recovers with the controller, without losing a row, when a member has a forked timeline with the same number', async () => {
    await stopController();
    await switchOver(memberName(0));
    await ledger().steady();
    await ledger().mark('forked');
    await scale('statefulset/orders', MEMBERS - 1);
    await settled(MEMBERS - 1);
    await fork(memberName(MEMBERS - 1));
    await switchOver(memberName(1), MEMBERS - 1);
    await scale('statefulset/orders', MEMBERS);
    await waitsFor('a forked timeline with the same number', () => settled(MEMBERS, ALONE_SECONDS));
    await settled();
  });
});
