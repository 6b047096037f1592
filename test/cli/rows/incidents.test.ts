import { spawn } from 'child_process';
import { once } from 'events';
import { Readable } from 'stream';
import { buffer } from 'stream/consumers';
import { withNotes } from '../../../lib/cli/databases/past/rows/notes';
import { describeWithServers } from './servers';

/** The size of the table of which 100 rows are lost. */
const ROWS = Number(process.env.ROWS ?? 20_000);

describeWithServers('the script of --rows', (pair) => {
  const isMysql = pair.engine === 'mysql';
  const ID = isMysql ? 'id int auto_increment primary key' : 'id serial primary key';
  const numbers = (count: number) => isMysql
    ? `(with recursive s (n) as (select 1 union all select n + 1 from s where n < ${count}) select n from s) s`
    : `generate_series(1, ${count}) s (n)`;
  const start = isMysql ? 'set cte_max_recursion_depth = 1e8 div 1;' : '';
  const trigger = (name: string, when: string, table: string, body: string) => isMysql
    ? `delimiter //\ncreate trigger ${name} ${when} insert on ${table} for each row
      begin ${body.replace(/^new/, 'set new')};\nend//\ndelimiter ;\n`
    : `create function ${name}() returns trigger language plpgsql as $$begin ${body}; return new; end$$;
      create trigger ${name} ${when} insert on ${table} for each row execute function ${name}();`;
  const values = (query: string) => pair.live.sql(`${query};`).replace(/[|\t]/g, ':').split('\n').join(' ');
  const ITEMS = `create table items (${ID}, name varchar(30));
    insert into items (name) values ('a rather long name'), ('b');`;

  test('fires a trigger only for the missing rows', async () => {
    pair.setUp(`create table posts (${ID}, replies int); insert into posts (replies) values (0);
      create table replies (${ID}, n int);
      ${trigger('counts', 'before', 'replies', 'update posts set replies = replies + 1')}
      insert into replies (n) select n from ${numbers(10)};`,
    'delete from replies where id < 3; update posts set replies = 8;');

    expect((await pair.restore(['replies'])).lines).toContain('replies | 2 | 0 | 0');
    expect(values('select replies from posts')).toBe('10');
  });

  test.each([['is its key', 'account int primary key'], ['has its own ID', `${ID}, account int`]])(
    'leaves no empty profile of a trigger, whose account %s', async (_, key) => {
      pair.setUp(`create table accounts (${ID}, n int); create table profiles (${key}, bio text);
        ${trigger('adds', 'after', 'accounts', 'insert into profiles (account) values (new.id)')}
        insert into accounts (n) values (1), (2); update profiles set bio = 'old';`,
      'delete from profiles where account = 1; delete from accounts where id = 1;');

      expect((await pair.restore(['accounts', 'profiles'])).output)
        .toMatch(/nothing has changed: .*\(adds\).*--no-triggers/);
      expect(values('select count(*) from accounts')).toBe('1');
      expect((await pair.restore(['accounts', 'profiles'], { withoutTriggers: true })).code).toBe(0);
      pair.live.sql('insert into accounts (n) values (3);');
      expect(values(`select account, coalesce(bio, 'new') from profiles order by 1`)).toBe('1:old 2:old 3:new');
    });

  test('doubles no row whose only key is NULL, and names a lost one', async () => {
    pair.setUp(`create table tags (code varchar(9) unique, n int);
      insert into tags values (null, 1), (null, 2), ('a', 3);`,
    'delete from tags where n > 1;');

    expect((await pair.restore(['tags'])).lines).toEqual(expect.arrayContaining([
      'tags | code=NULL | its key has NULL, so it may still exist with other values', 'tags | 1 | 1 | 0',
    ]));
    expect(values('select n from tags order by 1')).toBe('1 3');
  });

  test.each([
    ['is shorter', 'name', isMysql ? 'modify name varchar(10)' : 'alter name type varchar(10)'],
    ['is rounded', 'price', isMysql ? 'modify price decimal(9, 1)' : 'alter price type decimal(9, 1)'],
    ['has another type', 'name', isMysql ? `modify name enum('b')` : 'alter name type int using 0'],
    ['is new and required', 'owner', 'add owner int not null'],
  ])('changes nothing and names the column, if that %s', async (_, column, change) => {
    pair.setUp(`${ITEMS} alter table items add price decimal(9, 2) default 1.25;`,
      `delete from items; alter table items ${change};`);

    const { code, output } = await pair.restore(['items']);

    expect(output)
      .toMatch(new RegExp(`nothing has changed: .*(column|Field) ["']?${column}.*If the schema has changed`));
    expect([code === 0, values('select count(*) from items')]).toEqual([false, '0']);
  });

  test('gives a new column its default, and takes a wider key', async () => {
    const wider = isMysql ? 'modify id bigint auto_increment' : 'alter id type bigint';
    pair.setUp(ITEMS, `delete from items where id = 1; alter table items add n int not null default 7, ${wider};`);

    expect((await pair.restore(['items'])).lines).toContain('items | 1 | 0 | 0');
    expect(values('select id, n from items order by 1')).toBe('1:7 2:7');
  });

  test.each([
    ['alter table items drop name', 'no longer has the column name'],
    ['drop table items', 'no longer has the table items'],
  ])('is not written after %s', async (change, message) => {
    pair.setUp(ITEMS, `${change};`);

    await expect(pair.script(['items'])).rejects.toThrow(message);
  });

  test('is not written for a table without a key', async () => {
    pair.setUp('create table log (n int);', '');

    await expect(pair.script(['log'])).rejects.toThrow('log has no unique key');
  });

  test('brings back a deep tree whose children come before their parents', async () => {
    pair.setUp(`${start} create table tree (id int primary key, parent int, foreign key (parent) references tree (id));
      insert into tree select n, null from ${numbers(1501)}; update tree set parent = id + 1 where id < 1501;`,
    'update tree set parent = null; delete from tree;');

    expect((await pair.restore(['tree'])).lines).toContain('tree | 1501 | 0 | 0');
  });

  test('notes before its rows that keys may have been issued again, and which triggers fire', async () => {
    pair.setUp(`${ITEMS} create table notes (${ID}, item int, foreign key (item) references items (id));
      ${trigger('stamps', 'before', 'notes', 'new.item = new.item')} insert into notes (item) values (1), (2);`,
    `delete from notes; delete from items; insert into items values (1, 'a stranger');`);
    const [script, notes, decide] = [Buffer.from(await pair.script(['items', 'notes'])), [] as string[], jest.fn()];
    const bytes = Readable.from([...script].map((byte) => Buffer.from([byte])));

    expect(await buffer(Readable.from(withNotes(bytes, (line) => notes.push(line), decide)))).toEqual(script);
    expect(notes).toEqual(['items: 1 missing, 1 with other values', 'notes: 2 missing, 0 with other values']);
    expect(decide.mock.calls).toEqual([[[
      { id: 'reused-key', message: expect.stringContaining('rows of notes refer to rows of items') },
      { id: 'triggers-fire', message: expect.stringMatching(/row of notes fires stamps.*--no-triggers/) },
    ]]]);
  });

  test('names the table that a row needs', async () => {
    pair.setUp(`${ITEMS} create table notes (${ID}, item int, foreign key (item) references items (id)
      on delete cascade);
      insert into notes (item) values (1), (2);`, 'delete from items where id = 1;');

    expect((await pair.restore(['notes'])).lines)
      .toContain('notes | id=1 | its row of items is missing: add --rows items');
  });

  test('raises the counter after a TRUNCATE, and never lowers it', async () => {
    pair.setUp(ITEMS, `truncate items${isMysql ? '' : ' restart identity'};`);
    await pair.restore(['items']);
    pair.live.sql(`insert into items (name) values ('c'); delete from items;`);
    await pair.restore(['items']);
    pair.live.sql(`insert into items (name) values ('d');`);

    expect(values('select id from items order by 1')).toBe('1 2 4');
  });

  test('has only the missing rows, and locks no other', async () => {
    pair.setUp(`${start} create table items (${ID}, n int unique, m int);
      insert into items (n) select n from ${numbers(ROWS)};`,
    `delete from items where id % ${ROWS / 100} = 0;`);
    const script = await pair.script(['items']);
    const app = spawn(...pair.live.client());
    const isolation = isMysql ? 'set transaction isolation level read committed;' : '';
    // so much output isn't held in a buffer
    app.stdin.write(`${isolation} begin; update items set m = 1; select repeat('locked', 9999);\n`);
    let printed = '';
    await new Promise((resolve) =>
      app.stdout.on('data', (chunk) => (printed += chunk).includes('locked') && resolve(0)));

    // the script would wait for each row that it locks
    const { lines } = pair.apply(`set ${isMysql ? 'innodb_lock_wait_timeout = 1' : `lock_timeout = '1s'`};\n${script}`);

    app.stdin.end();
    await once(app, 'close');
    expect(lines).toContain('items | 100 | 0 | 0');
    expect(script.length).toBeLessThan(20_000);
  });

  test('fails if a shell has changed its encoding, or in another database', async () => {
    pair.setUp(ITEMS, 'delete from items;');
    const script = await pair.script(['items']);

    expect(pair.apply(Buffer.from(script).toString('latin1')).output).toContain('has changed the encoding');
    expect(pair.live.run(script, [], '').output).toContain('this script is for the database shop');
    expect(values('select count(*) from items')).toBe('0');
    expect(pair.apply(script.replace(/\n/g, '\r\n')).lines).toContain('items | 2 | 0 | 0');
  });

  if (isMysql) {
    test('changes nothing above the limit of a transaction, and runs once that is raised', async () => {
      pair.setUp(`${start} ${ITEMS} insert into items (name) select uuid_short() from ${numbers(9000)};`,
        'delete from items;');
      const script = await pair.script(['items']);
      pair.live.sql('set global max_binlog_cache_size = 16384, global binlog_cache_size = 4096;');

      const { output } = pair.apply(script);

      pair.live.sql('set global max_binlog_cache_size = default, global binlog_cache_size = default;');
      expect([output, values('select count(*) from items')]).toEqual([expect.stringContaining('ERROR 1197 '), '0']);
      expect(pair.apply(script).lines).toContain('items | 9002 | 0 | 0');
    });

    test('keeps each trigger as it was, also after a script that was interrupted', async () => {
      pair.setUp(`${ITEMS} set sql_mode = 'ANSI_QUOTES';
        ${trigger('b', 'before', 'items', `new.name = concat(new.name, 'it''s\\tü') -- a comment\n`)}
        set sql_mode = default; create trigger a before insert on items for each row set new.name = upper(new.name);`,
      'delete from items;');
      const definitions = () =>
        pair.live.values('show create trigger a; show create trigger b;').replace(/\t\d{4}-.*/g, '');
      const before = definitions();
      const script = await pair.script(['items'], { withoutTriggers: true });

      pair.apply(script.slice(0, script.indexOf('call mysql.')));
      pair.live.sql(`insert into items values (3, 'x');`);

      expect(pair.apply(script).output).toContain('the triggers have changed');
      expect((await pair.restore(['items'], { withoutTriggers: true })).code).toBe(0);
      expect([definitions(), values('select name from items where id > 1')]).toEqual([before, 'b XIT\'S:Ü']);
    });
  } else {
    test('passes forced row-level security', async () => {
      pair.setUp(`${ITEMS} alter table items enable row level security, force row level security;`,
        'reset role; delete from items;');

      expect((await pair.restore(['items'])).lines).toContain('items | 2 | 0 | 0');
    });

    test('takes partitions and children, and skips a row that an exclusion constraint rejects', async () => {
      pair.setUp(`create table parts (id int primary key) partition by hash (id);
        create table p0 partition of parts for values with (modulus 2, remainder 0);
        create table p1 partition of parts for values with (modulus 2, remainder 1);
        create table slots (id int primary key, part int references parts, span int4range,
          exclude using gist (span with &&));
        create table special (n int, primary key (id)) inherits (slots);
        insert into parts values (1), (2), (3); insert into slots values (1, 1, '[1,3)'), (2, 3, '[5,7)');
          insert into special values (9);`,
      `delete from slots; delete from parts; insert into slots values (3, null, '[2,4)');`);

      expect((await pair.restore(['slots', 'parts'], { allowed: ['left-out-rows'] })).lines)
        .toEqual(expect.arrayContaining(['parts | 3 | 0 | 0', 'slots | 1 | 1 | 0', 'special | 1 | 0 | 0']));
    });
  }
});
