// @engines mysql-9.7
import { kubectl } from '../helpers/cluster';
import { MEMBERS, noPods, scale, settled } from '../helpers/engine';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { OUTAGE_BUDGET } from '../helpers/time-budgets';
import { underLoad } from '../helpers/under-load';

describe('a group that has stopped cleanly', () => {
  const ledger = underLoad();

  scenario('restarts without a manual step, although the volume of its last primary is lost', async () => {
    const { primary } = await settled();
    await ledger().mark('scaled to zero');
    await scale(0);
    await noPods();
    await kubectl(['delete', `pvc/data-${primary.metadata.name}`]);

    await scale(MEMBERS);
    await settled();
    await ledger().waitForWrites(OUTAGE_BUDGET);
    const rows = await ledger().verify();
    print(56, rowSummary(rows));
    expectNoLoss(rows);
  });
});
