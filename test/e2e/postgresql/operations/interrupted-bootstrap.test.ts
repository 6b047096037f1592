// @engines postgresql-18
// @needs readme postgresql-17
import { UP } from '../../helpers/time-budgets';
import { apply, exec, get, kubectl, resetNamespaces, waitFor } from '../../helpers/cluster';
import { MEMBERS, engine, memberPods, settled } from '../../helpers/engine';
import { deleteByForce } from '../../helpers/faults';
import { print, scenario } from '../../helpers/scenario';
import { withOwnApp } from '../../helpers/shared-app';
import { transformManifests } from '../../helpers/transform';
import { synthDatabase } from '../database-under-test';

const DATA = '/var/lib/postgresql/pgdata';

/** The last step of a bootstrap usually takes less than a second. */
function prolongLastStep({ data }: any): void {
  if (data?.['patroni.yml']) data['patroni.yml'] = data['patroni.yml'].replace(/^"?bootstrap"?:$/m, '$&\n  post_bootstrap: sh -c "sleep 10"');
}

const waitForFile = (pod: string, ...test: string[]): Promise<boolean> =>
  waitFor(`${test.join(' ')} on ${pod}`, UP.expected, () => exec(pod, ['test', ...test]).then(() => true));

withOwnApp();

describe('a bootstrap that is interrupted before Patroni has created its users', () => {
  scenario('is repeated', async () => {
    await resetNamespaces();
    await apply(transformManifests(synthDatabase({}), prolongLastStep));
    const first = await waitFor('a member that bootstraps', UP.expected, async () =>
      (await memberPods()).find(engine.lifecycle!.isBootstrapping)?.metadata.name);
    await waitForFile(first, '-e', `${DATA}/patroni.dynamic.json`);
    expect((await get('configmap/orders-config')).metadata.annotations!.initialize).toBe('');

    const began = Date.now();
    await deleteByForce(first);
    const { members } = await settled(MEMBERS, 2 * UP.expected);

    print('operations', `${first} force-deleted in the last step of the bootstrap: healthy after ${((Date.now() - began) / 1000).toFixed(0)} s`);
    expect(await kubectl(['logs', first])).toContain(`to ${DATA}.interrupted-`);
    for (const member of members) await waitForFile(member, '!', '-e', `${DATA}.pending`);
  });
});
