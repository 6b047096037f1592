// @engines main
import { engine, restore } from './helpers/engine';
import type { Change } from './helpers/engine-under-test';
import { gaps, print, scenario } from './helpers/scenario';
import { switchoverCount } from './helpers/switchovers';
import { underLoad } from './helpers/under-load';
import { expectUpdated, update } from './helpers/update';

const { update: pause } = engine.pauses;

describe('rolling update of the members under constant writes', () => {
  const ledger = underLoad({ after: restore });

  async function survive({ name, manifests, has }: Change): Promise<void> {
    const found = await update(ledger(), name, manifests(), has);
    const { seconds, replacedMembers, switchovers, gap, rows } = found;
    print(7, `${name}: ${replacedMembers} members replaced in ${seconds.toFixed(0)} s, switchovers ${switchoverCount(switchovers)}, `
      + `through the Service ${gaps([gap.service], pause)}, `
      + `by member names ${gaps([gap.members], pause)}, acked ${rows.acked}, lost ${rows.lost}`);
    expectUpdated(found);
  }

  for (const change of engine.changes) scenario(`loses no row, and a database switches over at most once: ${change.name}`, () => survive(change));
});
