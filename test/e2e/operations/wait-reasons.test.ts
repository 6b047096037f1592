// @engines main
// @needs(postgresql-18) readme postgresql-17
import { TimeBudget, NO_PAUSE } from '../helpers/time-budgets';
import { get, kubectl, sleep } from '../helpers/cluster';
import { MEMBERS, engine, memberName, restore, rolled, switchOver } from '../helpers/engine';
import { cordon, deleteByForce, deleteGracefully, uncordon } from '../helpers/faults';
import { scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { runOperation } from '../helpers/operation';
import { ENFORCED_SECONDS, REJECTION, admitPods, removePolicy, reject, rejectPods } from '../helpers/policy';
import { waitForReason, waitForNoReason } from '../helpers/wait-reason';

const FINALIZER = 'e2e.cdk8s-patterns/kept';
/** The primary in all scenarios, and a replica. */
const [PRIMARY, REPLICA] = [memberName(0), memberName(MEMBERS - 1)];

const patch = (name: string, value: object): Promise<string> => kubectl(['patch', name, '--type=merge', '-p', JSON.stringify(value)]);
const remove = (...objects: string[]): Promise<string> => kubectl(['delete', ...objects, '--ignore-not-found', '--wait=false']);

/** Restarts all members. */
const restart = (): Promise<string> => kubectl(['rollout', 'restart', `statefulset/${engine.cluster}`]);

/**
 * Kubernetes drops the Events of an object after 25 in a short time, and the reason of a rejection is only in them.
 * After a `rollout restart`, this replaces the members, which moves the primary.
 */
async function renewStatefulSet(): Promise<void> {
  await kubectl(['delete', `statefulset/${engine.cluster}`, '--cascade=orphan']);
  await restore();
}

describe('reported reasons why a cluster waits', () => {
  const ledger = underLoad({ after: async () => {
    await removePolicy();
    await restore();
  } });

  /** Adds and removes an obstacle. The reason has to be reported and cleared, and writes continue. */
  async function waits(
    name: string, budget: TimeBudget, put: () => Promise<unknown>, sentence: () => Promise<string>, take: () => Promise<unknown>,
  ): Promise<void> {
    await switchOver(PRIMARY);
    await waitForNoReason();
    await runOperation(ledger(), name, budget, async () => {
      let words: string;
      try {
        await put();
        words = await sentence();
      } finally {
        await take();
      }
      const began = Date.now();
      await rolled();
      await waitForNoReason();
      return `"${words}"; resolved ${((Date.now() - began) / 1000).toFixed(0)} s after its removal`;
    });
  }

  scenario('a finalizer on a terminating pod', () => waits('a replica with a finalizer', NO_PAUSE,
    async () => {
      await patch(`pod/${REPLICA}`, { metadata: { finalizers: [FINALIZER] } });
      await deleteGracefully(REPLICA);
    },
    () => waitForReason(`${REPLICA} is terminating and blocked by the finalizer ${FINALIZER}`),
    () => patch(`pod/${REPLICA}`, { metadata: { finalizers: null } })));

  scenario('a member that can\'t be scheduled', async () => {
    const { nodeName } = (await get(`pod/${REPLICA}`)).spec;
    await waits('a replica whose node is cordoned', NO_PAUSE,
      async () => {
        await cordon(nodeName);
        await deleteGracefully(REPLICA);
      },
      () => waitForReason(`${REPLICA} can't be scheduled`, 'nodes are available', 'unschedulable', `delete pvc/data-${REPLICA} pod/${REPLICA}`),
      () => uncordon(nodeName));
  });

  describe('from Events', () => {
    beforeEach(renewStatefulSet);

    scenario('a quota that rejects a member\'s pod', () => waits('a quota', NO_PAUSE,
      async () => {
        await kubectl(['create', 'quota', 'e2e-team', '--hard=pods=1']);
        await deleteByForce(REPLICA);
      },
      () => waitForReason(`${REPLICA} has no pod, because the API server rejects it`, 'exceeded quota: e2e-team'),
      () => remove('quota/e2e-team')));

    scenario('an admission policy that rejects a member\'s pod', () => waits('a policy for pods', NO_PAUSE,
      async () => {
        await rejectPods(REPLICA);
        await sleep(ENFORCED_SECONDS);
        await deleteByForce(REPLICA);
      },
      () => waitForReason(`${REPLICA} has no pod, because the API server rejects it`, REJECTION),
      admitPods));
  });

  scenario('an admission policy, and then a second PodDisruptionBudget, during a rollout', () => waits('rejected evictions', engine.pauses.update,
    async () => {
      await kubectl(['create', 'poddisruptionbudget', 'e2e-platform', `--selector=app.kubernetes.io/instance=${engine.cluster}`, '--max-unavailable=1']);
      await reject('pods/eviction', 'true');
      await sleep(ENFORCED_SECONDS);
      await restart();
    },
    async () => {
      const ofPolicy = await waitForReason('can\'t evict', REJECTION).finally(removePolicy);
      return `${ofPolicy}", then "${await waitForReason('can\'t evict', 'more than one PodDisruptionBudget')}`;
    },
    () => remove('poddisruptionbudget/e2e-platform')));
});
