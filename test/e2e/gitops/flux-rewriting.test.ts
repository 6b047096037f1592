// @engines postgresql-18
// @needs flux readme postgresql-17 valkey-9.1 s3 monitoring-definitions
// @set-up deploy/set-up.ts
import { NAMESPACE, kubectl } from '../helpers/cluster';
import { installStoreSecret, newPrefix } from '../helpers/object-store';
import { scenario } from '../helpers/scenario';
import { Delivery } from './delivery';
import { flux } from './flux';
import { commitWith, describeRewriting, webContainer } from './rewriting';

const delivery = new Delivery(flux);
const shop = { version: 2, backups: newPrefix(), hasValkey: true, region: '${REGION}', text: '${TEXT}' };

async function substitute(variables: object): Promise<void> {
  const patch = JSON.stringify({ spec: { postBuild: { substitute: variables } } });
  await kubectl(['-n', flux.namespace, 'patch', flux.resource, NAMESPACE, '--type=merge', '-p', patch]);
  await commitWith(delivery, {}, shop);
}

const region = async () => (await webContainer()).env.find(({ name }: any) => name === 'REGION').value;

describeRewriting(delivery);

scenario('an unknown variable is named, and nothing is applied', async () => {
  await substitute({ TEXT: 'first' });

  await delivery.expectMessage(/variable not set.{0,30}REGION/);
  expect(await region()).toBe('north');
});

scenario('substitution reaches the variables of an app, beside a dashboard, backups and Valkey', async () => {
  await installStoreSecret();
  for (const REGION of ['south', 'east']) {
    await substitute({ REGION });

    await delivery.expectHealthy([]);
    expect(await region()).toBe(REGION);
  }
});

scenario('a changed variable in a file is rejected, and no workload is applied', async () => {
  await substitute({ REGION: 'west', TEXT: 'second' });

  await delivery.expectMessage(/ConfigMap.*field is immutable/);
  expect(await region()).toBe('east');
});
