// @engines postgresql-18
// @needs readme postgresql-17
import { REINITIALISED } from '../helpers/time-budgets';
import { rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { expectReinitialised, forkTimeline, breakMember, removeWal } from './broken-member';

describe('a replica that can\'t rejoin the cluster is reinitialised', () => {
  const ledger = underLoad();

  async function heals(name: string, fault: () => Promise<unknown>): Promise<void> {
    const found = await breakMember(ledger(), name, fault);
    const { healed, stale, gap, rows, reason } = found;
    print(13, `${name}: streams ${healed.toFixed(0)} s after it was started again (expected ${REINITIALISED.expected} s), in the Service for ${stale.toFixed(1)} s without streaming; `
      + `longest pause of writes ${Math.max(gap.service, gap.members).toFixed(1)} s, with one switchover; ${rowSummary(rows)}; the controller: ${reason ?? 'nothing'}`);
    expectReinitialised(found);
  }

  scenario('after its promotion in isolation, which created a second timeline with the same number', () => heals('forked timeline with the same number', forkTimeline));

  scenario('after the primary has removed WAL that the replica needs', () => heals('required WAL removed', removeWal));
});
