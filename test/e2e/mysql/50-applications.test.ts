// @engines mysql-9.7
import { engine, memberPods, settled } from '../helpers/engine';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { asOwner, asSuperuser, incarnations } from './members';

/** Statements of the kinds that migrations of frameworks and WordPress plugins run. */
const MIGRATION = `
  do get_lock('migration', 1);
  create table authors (id bigint not null, name varchar(50));
  alter table authors add primary key (id);
  create table books (id serial, author bigint, title text, fulltext (title), foreign key (author) references authors (id) on delete cascade);
  create table plugin_log (id int primary key) engine = MyISAM;
  create function shout(words text) returns text return upper(words);
  create trigger shouting before insert on authors for each row set new.name = shout(new.name);
  create procedure add_author() insert into authors values (1, 'ada');
  create view author_names as select name from authors;
  call add_author();
  do md5('a'), sha1('a');
  lock tables plugin_log write; insert into plugin_log values (1); unlock tables;
  create table copied (primary key (id)) as select * from authors;
  begin; create temporary table scratch select * from copied; commit;
  select * from author_names;
  drop view author_names; drop table books, authors, plugin_log, copied; drop function shout; drop procedure add_author`;

const numbers = (count: number): string => `with recursive n (i) as (select 1 union all select i + 1 from n where i < ${count})`;
const insert = (mebibytes: number): Promise<string> =>
  asOwner(`set cte_max_recursion_depth = 9999; insert into large (content) ${numbers(mebibytes)} select repeat(random_bytes(1024), 1024) from n`);

describe('the defaults of MySQL', () => {
  const ledger = underLoad({ after: () => asOwner('drop table if exists large') });

  scenario('let the owner run migrations', async () => {
    expect(await asOwner(MIGRATION)).toBe('ADA');
    await settled();
  });

  scenario('include named time zones on every member', async () => {
    for (const { metadata } of await memberPods()) {
      expect(await asSuperuser(metadata.name, "select hour(convert_tz('2030-07-01 12:00', 'UTC', 'Europe/Berlin'))")).toEqual([['14']]);
    }
  });

  scenario('reject a transaction above the limit, and no member restarts', async () => {
    const before = await incarnations();
    const limit = Number(await asOwner('create table large (id serial, content longblob); select @@group_replication_transaction_size_limit >> 20'));
    for (const [mebibytes, result] of [[limit - 1, /^$/], [100, /^ERROR 1197/], [2000, /^ERROR 1197/]] as const) {
      await ledger().steady();
      await ledger().mark(`${mebibytes} MiB`);
      const output = await insert(mebibytes);
      await ledger().waitForWrites();
      const { service } = await ledger().gap();
      print(50, `transaction of ${mebibytes} MiB with a limit of ${limit} MiB: ${output || 'committed'}; other writes paused ${service.toFixed(1)} s`);
      expect(output).toMatch(result);
      expect(service).toBeLessThanOrEqual(engine.pauses.update.budget);
    }
    const rows = await ledger().verify();
    print(50, `large transactions: ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(await incarnations()).toEqual(before);
  });

  scenario('take an import that fills all caches, and no member restarts', async () => {
    const before = await incarnations();
    const tenMebibytes = `insert into large (content) ${numbers(100)} select random_bytes(1024) from n, n m;`;
    expect(await asOwner('create table if not exists large (id serial, content longblob)')).toBe('');
    for (let i = 0; i < 2; i++) expect(await asOwner(tenMebibytes.repeat(20))).toBe('');
    await settled();
    expect(await incarnations()).toEqual(before);
  });

  scenario('reject a huge row and a million small rows, and no member restarts', async () => {
    const before = await incarnations();
    const row = (mebibytes: number) => asOwner(`insert into large (content) values (repeat(random_bytes(1024), ${mebibytes} * 1024))`);
    expect(await row(15)).toBe('');
    expect(await row(60)).toMatch(/^ERROR 1301/);
    expect(await asOwner(`insert into large (content) ${numbers(1000)} select repeat('x', 100) from n, n m`)).toMatch(/^ERROR (1197|3231)/);
    await settled();
    expect(await incarnations()).toEqual(before);
  });
});
