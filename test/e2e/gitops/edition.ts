import { get, list, waitFor } from '../helpers/cluster';
import { scenario } from '../helpers/scenario';
import { Delivery, SECONDS } from './delivery';
import { Shop, synthShop } from './shop';
import { MEMBERS, expectRuns } from './shop-data';
import type { Tool } from './tool';

const OLD: Shop = { version: 1, members: 1, lacksEdition: true, jobs: { import: {}, migrate: {} } };
/** With the props that `diff` advises. */
const NEW: Shop = {
  ...OLD,
  lacksEdition: false,
  jobs: {
    import: { runtimeDefaults: false },
    migrate: { runtimeDefaults: false, toolsImage: 'docker.io/library/python:3.13.9-alpine3.22' },
  },
};

const uidsOf = async (kind: string, selector: string): Promise<string[]> =>
  (await list(kind, selector)).map(({ metadata }) => metadata.uid);
const jobs = (): Promise<string[]> => uidsOf('jobs', 'app.kubernetes.io/instance in (import, migrate)');

export function describeEdition(tool: Tool): void {
  const delivery = new Delivery(tool);
  const commit = (shop: Shop): Promise<void> => delivery.commit((dist) => synthShop(dist, shop));

  async function expectOneCommit(what: string, shop: Shop): Promise<void> {
    const before = await jobs();

    await commit(shop);

    // no pod changes, so the tool can't see that the controller reports in its new place only after its next loop
    await delivery.expectHealthy([delivery.repository.dist, '--wait', '--timeout=30s']);
    expect([before.length, await jobs()]).toEqual([2, before]);
    await expectRuns([1]);
    delivery.print(`the edition is ${what}: healthy`);
  }

  scenario('one commit sets the edition, and another removes it, and neither replaces a member or a Job', async () => {
    await commit(OLD);
    await delivery.expectHealthy();
    const member = await uidsOf('pods', MEMBERS);

    await expectOneCommit('set', NEW);
    await expectOneCommit('removed', OLD);

    expect([member.length, await uidsOf('pods', MEMBERS)]).toEqual([1, member]);
  });

  scenario('one commit sets it, and corrects a rejected setting', async () => {
    await commit({ ...OLD, parameters: { shared_preload_libraries: 'nowhere' } });
    await waitFor('the rejection', SECONDS, async () =>
      (await get('statefulset/orders')).metadata.annotations?.['cdk8s-patterns/apply-failed']);

    await expectOneCommit('set after a rejected setting', NEW);
  });
}
