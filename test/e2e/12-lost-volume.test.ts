// @engines main
// @level round
import { LOST_VOLUME } from './helpers/time-budgets';
import { Kill, KillResult, expectConfirmationNeeded, expectRecovery, killAll, standbysFirst, allAtOnce } from './helpers/kill-all';
import { underBusyLoad } from './helpers/busy-nodes';
import { engine, memberName, settled } from './helpers/engine';
import { Settled } from './helpers/engine-under-test';
import { rowSummary } from './helpers/ledger';
import { print, repeats, scenario, withinBudget } from './helpers/scenario';
import { spreadMembers } from './helpers/volumes';

const TIMES = repeats(10);
const PER_SECOND = 500;

/** Chooses the member whose volume is lost. */
type Victim = (before: Settled) => string;

const lastPrimary: Victim = ({ primary }) => primary.metadata.name;
const firstMember: Victim = () => memberName(0);

describe('loss of all members at once, and of one volume', () => {
  const ledger = underBusyLoad({ perSecond: PER_SECOND });

  async function recover(name: string, kill: Kill, victim: Victim): Promise<void> {
    const [found, streaming]: [KillResult[], number[]] = [[], []];
    for (let i = 0; i < TIMES; i++) {
      await spreadMembers();
      const before = await settled();
      const killed = await killAll(ledger(), `${name} ${i}`, kill, victim(before), before);
      const began = Date.now();
      if (killed.writable === Infinity) await engine.recoverManually?.();
      await killed.anotherVolume();
      await settled();
      found.push(killed);
      streaming.push((Date.now() - began) / 1000);
    }
    const rows = await ledger().verify();
    const writable = withinBudget(found.map((k) => k.writable), LOST_VOLUME);
    print(12, `${name}: writable ${writable}${engine.needsConfirmation ? ', and then after manual confirmation' : ''}; all members streamed after another `
      + `${streaming.map((s) => s.toFixed(0)).join(' ')} s; ${engine.wasWithoutStandby ? `the primary recorded as without standby ${found.filter((k) => k.withoutStandby).length} times; ` : ''}${rowSummary(rows)}`);
    if (engine.needsConfirmation) expectConfirmationNeeded(rows, found);
    else expectRecovery(rows, found);
  }

  scenario('no acknowledged row is lost with the volume of the last primary', () =>
    recover("all killed at once, the last primary's volume lost", allAtOnce, lastPrimary));

  scenario('no acknowledged row is lost with the volume of the first member', () =>
    recover("all killed at once, member 0's volume lost", allAtOnce, firstMember));

  scenario('no acknowledged row is lost with the volume of the last primary, when the standbys died first', () =>
    recover("the standbys killed first, the last primary's volume lost", standbysFirst, lastPrimary));
});
