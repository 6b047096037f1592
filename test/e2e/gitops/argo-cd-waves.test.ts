// @engines postgresql-18
// @needs argo-cd readme postgresql-17
// @set-up deploy/set-up.ts
import { get, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { scenario } from '../helpers/scenario';
import { argoCd } from './argo-cd';
import { Delivery, SECONDS } from './delivery';
import { Shop, synthShop } from './shop';
import { expectRuns } from './shop-data';

const delivery = new Delivery(argoCd({ forWaves: true }));
const REJECTED = { parameters: { shared_preload_libraries: 'nowhere' } };

const commit = (shop: Shop) => delivery.commit((dist) => synthShop(dist, shop));
const generation = async () => (await get('deployment/orders-controller')).metadata.generation!;

scenario('the first sync with waves runs a BootstrapJob', async () => {
  await commit({ version: 1, ordering: 'argoCd' });

  await delivery.expectHealthy();
  await expectRuns([1]);
});

scenario('a rejected setting holds back its correction until the timeout of the manual', async () => {
  const before = await generation();
  await commit({ version: 1, ordering: 'argoCd', ...REJECTED });
  await waitFor('the broken commit', SECONDS, async () => await generation() > before);
  const broken = await generation();

  await commit({ version: 1, ordering: 'argoCd' });

  await delivery.expectMessage(/triggered by controller sync timeout/);
  await waitFor('the correction', SECONDS, async () => await generation() > broken);
  delivery.print('the correction is applied');
  expect(delivery.secondsSinceCommit).toBeLessThan(300);
  await delivery.expectHealthy();
});

scenario('without the ordering and the waves of old Jobs, a sync ends in spite of a rejected setting', async () => {
  await commit({ version: 2 });
  await delivery.expectHealthy();
  await runDocumented(documentedCommands('how-to/argo-cd.md', 'Sync waves'));

  await commit({ version: 2, ...REJECTED });

  await waitFor('the end of the sync', 200, async () => delivery.reports.some(({ operationState: sync }) =>
    sync?.syncResult?.revision === delivery.repository.revision && sync.phase === 'Succeeded'));
  await expectRuns([1, 2]);
});
