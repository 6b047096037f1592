// @engines postgresql-18
// @needs readme postgresql-17
// @mutates operations/members
import { MEMBERS, restore } from '../../helpers/engine';
import { expectDetected, expectPasses } from '../../helpers/mutation';
import { expectResized, resize } from '../../helpers/resize';
import { scenario } from '../../helpers/scenario';
import { underLoad } from '../../helpers/under-load';
import { withoutController } from '../controller';

const MORE = 5;

const controllerless = (object: any): void => {
  if (object.kind === 'Deployment' && object.metadata.name === 'orders-controller') object.spec.replicas = 0;
};

describe('mutation of the scale-down in operations/members: no controller', () => {
  const ledger = underLoad({ members: MORE, after: restore });

  scenario('detects replication slots of removed members', async () => {
    await resize(ledger(), 'scaled up', MORE);
    const tidied = await resize(ledger(), 'scaled down', MEMBERS);
    await expectPasses('with the controller: scaling down', () => expectResized(tidied));

    await resize(ledger(), 'scaled up again', MORE);
    await withoutController();
    const left = await resize(ledger(), 'scaled down without the controller', MEMBERS, { change: controllerless });
    await expectDetected('no controller: scaling down', () => expectResized(left));
    expect(left.unregistered).toBe(Infinity);
  });
});
