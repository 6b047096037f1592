// @engines all
// @level smoke
import { REJOINED } from './helpers/time-budgets';
import { underBusyLoad } from './helpers/busy-nodes';
import { FullStop, Stop, WRITABLE, deleted, expectRejoined, scaled, stopAll } from './helpers/full-shutdown';
import { rowSummary } from './helpers/ledger';
import { print, repeats, scenario, withinBudget } from './helpers/scenario';

const TIMES = repeats(10);
/** Inserts per second of each of the two loads. */
const PER_SECOND = 500;

describe('graceful shutdown of all members, after which the last primary can\'t be scheduled', () => {
  const ledger = underBusyLoad({ perSecond: PER_SECOND });

  async function recover(name: string, stop: Stop): Promise<void> {
    const found: FullStop[] = [];
    for (let i = 0; i < TIMES; i++) found.push(await stopAll(ledger(), `${name} ${i}`, stop));
    const [writable, streaming] = [found.map((f) => f.writable), found.map((f) => f.streaming)];
    const rows = await ledger().verify();
    print(11, `${name}, the last primary's node cordoned: writable without it ${withinBudget(writable, WRITABLE)}; `
      + `then it was scheduled and streamed, ${withinBudget(streaming, REJOINED)}; ${rowSummary(rows)}`);
    expectRejoined(rows, found);
  }

  scenario('is writable without the last primary, which rejoins later: all pods deleted', () => recover('all pods deleted', deleted));

  scenario('is writable without the last primary, which rejoins later: scaled to zero and back', () =>
    recover('scaled to 0 and back', scaled));
});
