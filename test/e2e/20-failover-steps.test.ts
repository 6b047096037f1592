// @engines main
// @level(postgresql-18) round
import type { TimeBudget } from './helpers/time-budgets';
import { KubeObject } from './helpers/cluster';
import { engine } from './helpers/engine';
import type { Steps } from './helpers/engine-under-test';
import { deleteByForce, deleteGracefully } from './helpers/faults';
import { Gap, rowSummary } from './helpers/ledger';
import { expectShortPause, losePrimary } from './helpers/lost-primary';
import { resetBackOff, primaryInBackOff } from './helpers/restart-back-off';
import { ONCE, gaps, print, repeats, scenario, scenarioWhere } from './helpers/scenario';
import { PodSignaller } from './helpers/pod-signaller';
import { underLoad } from './helpers/under-load';
import { spreadMembers } from './helpers/volumes';

const { killed, lockExpiry, forced, graceful } = engine.pauses;
const TIMES = repeats(10);
/** Fewer repetitions: each one waits for the kubelet's restart back-off. */
const WORN_TIMES = repeats(3);
const PER_SECOND = 500;

/** Removes the primary, and returns when, in milliseconds. */
type Fault = (primary: KubeObject) => Promise<number>;

const deletion = (how: (pod: string) => Promise<unknown>): Fault => async ({ metadata: { name } }) => {
  const at = Date.now();
  await how(name);
  return at;
};

async function killAllProcesses(primary: KubeObject): Promise<number> {
  const signaller = await PodSignaller.prepare([primary]);
  const at = await signaller.send([primary]);
  await signaller.remove();
  return at;
}

const median = (values: number[]): number => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];

/** The median of each step in seconds, with the number of observations if a step was not observed each time. */
function medianSteps(all: Steps[]): string {
  return Object.keys(all[0]).map((step) => {
    const seen = all.map((steps) => steps[step]).filter((value) => value !== undefined);
    if (seen.length === 0) return undefined;
    return `${step} ${(median(seen) / 1000).toFixed(1)}${seen.length < all.length ? ` (${seen.length} times)` : ''}`;
  }).filter(Boolean).join(', ');
}

describe('steps of a failover, after a kill and after a deletion of the primary', () => {
  const ledger = underLoad({ before: spreadMembers, perSecond: PER_SECOND });

  async function attempt(name: string, fault: Fault): Promise<{ gap: Gap; steps?: Steps; text?: string }> {
    const recorder = await engine.recorder?.();
    try {
      let [at, old] = [0, ''];
      const gap = await losePrimary(ledger(), name, async (primary) => {
        old = primary.metadata.name;
        at = await fault(primary);
        await recorder?.moved(at);
      });
      if (!recorder) return { gap };
      const { winner, steps, text } = await recorder.result(at, old);
      const resumed = await ledger().resumed();
      return {
        gap,
        steps: { ...steps, 'first row': resumed && resumed - at },
        text: `${name}: ${old}, then ${winner}; longest gap ${Math.max(gap.service, gap.members).toFixed(1)} s\n${text}\n`,
      };
    } finally {
      recorder?.close();
    }
  }

  async function lose(name: string, pause: TimeBudget, fault: Fault, { times = TIMES, before = async (): Promise<void> => {} } = {}): Promise<void> {
    const found = [];
    for (let i = 0; i < times; i++) {
      await before();
      found.push(await attempt(`${name} ${i}`, fault));
      await resetBackOff();
    }
    const rows = await ledger().verify();
    const pauses = found.map(({ gap }) => gap);
    print(20, `${name} of the primary: ${gaps(pauses.map((gap) => gap.service), pause)}, `
      + `by member names ${gaps(pauses.map((gap) => gap.members), pause)}, ${rowSummary(rows)}`);
    const seen = found.flatMap(({ steps, text }) => (steps ? [{ steps, text }] : []));
    if (seen.length) {
      const file = ledger().keep(name, seen.map(({ text }) => text).join(''));
      print(20, `${name}, median of ${times} in seconds after the fault: ${medianSteps(seen.map(({ steps }) => steps))} (details in ${file})`);
    }
    expectShortPause(rows, pauses, pause);
  }

  scenario('no acknowledged row is lost when all processes of the pod are killed at once', () => lose('kill of all processes', killed, killAllProcesses));

  const dependsOnRestart = lockExpiry !== killed;
  scenarioWhere(!ONCE || dependsOnRestart, 'the failover doesn\'t wait for a restart',
    'no acknowledged row is lost when the kubelet delays the restart, and the leader lock has to expire', () =>
      lose('kill of all processes, restart delayed', lockExpiry, killAllProcesses, { times: WORN_TIMES, before: primaryInBackOff }));

  const forComparison = (name: string, body: () => Promise<void>): void => scenarioWhere(!ONCE, '04 has this fault', name, body);

  forComparison('no acknowledged row is lost when the pod is force-deleted', () => lose('force deletion', forced, deletion(deleteByForce)));

  forComparison('no acknowledged row is lost when the pod is deleted gracefully', () => lose('graceful deletion', graceful, deletion(deleteGracefully)));
});
