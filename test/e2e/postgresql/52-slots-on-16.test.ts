// @engines postgresql-18
// @needs postgresql-16 readme postgresql-17
import { PostgresLogicalSlot, PostgresVersion } from '../../../lib';
import { apply, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { engine, replaced, settled, switchOver } from '../helpers/engine';
import { deleteByForce } from '../helpers/faults';
import { runOperation } from '../helpers/operation';
import { scenarioIf } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { startManifests } from '../helpers/start-app';
import { underLoad } from '../helpers/under-load';
import { primaryOf, synthDatabase } from './database-under-test';
import { asSuperuser, valueOf } from './superuser';

const HAS_IMAGE = process.env.E2E_POSTGRES_16 !== undefined;
const SECONDS = 240;

const manifests = (logicalSlots: PostgresLogicalSlot[]): string => synthDatabase({ version: PostgresVersion.V16, logicalSlots });
const slot = (name: string): PostgresLogicalSlot => ({ name, database: 'orders', plugin: 'test_decoding' });
const column = async (sql: string): Promise<string[]> => (await asSuperuser(await primaryOf(), sql, 'orders')).map(([value]) => String(value));
const ids = (): Promise<string[]> => column('select id::text from ledger');
const changes = (verb: 'get' | 'peek', name: string): Promise<string[]> =>
  column(`select substring(data from 'ledger: INSERT: id[^:]*:\\D?(\\d+)') from pg_logical_slot_${verb}_changes('${name}', null, null)`);

async function permanentOnAllMembers(name: string): Promise<void> {
  await waitFor(`Patroni to maintain ${name}`, SECONDS, async () => (await kubectl(['get', 'configmap/orders-leader', '-o', 'jsonpath={.metadata.annotations.slots}'])).includes(name));
  const sql = `select count(*) from pg_replication_slots where slot_name = '${name}' and not conflicting`;
  for (const member of (await settled()).members) await waitFor(`${name} on ${member}`, SECONDS, async () => Number(await valueOf(member, sql)) === 1);
}

withOwnApp();

describe('logical slots of PostgreSQL 16 under constant writes', () => {
  const ledger = HAS_IMAGE ? underLoad({
    perSecond: 30,
    before: async () => {
      await resetNamespaces();
      await startManifests(manifests([slot('live')]));
      await permanentOnAllMembers('live');
    },
  }) : undefined;
  const scenario = (name: string, body: () => Promise<void>): void => scenarioIf(HAS_IMAGE, 'E2E_POSTGRES_16 is not set', name, body);
  const consumed = new Set<string>();
  let earlier: Set<string>;

  async function checkSlots(): Promise<string> {
    for (const name of ['live', 'idle']) await permanentOnAllMembers(name);
    const written = await ids();
    (await changes('get', 'live')).forEach((id) => consumed.add(id));
    const retained = new Set(await changes('peek', 'idle'));
    expect(written.filter((id) => !consumed.has(id) || !(retained.has(id) || earlier.has(id)))).toEqual([]);
    return `no slot lacks any of ${written.length} rows`;
  }

  scenario('are added without stopping all replicas', () => runOperation(ledger!(), 'a slot added', engine.pauses.update, async () => {
    await apply(manifests([slot('live'), slot('idle')]));
    await permanentOnAllMembers('idle');
    earlier = new Set(await ids());
    const result = await checkSlots();
    for (const member of (await settled()).members) expect(await kubectl(['logs', member])).not.toMatch(/Copying logical slots.*idle/);
    return result;
  }));

  scenario('survive a forced failover', () => runOperation(ledger!(), 'forced failover', engine.pauses.lockExpiry, async () => {
    const { primary } = await settled();
    await deleteByForce(primary.metadata.name);
    await replaced(primary);
    return checkSlots();
  }));

  scenario('survive a switchover', () => runOperation(ledger!(), 'switchover', engine.pauses.lockExpiry, async () => {
    const { primary, members } = await settled();
    await switchOver(members.find((name) => name !== primary.metadata.name)!);
    return checkSlots();
  }));
});
