import { Size } from 'cdk8s';
import { DatabaseEngine } from '../../../lib';
import { waitFor } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { POSTGRES_VERSION } from '../engines/images';
import { asSuperuser, valueOf } from '../postgresql/superuser';
import { DEADLOCKS, Incidents, POSTGRESQL_COMMANDS, withPassword } from './incidents';

const MAX_CONNECTIONS = 30;
/** Autovacuum would repair the age that the scenario writes into the catalog. */
const parameters = {
  max_connections: String(MAX_CONNECTIONS), wal_level: 'logical', max_slot_wal_keep_size: '256MB', autovacuum: 'off', deadlock_timeout: '100ms',
};
const AGE = 1_550_000_000;

const asApp = (pod: string, script: string): Promise<string> =>
  withPassword(pod, 'orders', `sql() { PGPASSWORD=$0 psql -h orders-primary -U orders -c "$1"; }; ${script}`);

async function createSlot(primary: string, name: string): Promise<void> {
  await asSuperuser(primary, `select pg_create_logical_replication_slot('${name}', 'pgoutput')`);
  // 160 MiB
  await asSuperuser(primary, 'select pg_logical_emit_message(true, \'e2e\', \'\'), pg_switch_wal() from generate_series(1, 10)');
  await asSuperuser(primary, 'checkpoint');
}

export const POSTGRESQL: Incidents = {
  engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION, parameters }),
  databases: ['orders'],
  size: Size.mebibytes(512),
  alerts: ['ConnectionsNearlyFull', 'LongTransaction', 'VacuumBehind', 'Wraparound', 'SlotRetainsWal', 'SlotLost', 'Deadlocks', 'MetricsMissing']
    .map((name) => `Postgresql${name}`),
  collected: 'pg_scrape_collector_success',
  diagnoses: [/pg_sleep\(3000\)/, /deadlock detected/, /can't collect the metrics sizes of orders-\d: .*statement timeout/],

  async prepare(primary) {
    await asApp(primary, `sql 'create table visits as select generate_series(1, 2) id' || exit
      (exec > /dev/null 2>&1; sql 'select pg_sleep(3000)') &`);
  },

  async cause(primary) {
    await asSuperuser(primary, `alter function pg_database_size(oid) rename to real_size;
      create function pg_catalog.pg_database_size(oid) returns bigint language sql as 'select 1 from pg_sleep(100)'`);
    await createSlot(primary, 'lost');
    await createSlot(primary, 'idle');
    const lock = (id: number) => `select from visits where id = ${id} for update`;
    await asApp(primary, `for i in $(seq ${DEADLOCKS}); do
      sql '${lock(1)}; select pg_sleep(1); ${lock(2)}' & sql '${lock(2)}; select pg_sleep(1); ${lock(1)}'; wait; done`);
    await asSuperuser(primary, `update pg_database set datfrozenxid = (txid_current() + ${2 ** 32 - AGE})::text::xid where datname = 'orders'`);
  },

  async exhaustConnections(primary) {
    await waitFor('the server to reject the app', 60, async () => /slots are reserved/.test(await asApp(primary,
      'for i in $(seq 7); do (exec > /dev/null 2>&1; sql \'select pg_sleep(2000)\') & done; sleep 2; sql \'\' 2>&1 || true')));
  },

  async resolve(primary) {
    await asSuperuser(primary, `drop function pg_database_size(oid); alter function real_size rename to pg_database_size;
      select pg_terminate_backend(pid) from pg_stat_activity where query = 'select pg_sleep(2000)'; select pg_drop_replication_slot('lost')`);
    const session = await valueOf(primary, 'select pid from pg_stat_activity where query = \'select pg_sleep(3000)\'');
    return runDocumented([`POD=${primary} SESSION=${session} SLOT=idle`, POSTGRESQL_COMMANDS]);
  },
};
