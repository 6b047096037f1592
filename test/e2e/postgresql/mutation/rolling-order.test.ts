// @engines postgresql-18
// @needs readme postgresql-17
// @mutates 07-update
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { MEMBERS, memberName, restore, switchOver } from '../../helpers/engine';
import { Ledger } from '../../helpers/ledger';
import { scenario } from '../../helpers/scenario';
import { applyShop } from '../../helpers/shop';
import { synth } from '../../helpers/shop-under-test';
import { expectUpdated, update } from '../../helpers/update';
import { withoutController } from '../controller';

/** Updates members in the order of their ordinals, which is the default of a StatefulSet. */
const byNumber = (object: any): void => {
  if (object.kind === 'StatefulSet') object.spec.updateStrategy = { type: 'RollingUpdate' };
  if (object.kind === 'Deployment' && object.metadata.name === 'orders-controller') object.spec.replicas = 0;
};

const hasAll = async (): Promise<boolean> => true;

describe('mutation of scenario 7: rolling update of the members', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    await ledger?.close();
    await restore();
  });

  scenario('detects an update in the order of the ordinals, with more than one switchover', async () => {
    await switchOver(memberName(MEMBERS - 1));
    const inOrder = await update(ledger, 'replicas first', synth({ memoryMi: 1100 }), hasAll);
    await expectPasses('replicas first, the primary last', () => expectUpdated(inOrder));
    await withoutController();
    await applyShop({ memoryMi: 1100, change: byNumber });
    await switchOver(memberName(MEMBERS - 1));
    const byNumbers = await update(ledger, 'by ordinals', synth({ memoryMi: 1200, change: byNumber }), hasAll);
    await expectDetected('members updated by ordinal', () => expectUpdated(byNumbers));
  });
});
