// @engines postgresql-18
// @needs readme postgresql-17
// @set-up real/set-up.ts
// @level round
import { apply, exec, resetNamespaces } from '../helpers/cluster';
import { settled } from '../helpers/engine';
import { runOperation } from '../helpers/operation';
import { PREVIOUS, synthPrevious } from '../helpers/previous-version';
import { scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { underLoad } from '../helpers/under-load';
import { reportOf } from '../postgresql/backups';
import { synthDatabase } from '../postgresql/database-under-test';
import { asSuperuser } from '../postgresql/superuser';
import { NEW, OLD, PAUSE, ended, expectMajor, logs, record, removeColumnVersions, sql } from './orders';

const MEBIBYTES = Number(process.env.E2E_MEBIBYTES ?? 32);
/** A page has two rows, so that the table is filled with little WAL. */
const ROWS = MEBIBYTES * 256;
const BATCH = 65536;
const SCHEMA = `
  create table bulk (id int primary key, kind int, body text) with (fillfactor = 10);
  create statistics bulk_kinds on id, kind from bulk;
  create unlogged table scratch (id int primary key);
  create extension amcheck;
  create role manual login password 'manual';
  select lo_from_bytea(4711, 'large')`;
const KEPT = `select json_build_array(
  (select json_object_agg(rolname, rolpassword order by rolname) from pg_authid where rolcanlogin),
  (select json_object_agg(datname, array[datcollate, encoding::text] order by datname) from pg_database),
  current_setting('data_checksums'), current_setting('lc_monetary'), lo_get(4711), (select count(*) from bulk))`;

describe('an upgrade in place from PostgreSQL 17 to 18 under load', () => {
  const ledger = underLoad({
    perSecond: 30,
    patient: true,
    before: async () => {
      await resetNamespaces();
      await startManifests(process.env.E2E_BEFORE ? synthPrevious(PREVIOUS[0]) : synthDatabase(OLD));
      await sql(SCHEMA);
      for (let done = 0; done < ROWS; done += BATCH) {
        await sql(`insert into bulk select n, n % 7, repeat('x', 300) from generate_series(${done + 1}, ${Math.min(done + BATCH, ROWS)}) n`);
      }
      await settled();
    },
  });
  beforeAll(removeColumnVersions);

  scenario('leaves the primary alone if the check fails', async () => {
    await sql('create table unfit (handler regproc)');
    const { primary } = await settled();
    await runOperation(ledger(), 'a failed check', PAUSE, async () => {
      await apply(synthDatabase(NEW));
      return reportOf('orders', 'public.unfit.handler');
    });

    expect((await settled()).primary.metadata.uid).toBe(primary.metadata.uid);
    expect(await record()).toEqual({});
    await sql('drop table unfit');
  });

  scenario('loses no row, copies no replica, and keeps roles, passwords and locale', async () => {
    const before = await sql(KEPT);
    await runOperation(ledger(), 'major upgrade', PAUSE, async () => {
      await apply(synthDatabase(NEW));
      await ended('done');
      await expectMajor(18);
      return sql("select pg_size_pretty(pg_database_size('orders'))");
    });

    expect(await logs()).not.toMatch(/bootstrap from leader|running pg_rewind/);
    // while the clients waited, and in full afterwards
    expect(await sql("select analyze_count from pg_stat_user_tables where relname = 'bulk'")).toBe(2);
    for (const member of (await settled()).members) {
      expect((await asSuperuser(member, KEPT, 'orders'))[0][0]).toEqual(before);
      await asSuperuser(member, "select bt_index_check('ledger_pkey', true)", 'orders');
      expect(await exec(member, ['ls', '/var/lib/postgresql'])).not.toMatch(/upgrade|trial/);
    }
  });
});
