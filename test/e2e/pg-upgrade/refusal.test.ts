// @engines postgresql-18
// @needs readme postgresql-17
// @set-up real/set-up.ts
// @level round
import { apply, get, resetNamespaces, waitFor } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { synthDatabase } from '../postgresql/database-under-test';
import { NEW, OLD, SECONDS, sql } from './orders';

describe('an upgrade in place that the check refuses', () => {
  beforeAll(resetNamespaces);

  scenario('has failed in status as soon as the controller names the reason', async () => {
    await startManifests(synthDatabase(OLD, { members: 1 }), 1);
    await sql('create table unfit (callback regproc)');

    await apply(synthDatabase(NEW, { members: 1 }));
    await waitFor('the refusal', SECONDS, async () =>
      (await get('statefulset/orders')).metadata.annotations?.['cdk8s-patterns/why']?.includes('has failed'));

    const status = await runDocumented(['npx --no-install cdk8s-patterns status --name orders || true']);
    expect(status).toMatch(/UpgradeRefused[^]*1 failed/);
    expect(await sql('show server_version')).toMatch(/^17/);
  });
});
