// @engines main
// @level round
import { PARTITION_SECONDS } from './helpers/time-budgets';
import { sleep } from './helpers/cluster';
import { engine, settled } from './helpers/engine';
import { withFeatures } from './helpers/cluster-program';
import { whilePartitioned } from './helpers/faults';
import { Ledger, expectNoLoss } from './helpers/ledger';
import { gaps, print, scenarioIf } from './helpers/scenario';
import { findings } from './helpers/under-load';
import { Watchers, doubleCommits, watchSummary } from './helpers/watchers';

const { identifiesWriter } = engine.clients;
const { partition: pause } = engine.pauses;

describe('network partition of the primary\'s node', () => {
  scenarioIf(...withFeatures('partition'), 'no acknowledged row is lost, and two members never commit at the same time', async () => {
    const { primary } = await settled();
    const node = primary.spec.nodeName;
    const ledger = await Ledger.open({ notOnNode: node });
    const watchers = await Watchers.around(node);

    await ledger.mark('partition');
    const began = Date.now() / 1000;
    await whilePartitioned(node, () => sleep(PARTITION_SECONDS));
    await settled();
    const { gap, seconds, rows } = await findings(ledger, watchers);
    const cutOff = (await watchers.fromInside()).filter((s) => s.at > began && s.at < began + PARTITION_SECONDS);
    print(5, `the primary's node partitioned for ${PARTITION_SECONDS} s: through the Service ${gaps([gap.service], pause)}, `
      + `by member names ${gaps([gap.members], pause)}, acked ${rows.acked}, lost ${rows.lost}; ${watchSummary(seconds)}`);
    expectNoLoss(rows);
    expect(doubleCommits(seconds)).toEqual([]);
    if (identifiesWriter) {
      // the watcher inside the partition saw the old primary, and continued to sample
      expect(cutOff.length).toBeGreaterThan(PARTITION_SECONDS * 0.9);
      expect(cutOff[0].primaries.length + cutOff[1].primaries.length).toBeGreaterThan(0);
      expect(seconds.filter((seen) => seen.some((s) => s.throughService)).length).toBeGreaterThan(0);
    }
    expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(pause.budget);
    await Promise.all([ledger.close(), watchers.stop()]);
  });
});
