// @engines postgresql-18
// @needs readme postgresql-17
// @mutates 12-lost-volume postgresql/13-forked-member postgresql/22-pending-member
import { HostSpread } from '../../../../lib';
import { expectRecovery, killAll, standbysFirst } from '../../helpers/kill-all';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { restore, rolled, settled } from '../../helpers/engine';
import { Ledger } from '../../helpers/ledger';
import { scenario } from '../../helpers/scenario';
import { applyShop } from '../../helpers/shop';
import { spreadMembers } from '../../helpers/volumes';
import { expectReinitialised, forkTimeline, breakMember } from '../broken-member';
import { withoutController } from '../controller';
import { aReplica, makeUnschedulable, expectScheduled } from '../unschedulable-member';
import { failOverManually } from '../manual-failover';

async function lostPrimary(ledger: Ledger): Promise<() => Promise<void>> {
  await spreadMembers();
  const before = await settled();
  const killed = await killAll(ledger, 'standbys killed first', standbysFirst, before.primary.metadata.name, before);
  if (killed.writable === Infinity) await failOverManually();
  await killed.anotherVolume();
  await settled();
  return async () => expectRecovery(await ledger.verify(), [killed]);
}

async function forked(ledger: Ledger): Promise<() => void> {
  const found = await breakMember(ledger, 'forked', forkTimeline);
  return () => expectReinitialised(found);
}

async function pending(ledger: Ledger): Promise<() => Promise<void>> {
  const found = await makeUnschedulable(ledger, 'a pending member', aReplica);
  return () => expectScheduled(found);
}

describe('mutation of scenarios 12, 13 and 22: no controller', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    await spreadMembers();
    await settled();
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    await ledger?.close();
    await restore();
  });

  scenario('detects a missing primary after the loss of the last one with its volume', async () => {
    await expectPasses('with the controller: last primary lost', await lostPrimary(ledger));
    await withoutController();
    await expectDetected('no controller: last primary lost', await lostPrimary(ledger));
    await restore();
  });

  scenario('detects a member that doesn\'t rejoin', async () => {
    await expectPasses('with the controller: forked member', await forked(ledger));
    await withoutController();
    await expectDetected('no controller: forked member', await forked(ledger));
    await restore();
  });

  scenario('detects a member that can\'t be scheduled', async () => {
    await spreadMembers();
    await applyShop({ hostSpread: HostSpread.REQUIRED });
    await rolled();
    await expectPasses('with the controller: pending member', await pending(ledger));
    await withoutController();
    await expectDetected('no controller: pending member', await pending(ledger));
  });
});
