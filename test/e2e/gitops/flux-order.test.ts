// @engines postgresql-18
// @needs flux readme postgresql-17
// @set-up deploy/set-up.ts
import { list } from '../helpers/cluster';
import { scenario } from '../helpers/scenario';
import { Delivery } from './delivery';
import { flux } from './flux';
import { synthShop } from './shop';
import { expectRuns } from './shop-data';
import { documented } from './tool';

const delivery = new Delivery(flux);
delivery.adapt = (objects) =>
  [...objects.filter(({ kind }) => kind !== 'Kustomization'), ...documented(flux, 'Migrations with dependsOn')];

scenario('with dependsOn, each version of the app is applied after its migration', async () => {
  for (const version of [1, 2]) {
    await delivery.commit((dist) => synthShop(dist, { version, ordering: 'flux' }));

    await delivery.expectHealthy();
    const migrated = (await list('jobs', 'app.kubernetes.io/instance=migrate')).map((job) => job.status.completionTime);
    const applied = (await list('replicasets', 'app.kubernetes.io/instance=web'))
      .map(({ metadata }) => metadata.creationTimestamp!);
    expect(applied.sort().map((time, i) => time >= migrated.sort()[i])).toEqual(Array(version).fill(true));
  }
  await expectRuns([1, 2]);
});
