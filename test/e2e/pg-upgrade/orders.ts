import { PostgresVersion } from '../../../lib';
import { get, kubectl, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { memberPods, rolled } from '../helpers/engine';
import { primaryOf } from '../postgresql/database-under-test';
import { asSuperuser, valueOf } from '../postgresql/superuser';

export const OLD = { version: PostgresVersion.V17 };
export const NEW = { version: PostgresVersion.V18, upgradeFrom: PostgresVersion.V17 };
export const SECONDS = 420;
export const PAUSE = { expected: 30, budget: 60 };

export const documented = (heading: string): Promise<string> =>
  runDocumented(documentedCommands('how-to/postgresql-upgrade.md', heading).map((block) => block.replace(/stock/g, 'orders')));

export const sql = async (text: string): Promise<any> => (await asSuperuser(await primaryOf(), text, 'orders'))[0]?.[0];

/** PostgreSQL 17.12 gives columns an internal option that 18.6 rejects, and a stand-in of 18.7 may have that release. */
export async function removeColumnVersions(): Promise<void> {
  for (const database of ['orders', 'postgres']) {
    await asSuperuser(await primaryOf(), "update pg_attribute set attoptions = null where attoptions::text ~ 'pg_attver'", database);
  }
}

/** The record of the upgrade. */
export const record = async (): Promise<{ phase?: string; primary: string; reason: string }> =>
  JSON.parse((await get('configmap/orders-config')).metadata.annotations?.['cdk8s-patterns/upgrade'] ?? '{}');

/** Waits until the attempt has ended, and expects this end. */
export async function ended(expected: 'done' | 'returned'): Promise<void> {
  await waitFor('the end of the upgrade', SECONDS, async () => ['done', 'returned'].includes((await record()).phase!));
  const { phase, reason } = await record();
  expect(`${phase}: ${reason}`).toMatch(`${expected}:`);
}

export async function expectMajor(major: number, members = 3): Promise<void> {
  for (const member of (await rolled(members)).members) {
    expect(parseInt(await valueOf(member, 'show server_version'))).toBe(major);
  }
}

export const logs = async (): Promise<string> =>
  (await Promise.all((await memberPods()).map(({ metadata }) => kubectl(['logs', metadata.name, '-c', 'postgresql'])))).join('');
