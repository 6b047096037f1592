// @engines main
// @needs kubelet
// @level round
import { engine, settled } from './helpers/engine';
import { Ledger, rowSummary } from './helpers/ledger';
import { CAN_LOSE_NODE, loseNodeOf } from './helpers/lost-node';
import { expectShortPause } from './helpers/lost-primary';
import { gaps, print, scenarioIf } from './helpers/scenario';

const { partition: pause } = engine.pauses;

describe('loss of the primary\'s node', () => {
  scenarioIf(...CAN_LOSE_NODE, 'writes continue as soon as after a partition, and no acknowledged row is lost', async () => {
    const { primary } = await settled();
    const ledger = await Ledger.open({ notOnNode: primary.spec.nodeName });
    const gap = await loseNodeOf(primary, ledger);
    await settled();
    const rows = await ledger.verify();
    await ledger.close();
    print(49, `the primary's node is lost: through the Service ${gaps([gap.service], pause)}, by member names ${gaps([gap.members], pause)}, `
      + rowSummary(rows));
    expectShortPause(rows, [gap], pause);
  });
});
