// @engines main
// @level round
import { CATCHES_UP, FROZEN_SECONDS } from './helpers/time-budgets';
import { KubeObject, list, sleep, waitFor } from './helpers/cluster';
import { MEMBERS, SELECTOR, engine, memberPods, settled } from './helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from './helpers/ledger';
import { gaps, print, repeats, scenario } from './helpers/scenario';
import { PodSignaller } from './helpers/pod-signaller';
import { findings } from './helpers/under-load';
import { MARGIN_SECONDS, Watchers, doubleCommits, doublePrimaries, watchSummary } from './helpers/watchers';

const TIMES = repeats(3);
const { primaryLabel, freezableProcess } = engine;
const { frozen: pause } = engine.pauses;

/** Sends SIGSTOP to processes of a pod, and SIGCONT after `body`. */
async function whileFrozen(pod: KubeObject, word: string, body: () => Promise<void>): Promise<void> {
  const signaller = await PodSignaller.prepare([pod]);
  try {
    await signaller.send([pod], { signal: 'SIGSTOP', word });
    await body();
  } finally {
    await signaller.send([pod], { signal: 'SIGCONT', word });
    await signaller.remove();
  }
}

/** The pods with the label that the Service for writes selects. */
const labelled = async (): Promise<string[]> =>
  primaryLabel === undefined ? [] : (await list('pods', `${SELECTOR},${primaryLabel}`)).map((pod) => pod.metadata.name);

describe('a primary that is frozen and resumes later', () => {
  /** Freezes the processes of the current primary whose command contains `word`. */
  async function freeze(name: string, word: string): Promise<void> {
    const { primary } = await settled();
    const ledger = await Ledger.open({ notOnNode: primary.spec.nodeName });
    const watchers = await Watchers.around(primary.spec.nodeName);
    try {
      await ledger.mark(name);
      let meanwhile: string[] = [];
      await whileFrozen(primary, word, async () => {
        await sleep(FROZEN_SECONDS);
        meanwhile = await labelled();
      });
      const thawed = Date.now();
      const follows = await waitFor('the resumed member to follow the new primary', CATCHES_UP.budget, async () => {
        const now = await settled(MEMBERS);
        return now.primary.metadata.name !== primary.metadata.name && (Date.now() - thawed) / 1000;
      });
      const { gap, seconds, rows } = await findings(ledger, watchers);
      const same = (await memberPods()).some((pod) => pod.metadata.uid === primary.metadata.uid && !pod.status.containerStatuses[0].restartCount);
      print(14, `${name} for ${FROZEN_SECONDS} s: through the Service ${gaps([gap.service], pause)}, by member names `
        + `${gaps([gap.members], pause)}, ${rowSummary(rows)}; ${primaryLabel ? `labelled as the primary meanwhile: ${meanwhile.join(' and ') || 'none'}; ` : ''}`
        + `${watchSummary(seconds)}; follows ${follows.toFixed(0)} s after it resumed (expected ${CATCHES_UP.expected} s)${same ? '' : ', its container was replaced'}`);
      expectNoLoss(rows);
      expect(doubleCommits(seconds)).toEqual([]);
      // only fencing prevents the loss of the writes that a running server accepts during a promotion
      if (word) expect(doublePrimaries(seconds)).toEqual([]);
      // a failover after the primary resumed is too late, and a second label would send half of the new connections to a member that rejects writes
      if (primaryLabel) expect(meanwhile).toHaveLength(1);
      expect(meanwhile).not.toContain(primary.metadata.name);
      if (engine.clients.identifiesWriter) {
        expect(seconds.filter((seen) => seen.some((s) => s.throughService)).length).toBeGreaterThan(MARGIN_SECONDS);
      }
      expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(pause.budget);
    } finally {
      await Promise.all([ledger.close(), watchers.stop()]);
    }
  }

  for (let i = 1; i <= TIMES; i++) {
    scenario(`two members never commit at the same time, and no row is lost, when all its processes are frozen: ${i}`, () =>
      freeze('every process of the primary frozen', ''));

    if (!freezableProcess) continue;
    scenario(`two members never commit at the same time, and no row is lost, when only ${freezableProcess.name} is frozen: ${i}`, () =>
      freeze(`${freezableProcess.name} frozen, its server running`, freezableProcess.word));
  }
});
