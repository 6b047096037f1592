import { find, get, isReady, sleep } from '../cluster';
import { memberName, replaced, settled } from '../engine';
import { cordon, deleteByForce, uncordon } from '../faults';
import { expectNoLoss, rowSummary } from '../ledger';
import { print, scenario } from '../scenario';
import { underLoad } from '../under-load';
import { spreadMembers, deleteWithClaim } from '../volumes';
import { nodes } from './members';

/** Long enough for a wrong bootstrap. */
const OBSERVED_SECONDS = 45;

describe('loss of the first member\'s volume while another member is down', () => {
  const ledger = underLoad({ before: spreadMembers });
  const [first, second, third] = [0, 1, 2].map(memberName);

  scenario('the first member doesn\'t bootstrap a new cluster, and joins when there is a majority', async () => {
    await settled();
    const isReplaced = await get(`pod/${third}`);
    await ledger().steady();
    await ledger().mark('member 2 down, member 0 without its volume');
    await cordon(isReplaced.spec.nodeName);
    let [ready, known] = [true, [] as string[]];
    try {
      await deleteByForce(third);
      await replaced(isReplaced);
      await deleteWithClaim(first);
      await sleep(OBSERVED_SECONDS);
      ready = isReady(await get(`pod/${first}`));
      known = (await nodes(second)).map(({ name }) => name).sort();
      expect((await find(`pod/${third}`))?.status.phase).toBe('Pending');
    } finally {
      await uncordon(isReplaced.spec.nodeName);
    }
    const began = Date.now();
    await settled();
    const healed = (Date.now() - began) / 1000;
    await ledger().waitForWrites();
    const rows = await ledger().verify();
    print(42, `an empty first member and one of two others: ${ready ? 'ready' : 'not ready'} for ${OBSERVED_SECONDS} s, `
      + `members of the cluster meanwhile: ${known.join(', ')}; recovered ${healed.toFixed(0)} s after the other member could be scheduled; ${rowSummary(rows)}`);
    expectNoLoss(rows);
    // the first member may be missing: to join, it has its previous membership removed
    expect(known).toEqual(expect.arrayContaining([second, third]));
    expect(ready).toBe(false);
  });
});
