// @engines main
// @level round
import { CATCHES_UP, PARTITION_SECONDS, UNREADY, NO_PAUSE } from './helpers/time-budgets';
import { partitionReplica, expectNoPause } from './helpers/replica-partition';
import { withFeatures } from './helpers/cluster-program';
import { rowSummary } from './helpers/ledger';
import { gaps, print, scenarioIf } from './helpers/scenario';

describe('network partition of a replica\'s node', () => {
  scenarioIf(...withFeatures('partition'), 'writes continue, and the replica catches up', async () => {
    const found = await partitionReplica('a replica partitioned');
    const { out, follows, gap, rows, before, after } = found;
    print(16, `a replica's node partitioned for ${PARTITION_SECONDS} s: writes through the Service ${gaps([gap.service], NO_PAUSE)}, by member names `
      + `${gaps([gap.members], NO_PAUSE)}, ${rowSummary(rows)}; removed from the Service for reads after ${out.toFixed(1)} s (expected ${UNREADY.expected} s), `
      + `streams ${follows.toFixed(0)} s after the partition healed (expected ${CATCHES_UP.expected} s), primary ${before.primary.metadata.name} before and ${after.primary.metadata.name} after`);
    expectNoPause(found);
  });
});
