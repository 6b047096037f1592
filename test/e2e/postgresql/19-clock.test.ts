// @engines postgresql-18
// @needs faketime readme postgresql-17
import { FORCE_DELETED_GAP } from '../helpers/time-budgets';
import { KubeObject } from '../helpers/cluster';
import { memberName, replaced, restore, settled, switchOver } from '../helpers/engine';
import { deleteByForce } from '../helpers/faults';
import { Gap, expectNoLoss, rowSummary } from '../helpers/ledger';
import { gaps, print, scenarioIf } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { NO_CLOCK, ageOfCluster, ahead, applyWithClock, canSetClock } from './clock';

const WRONG = memberName(0);
const RIGHT = memberName(1);
const HOUR = 3600;
/** The time between the queries on two servers. */
const TOLERANCE_SECONDS = 15;

describe('failover while the clock of one member is wrong by up to an hour', () => {
  const ledger = underLoad({ after: async () => canSetClock && restore() });

  async function lose(name: string, { metadata }: KubeObject): Promise<Gap> {
    await ledger().steady();
    await ledger().mark(name);
    await deleteByForce(metadata.name);
    await replaced({ metadata } as KubeObject);
    await settled();
    await ledger().waitForWrites();
    return ledger().gap();
  }

  for (const offset of ['ahead', 'behind']) {
    scenarioIf(canSetClock, NO_CLOCK, `works to and from this member, without losing a row: ${offset}`, async () => {
      const seconds = offset === 'ahead' ? HOUR : -Math.min(HOUR, await ageOfCluster());
      await applyWithClock(0, seconds);
      const off = await ahead(WRONG, RIGHT);
      expect(Math.abs(off - seconds)).toBeLessThan(TOLERANCE_SECONDS);

      const other = await lose(`${offset}: another primary lost`, (await switchOver(RIGHT)).primary);
      const self = await lose(`${offset}: the primary with the wrong clock lost`, (await switchOver(WRONG)).primary);
      const rows = await ledger().verify();
      const found = [other, self].map((gap) => gap.service);
      print(19, `a member's clock off by ${off.toFixed(0)} s: force deletion of the primary, first another member, then this one: ${gaps(found, FORCE_DELETED_GAP)}, ${rowSummary(rows)}`);
      expectNoLoss(rows);
      expect(Math.max(...found, other.members, self.members)).toBeLessThanOrEqual(FORCE_DELETED_GAP.budget);
    });
  }
});
