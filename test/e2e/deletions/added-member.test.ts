// @engines main
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
// @level round
import { HostSpread } from '../../../lib';
import { apply, resetNamespaces } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { memberName, settled } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { waitForNoReason } from '../helpers/wait-reason';
import { claimBesideFirstMember, claimUid, controllerLog } from './claims';

const synth = (members: number): string => synthCluster({ members, scheduling: { hostSpread: HostSpread.REQUIRED } });

describe('an added member whose volume is on the node of an older member', () => {
  beforeAll(resetNamespaces);

  scenario('gets a new claim, and the older member keeps its own', async () => {
    await startManifests(synth(1), 1);
    await claimBesideFirstMember(2);
    const [older, added] = [await claimUid(0), await claimUid(2)];

    await apply(synth(3));
    await settled(3);
    await waitForNoReason();

    expect(await controllerLog()).toContain(`move_added "${memberName(2)}"`);
    expect(await claimUid(0)).toBe(older);
    expect(await claimUid(2)).not.toBe(added);
  });
});
