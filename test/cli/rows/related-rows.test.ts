import { writeRows } from '../../../lib/cli/databases/past/rows/write-rows';
import { callWith, podOf, written } from './commands';
import { describeWithServers } from './servers';

describeWithServers('--rows among related tables', (pair) => {
  const isMysql = pair.engine === 'mysql';
  /** A foreign key as Django creates it. */
  const refers = (column: string, table: string) =>
    `${column} int, foreign key (${column}) references ${table} (id)${isMysql ? '' : ' deferrable initially deferred'}`;
  const values = (query: string) => pair.live.sql(`${query};`).replace(/[|\t]/g, ':').split('\n').join(' ');
  const script = (tables: string[], { allow = [] as string[], withoutTriggers = false, hasPrimary = true } = {}) =>
    written((output) => writeRows(podOf(pair.past), hasPrimary ? podOf(pair.live) : undefined,
      { tables, withoutTriggers, output }, callWith({ allow })));
  const restore = async (...args: Parameters<typeof script>) => pair.apply(await script(...args));

  const CONFERENCE = `create table people (id int primary key, seen int);
    create table talks (id int primary key, ${refers('owner', 'people')});
    create table speakers (id int primary key, ${refers('talk', 'talks')}, ${refers('person', 'people')});
    create table reviews (id int primary key, ${refers('talk', 'talks')});
    create table replies (id int primary key, ${refers('review', 'reviews')}, ${refers('answers', 'replies')});
    create table tracks (${refers('talk', 'talks')}, ${refers('chair', 'people')});
    insert into people values (1, 0), (2, 0), (3, 0); insert into talks values (1, 1), (2, 2);
    insert into speakers values (1, 1, 1), (2, 1, 3), (3, 2, 2); insert into reviews values (1, 1), (2, 2);
    insert into replies values (1, 1, null), (2, null, 1), (3, null, 2), (4, 2, null);
    insert into tracks values (1, 1), (2, 2);`;
  const LOSE_TALK = `delete from replies where id = 3; delete from replies where id = 2;
    delete from replies where id = 1; delete from reviews where id = 1; delete from speakers where talk = 1;
    delete from tracks where talk = 1; delete from talks where id = 1;`;
  const ids = () => ['talks', 'speakers', 'reviews', 'replies'].map((table) =>
    values(`select id from ${table} order by 1`));

  test('returns the lost rows that refer to returning rows, and no others', async () => {
    pair.setUp(CONFERENCE, `${LOSE_TALK} delete from replies where id = 4; delete from speakers where id = 3;
      update people set seen = 1 where id = 1;`);

    const { code, lines } = await restore(['talks']);

    expect([code, ids()]).toEqual([0, ['1 2', '1 2', '1 2', '1 2 3']]);
    expect(values('select * from tracks order by 1')).toBe('1:1 2:2');
    expect(lines).toEqual(expect.arrayContaining(['talks | 1 | 0 | 0', 'speakers | 2 | 0 | 0', 'replies | 3 | 0 | 0']));
  });

  test('changes nothing if one of these needs a row that is not returning', async () => {
    pair.setUp(CONFERENCE, `${LOSE_TALK} delete from people where id = 3;`);

    expect((await restore(['talks'])).output)
      .toMatch(/nothing has changed: the row id=2 of speakers .* add --rows people.*--allow left-out-rows/);
    expect(ids()[0]).toBe('2');
    expect([(await restore(['talks', 'people'])).code, ids()[1]]).toEqual([0, '1 2 3']);
  });

  test('stops if such rows are in a table without a key, and only then', async () => {
    const schema = `${CONFERENCE} create table log (line text, ${refers('talk', 'talks')});`;
    pair.setUp(`${schema} insert into log values ('a', 1);`, `delete from log; ${LOSE_TALK}`);

    await expect(script(['talks'])).rejects.toThrow(/log has no unique key.*--allow left-out-rows/);
    pair.setUp(`${schema} insert into log values ('a', 2);`, LOSE_TALK);
    expect((await restore(['talks'])).code).toBe(0);
  });

  test('stops without a primary', async () => {
    pair.setUp(CONFERENCE, LOSE_TALK);

    await expect(script(['talks'], { hasPrimary: false })).rejects.toThrow('--allow unknown-rows');
  });

  const SHOP = `create table customers (id int primary key, name text);
    create table invoices (id int primary key, ${refers('customer', 'customers')});
    insert into customers values (1, 'old'), (2, 'other'); insert into invoices values (1, 1), (2, 2);`;
  const [EMPTIED, STRANGER] =
    ['delete from invoices; delete from customers;', `insert into customers values (1, 'stranger');`];

  test.each([[['customers', 'invoices']], [['invoices']]])('gives no stranger an invoice: %j', async (tables) => {
    pair.setUp(SHOP, EMPTIED + STRANGER);

    await expect(script(tables)).rejects.toThrow(
      /^returning rows of invoices .* of customers .* id=1 has other values in name: .*--allow reused-key$/);
    pair.live.sql('update customers set id = 9;');
    await restore(['customers']);
    expect(values('select i.id, name from invoices i join customers c on c.id = customer order by 1'))
      .toBe('1:old 2:other');
  });

  const ACCOUNTS = (created: string) => `create table users (id int primary key, email varchar(50) unique, name text,
      status text, logins int, last_login timestamp null, ${created} timestamp null);
    create table posts (id int primary key, ${refers('author', 'users')});
    insert into users values (1, 'a@a', 'Ann', 'active', 1, '2020-01-01', '2019-01-01');
    insert into posts values (1, 1);`;
  const OTHERS = `insert into users values (2, 'b@b', 'Bo', 'active', 1, null, null),
    (3, 'c@c', 'Cy', 'active', 2, null, null);`;
  const [LOGIN, RENAMED] = [`last_login = '2021-01-01', logins = 5`, `name = 'Eve', email = 'e@e'`];
  const [ONE_LOST, BOTH_LOST] = ['delete from users where id = 3;', 'delete from users where id > 1;'];

  test.each([
    ['the only row is updated', 'seen', '', LOGIN, '', undefined],
    ['a login, beside a lost row', 'seen', OTHERS, LOGIN, ONE_LOST, undefined],
    ['a new time in the last row', 'seen', OTHERS, `last_login = '2021-01-01'`, BOTH_LOST, undefined],
    ['a new address and status', 'seen', OTHERS, `email = 'e@e', status = 'gone'`, ONE_LOST, undefined],
    ['all but the time of creation', 'created_at', '', `${RENAMED}, ${LOGIN}`, '', undefined],
    ['a stranger in the only row', 'seen', '', RENAMED, '', 'email, name'],
    ['a stranger among intact rows', 'seen', OTHERS, RENAMED, ONE_LOST, 'email, name'],
    ['other numbers in an emptied table', 'seen', OTHERS, LOGIN, BOTH_LOST, 'logins, last_login'],
    ['another time of creation', 'created_at', OTHERS, `created_at = '2021-01-01'`, ONE_LOST, 'created_at'],
  ])('distinguishes a changed row from a new one: %s', async (_, created, others, change, loss, columns) => {
    pair.setUp(ACCOUNTS(created) + others, `delete from posts; update users set ${change} where id = 1; ${loss}`);

    for (const tables of [['posts'], ['users', 'posts']]) {
      const [, named] = /harm reused-key: .* id=1 has other values in (.*):/.exec(await pair.script(tables)) ?? [];

      expect([tables, named]).toEqual([tables, columns]);
    }
  });

  test('names a key with line breaks inside of its comment', async () => {
    const key = isMysql ? `'a\\r\\ndelete from tags; -- ü'` : `E'a\\r\\ndelete from tags; -- ü'`;
    pair.setUp(`create table tags (id varchar(50) primary key, name text); insert into tags values (${key}, 'old');
      create table uses (id int primary key, tag varchar(50), foreign key (tag) references tags (id));
      insert into uses values (1, ${key});`, `delete from uses; update tags set name = 'new';`);

    await expect(script(['uses'])).rejects.toThrow('The row id=a  delete from tags; -- ü has other values in name');
    const { code } = await restore(['uses'], { allow: ['reused-key'] });

    expect([code, values('select name from tags join uses on tag = tags.id')]).toEqual([0, 'new']);
  });

  test('notices a key that was taken after the script was written', async () => {
    pair.setUp(SHOP, EMPTIED);
    const [careful, allowed] = [await script(['customers']), await script(['customers'], { allow: ['reused-key'] })];
    pair.live.sql(STRANGER);

    expect(pair.apply(careful).output)
      .toMatch(/nothing has changed: .*id=1 of customers.* in name.*--allow reused-key/);
    expect(values('select count(*) from invoices')).toBe('0');
    expect([pair.apply(allowed).code, values('select count(*) from invoices')]).toEqual([0, '2']);
  });

  test('lets the user choose whether triggers count the rows again', async () => {
    const count = 'update totals set n = n + 1';
    pair.setUp(`${SHOP} create table totals (n int primary key); insert into totals values (2);
      ${isMysql ? '' : `create function f() returns trigger language plpgsql as $$begin ${count}; return new; end$$;`}
      create trigger counts after insert on invoices for each row ${isMysql ? count : 'execute function f()'};`,
    EMPTIED);

    await expect(script(['customers'])).rejects.toThrow(/--no-triggers.*--allow triggers-fire/);
    await restore(['customers'], { withoutTriggers: true });
    expect(values('select n, (select count(*) from invoices) from totals')).toBe('2:2');
  });

  if (isMysql) {
    test('returns a FLOAT exactly, and stops at a number inside of JSON that it would round', async () => {
      pair.setUp(`create table t (id int primary key, f float, j json); insert into t values
        (1, 1234567, json_object('a', 1.10)), (2, 0, json_object('a', 12345678901234567.89));`,
      'delete from t where id = 1;');

      await restore(['t']);
      expect(values('select f + 0e0 from t where id = 1')).toBe('1234567');
      pair.live.sql('delete from t;');
      await expect(script(['t'])).rejects.toThrow(/t\.j would return rounded.*--allow changed-values/);
    });
  } else {
    test('follows a key into a partitioned table once', async () => {
      pair.setUp(`${SHOP} create table visits (id int primary key, ${refers('customer', 'customers')})
        partition by hash (id); create table v0 partition of visits for values with (modulus 1, remainder 0);
        insert into visits values (1, 1);`, `delete from visits; ${EMPTIED}`);

      expect((await restore(['customers'])).lines).toContain('visits | 1 | 0 | 0');
    });

    test('needs no parent for a key that is not enforced', async () => {
      pair.setUp(`${SHOP} create table hints (id int primary key, customer int references customers not enforced);
        insert into hints values (1, 77);`, 'delete from hints;');

      expect((await restore(['hints'])).lines).toContain('hints | 1 | 0 | 0');
    });
  }
});
