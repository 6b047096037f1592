// @engines postgresql-18
// @needs django readme postgresql-17
import { DatabasePrivileges, PostgresqlEngineProps } from '../../../lib';
import { apply, exec, kubectl, sleep, waitFor } from '../helpers/cluster';
import { engine, memberPods, restore, rolled, rollout, settled } from '../helpers/engine';
import { runOperation } from '../helpers/operation';
import { print, scenario, scenarioIf } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { primaryOf, psql, startTools, synthDatabase } from './database-under-test';
import { DJANGO_PYTHON, djangoAdmin } from './django';
import { patroni } from './patroni';
import { asSuperuser, valueOf } from './superuser';

const SECONDS = 180;
const users = [
  { name: 'reader', privileges: DatabasePrivileges.READ_ONLY, connectionLimit: 5, searchPath: ['app', 'public'] },
  { name: 'writer', privileges: DatabasePrivileges.READ_WRITE },
  { name: 'migrator', privileges: DatabasePrivileges.OWNER },
];

const declare = (props: Partial<PostgresqlEngineProps> = {}): Promise<string> => apply(synthDatabase(
  { parameters: { timezone: 'Europe/Berlin' }, extensions: [{ name: 'pg_stat_statements' }], ...props }, { databases: [{ name: 'orders', users }] }));

describe('declared users, extensions and settings under constant writes', () => {
  const ledger = underLoad({
    perSecond: 30,
    before: async () => {
      await declare();
      await rolled();
      await startTools();
    },
    after: async () => process.env.E2E_KEEP ?? restore(),
  });

  scenario('users have their privileges on the objects of a later migration', async () => {
    await waitFor('the migration', SECONDS, () => psql(`drop schema if exists app cascade; create schema app;
      create extension if not exists pgcrypto; create extension if not exists citext; create extension if not exists "uuid-ossp";
      select pg_advisory_xact_lock(1); create table app.items (id serial, name citext); comment on schema public is 'migrated';
      create function app.keep() returns trigger language plpgsql as 'begin return new; end';
      create trigger keep before insert on app.items for each row execute function app.keep(); select from pg_stat_statements`, 'orders-user-migrator'));
    await psql("insert into app.items (name) values ('tea')", 'orders-user-writer');
    expect(await psql('select name from items', 'orders-user-reader')).toBe('tea');
    await expect(psql('delete from items', 'orders-user-reader')).rejects.toThrow('permission denied');
    await expect(psql('drop table app.items', 'orders-user-writer')).rejects.toThrow('must be owner');
  });

  scenarioIf(DJANGO_PYTHON !== undefined, 'E2E_DJANGO_PYTHON is not set', 'the owner runs and reverts the migrations of Django', async () => {
    const applied = (await djangoAdmin('migrate')).match(/Applying .* OK/g);
    expect(Number(await psql('select count(*) from auth_permission', 'orders-user-reader'))).toBeGreaterThan(0);
    expect(await djangoAdmin('migrate', 'contenttypes', 'zero')).toContain('Unapplying auth.0001_initial... OK');
    print(51, `${applied!.length} migrations of Django ran as the owner`);
  });

  scenario('manual changes survive a restart of the controller', async () => {
    const primary = await primaryOf();
    const name = `manual_${Date.now()}`;
    await asSuperuser(primary, `create database ${name} owner orders`);
    await asSuperuser(primary, `create role ${name}; grant ${name} to reader; alter role writer createdb connection limit 9;
      grant insert on ledger to reader; revoke select on watched from "orders:read-only"; grant temporary on database orders to public`, 'orders');
    await patroni(primary, 'PATCH', '/config', { postgresql: { parameters: { log_recovery_conflict_waits: 'on' } } });
    const dump = (): Promise<string> => exec(primary, ['sh', '-c', 'pg_dumpall --schema-only | grep -v restrict']);
    const before = await dump();
    await kubectl(['delete', 'pod', '-l', 'app.kubernetes.io/instance=orders,app.kubernetes.io/component=controller']);
    await rollout('orders-controller');
    await waitFor('the provisioning', SECONDS, async () => /provision.*done/s.test(await kubectl(['logs', 'deployment/orders-controller'])));
    expect(await dump()).toBe(before);
    expect(await valueOf(primary, 'show log_recovery_conflict_waits')).toBe('on');
    print(51, `${before.split('\n').length} lines of pg_dumpall and a manual parameter are unchanged`);
  });

  scenario('a transaction above the memory limit fails alone', () => runOperation(ledger(), '2 GB in memory', engine.pauses.update, async () => {
    const started = "select backend_start from pg_stat_activity where backend_type = 'checkpointer'";
    const before = await valueOf(await primaryOf(), started);
    await expect(psql('create temp table big as select array_agg(repeat(i::text, 10000)) from generate_series(10000, 50000) i')).rejects.toThrow('out of memory');
    expect(await valueOf(await primaryOf(), started)).toBe(before);
    return 'ERROR: out of memory, no restart';
  }));

  scenario('rejected settings are reported, and the members keep the previous ones', () => runOperation(ledger(), 'rejected settings', engine.pauses.update, async () => {
    const uids = (await memberPods()).map((pod) => pod.metadata.uid);
    await declare({ parameters: { 'timezone': 'Mars/Olympus', 'pg_stat_statements.max': '1' }, initdb: { icuLocale: 'de-DE' } });
    const reason = await waitFor('the report', SECONDS, () => waitForReason('Mars/Olympus', 'pg_stat_statements.max', 'initdb.icuLocale'));
    for (const member of (await settled()).members) expect(await valueOf(member, 'show timezone')).toBe('Europe/Berlin');
    await sleep(10);
    expect((await memberPods()).filter((pod) => !uids.includes(pod.metadata.uid))).toHaveLength(1);
    expect(await kubectl(['get', 'events'])).toMatch(/SettingRejected/);
    await declare();
    await rolled();
    await waitForNoReason();
    return reason;
  }));
});
