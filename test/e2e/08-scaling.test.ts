// @engines main
import { find } from './helpers/cluster';
import { engine, memberName, restore, switchOver } from './helpers/engine';
import { expectResized, resize } from './helpers/resize';
import { gaps, print, scenario } from './helpers/scenario';
import { underLoad } from './helpers/under-load';

const FEW = 3;
const MANY = 5;

describe('scaling the members under constant writes', () => {
  const ledger = underLoad({ members: MANY, patient: true, after: restore });

  async function scale(members: number, name: string): Promise<void> {
    const found = await resize(ledger(), name, members);
    print(8, `${name}: ${members} members settled after ${found.settled.toFixed(0)} s (primary ${found.primary}), `
      + `no stale slot or member after ${found.unregistered.toFixed(0)} s, `
      + `through the Service ${gaps([found.gap.service], engine.pauses.update)}, acked ${found.rows.acked}, lost ${found.rows.lost}`);
    expectResized(found);
  }

  const claimsAreKept = async (): Promise<void> => {
    for (let ordinal = 0; ordinal < MANY; ordinal++) {
      expect(await find(`persistentvolumeclaim/data-${memberName(ordinal)}`)).toMatchObject({ status: { phase: 'Bound' } });
    }
  };

  scenario('scales up from 3 to 5 members', () => scale(MANY, '3 to 5 members'));

  scenario('scales down from 5 to 3 members, and keeps the claims', async () => {
    await scale(FEW, '5 to 3 members');
    await claimsAreKept();
  });

  scenario('scales up with claims that hold old data', () => scale(MANY, '3 to 5 members on kept claims'));

  scenario('scales down when the primary is among the removed members', async () => {
    await switchOver(memberName(MANY - 1), MANY);
    await scale(FEW, '5 to 3 members, the primary among the removed ones');
    await claimsAreKept();
  });
});
