// @engines postgresql-18
// @needs readme postgresql-17
import { HostSpread } from '../../../lib';
import { SCHEDULED, UPDATE_GAP } from '../helpers/time-budgets';
import { memberName, restore, rolled, switchOver } from '../helpers/engine';
import { Ledger, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { applyShop, databasePods } from '../helpers/shop';
import { underLoad } from '../helpers/under-load';
import { spreadMembers, moveToNodeOf } from '../helpers/volumes';
import { SchedulingFault, aReplica, makeUnschedulable, expectScheduled, theLastPrimary, theNewVolume } from './unschedulable-member';
import { runOperation } from '../helpers/operation';
import { runNamedCommand } from '../helpers/wait-reason';

describe('a member that can\'t be scheduled, because another one with a new volume occupies its node', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    await spreadMembers();
    await applyShop({ hostSpread: HostSpread.REQUIRED });
    await rolled();
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    await ledger?.close();
    await restore();
  });

  async function heals(label: string, eviction: SchedulingFault): Promise<void> {
    const found = await makeUnschedulable(ledger, label, eviction);
    const { member, why, scheduled, streaming, gap, rows } = found;
    print(22, `${label}: ${member} was Pending ("${why}"), placed after ${scheduled.toFixed(0)} s, all members stream after ${streaming.toFixed(0)} s `
      + `(expected ${SCHEDULED.expected} s), longest pause of writes ${Math.max(gap.service, gap.members).toFixed(1)} s, ${rowSummary(rows)}`);
    await expectScheduled(found);
  }

  scenario('all members are scheduled again when a replica is pending', () => heals('a replica pending', aReplica));

  scenario('all members are scheduled again when the last primary is pending', () => heals('the last primary pending', theLastPrimary));

  scenario('all members are scheduled again by the named command when the pending member may have data', () => heals('the new volume pending', theNewVolume));
});

describe('change to a required pod anti-affinity with two volumes on one node', () => {
  const [first, second, elsewhere] = [0, 1, 2].map(memberName);
  const ledger = underLoad();

  afterEach(restore);

  for (const primary of [first, elsewhere]) {
    scenario(`one of the two members moves by the named command when ${primary} is the primary`, async () => {
      await switchOver(elsewhere);
      await moveToNodeOf(second, first);
      await switchOver(primary);
      await runOperation(ledger(), `required anti-affinity, primary ${primary}`, UPDATE_GAP, async () => {
        await applyShop({ hostSpread: HostSpread.REQUIRED });
        await runNamedCommand();
        await rolled();
        const nodes = (await databasePods()).map((pod) => pod.spec.nodeName);
        expect(new Set(nodes).size).toBe(nodes.length);
        return `on ${nodes.join(', ')}`;
      });
    });
  }
});
