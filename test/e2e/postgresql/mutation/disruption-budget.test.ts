// @engines postgresql-18
// @needs readme postgresql-17
// @mutates 17-two-drains
import { kubectl } from '../../helpers/cluster';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { settled } from '../../helpers/engine';
import { scenario } from '../../helpers/scenario';
import { applyShop } from '../../helpers/shop';
import { evictTogether, expectOneAtATime } from '../evictions';

describe('mutation: eviction of all members at the same time', () => {
  afterAll(async () => {
    await applyShop();
    await settled();
  });

  scenario('detects a missing PodDisruptionBudget', async () => {
    await settled();
    const one = await evictTogether();
    await expectPasses('PodDisruptionBudget', () => expectOneAtATime(one));
    await settled();
    await kubectl(['delete', 'poddisruptionbudget/orders']);
    const all = await evictTogether();
    await expectDetected('PodDisruptionBudget deleted', () => expectOneAtATime(all));
  });
});
