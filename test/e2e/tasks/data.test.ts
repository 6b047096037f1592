// @engines postgresql-18 mysql-9.7
// @set-up tasks/set-up.ts
import { mysql } from '../../given';
import { NAMESPACE, sleep, waitFor } from '../helpers/cluster';
import { Developer } from './developer';
import { POSTGRESQL, database } from './site';

const IS_MYSQL = process.env.E2E_ENGINE === 'mysql';
/** The objects of `source` have another owner than `target`. Its dump takes more than one read. */
const SOURCE = IS_MYSQL
  ? `create table orders (id serial primary key, note blob); create table links (a int not null);
    set cte_max_recursion_depth = 20000;
    insert into orders (note) with recursive n (i) as (select 1 union all select i + 1 from n where i < 20000)
      select random_bytes(700) from n;
    create definer = source view recent as select * from orders;
    create definer = source trigger stamp before insert on orders for each row set new.note = coalesce(new.note, 'new');
    create definer = source function answer() returns int deterministic return 1;`
  : `set role source; create table orders (id serial primary key, note text); create view recent as table orders;
    insert into orders (note) select repeat(md5(n::text), 40) from generate_series(1, 20000) n;
    grant select on orders to source, pg_monitor;`;
/** The forms of MariaDB 11.8, and those of Heroku and Cloud SQL. */
const OF_ANOTHER_SERVER = IS_MYSQL
  ? `/*M!999999\\- enable the sandbox mode */\n-- MariaDB dump 10.19\n-- Host: localhost    Database: old
    CREATE TABLE people (name text DEFAULT 'a', loud text GENERATED ALWAYS AS (ucase(name)) STORED, height float)
      ENGINE=Aria DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci PAGE_CHECKSUM=1;
    SET @OLD_AUTOCOMMIT=@@AUTOCOMMIT, @@AUTOCOMMIT=0;
    INSERT INTO people VALUES\n('Müller','MÜLLER',1.8);
    CREATE DEFINER=root@localhost FUNCTION answer() RETURNS int RETURN 1;
    CREATE VIEW names AS select old.people.loud AS name from old.people where answer();\n-- Dump completed\n`
  : `\ufeff-- PostgreSQL database dump
    CREATE SCHEMA heroku_ext; CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA heroku_ext;
    CREATE EXTENSION IF NOT EXISTS google_vacuum_mgmt WITH SCHEMA google_vacuum_mgmt;
    CREATE TABLE people (name heroku_ext.citext); INSERT INTO people VALUES ('Müller');
    CREATE VIEW names AS SELECT upper(name::text COLLATE unicode) name FROM people;
    -- PostgreSQL database dump complete\n`;
const DIGEST = `select count(*), sum(${IS_MYSQL ? 'crc32' : 'hashtext'}(note)) from recent`;
const SESSIONS = IS_MYSQL
  ? `select count(*) from information_schema.processlist
    where db regexp 'source|target|_load_' and id <> connection_id()`
  : 'select count(*) from pg_stat_activity where application_name ~ \'pg_dump|psql|load\' and xact_start < now()';

const developer = new Developer(NAMESPACE);
const sql = (name: string, text: string): Promise<string> =>
  developer.succeeds(`cli shell database --database ${name} -- ${IS_MYSQL ? '-N' : '-Atq -v ON_ERROR_STOP=1'}`, text);
const DUMP = 'cli dump database --database source';
const DUMP_TARGET = 'cli dump database --database target';
const LOAD = `cli load database --database target -n ${NAMESPACE}`;
const REPLACE_BY_ANY = `${LOAD} --replace --allow unproven-input`;

beforeAll(async () => {
  await developer.logIn();
  await developer.deploy((chart) => database(chart, IS_MYSQL ? mysql() : POSTGRESQL, ['source', 'target']));
  await sql('source', SOURCE);
});
afterAll(() => developer.project.remove());

describe('load', () => {
  test('takes a pipe from dump, and needs --replace the second time', async () => {
    await developer.succeeds(`${DUMP} | ${LOAD}`);

    expect(await sql('target', DIGEST)).toBe(await sql('source', DIGEST));
    expect(await developer.sh(`${DUMP} | ${LOAD}`))
      .toMatchObject({ code: 2, stderr: expect.stringContaining('add --replace') });
  });

  const forms = ['| gzip', ...IS_MYSQL ? ['-- --databases --set-gtid-purged=ON'] : ['-- -Fc', '-- --clean --create']];

  test.each(forms)('replaces the tables by those of dump %s', async (form) => {
    await sql('target', 'create table leftover (id int primary key); delete from orders where id < 9;');

    const { code, stderr } = await developer.sh(`${DUMP} ${form} | ${LOAD} --replace`);

    const place = `replacing the . tables of .* target .* ${NAMESPACE} of the cluster '[^]*Loaded`;
    expect([code, stderr]).toEqual([0, expect.stringMatching(place)]);
    expect(await sql('target', DIGEST)).toBe(await sql('source', DIGEST));
    await expect(sql('target', 'select * from leftover')).rejects.toThrow('exist');
  });

  test('gets all of a dump that it reads slowly', async () => {
    const slowly = 'while [ "$(head -c 1000000 | tee -a slow | wc -c)" != 0 ]; do sleep 1; done';

    await developer.succeeds(`${DUMP} | ${slowly}; ${LOAD} --replace < slow`);
  });

  test('takes a dump of more than a minute, and without WebSockets also a reader that pauses', async () => {
    const locked = sql('source', IS_MYSQL
      ? 'lock tables orders write; select sleep(75)' : 'begin; lock table orders; select pg_sleep(75)');
    await sleep(5);

    const results = await Promise.all([
      `${DUMP} > /dev/null`,
      `KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false ${DUMP_TARGET} | { sleep 70; cat > /dev/null; }`,
    ].map((script) => developer.sh(script)));

    await locked;
    expect(results.map(({ code, stderr }) => [code, stderr.includes('timeout')])).toEqual([[0, false], [0, false]]);
  });

  test('keeps the data if the dump has failed, or is of the same database', async () => {
    const before = await sql('target', DIGEST);

    expect(await developer.sh(`${DUMP} -- --no-such-option | ${LOAD} --replace || echo "\${PIPESTATUS[@]}"`))
      .toMatchObject({ stdout: '2 2\n' });
    // the load waits for the locks of the dump, unless all of that fits into the buffers on its way
    const { code, stderr } = await developer.sh(`${DUMP_TARGET} | ${LOAD} --replace`);
    expect(code).toBe(stderr.includes('Loaded.') ? 0 : 2);
    expect(await sql('target', DIGEST)).toBe(before);
    await waitFor('the end of the dump\'s session', 60, async () => await sql('source', SESSIONS) === '0');
  });

  test('fails for a dump that is cut short, and keeps the data', async () => {
    const before = await sql('target', DIGEST);
    await developer.succeeds(`${DUMP} dump; head -c 1000000 dump > part`);
    expect(await developer.sh(`${LOAD} --replace part`)).toMatchObject({ code: 2 });
    expect(await sql('target', DIGEST)).toBe(before);

    const { code, stderr } = await developer.sh(`cat part | ${LOAD} --replace`);

    expect([code, stderr]).toEqual([2, expect.stringContaining('cut short')]);
    expect(await sql('target', DIGEST)).toBe(before);
  });

  test('keeps the data after an error in the last statement, and ends after one in the first', async () => {
    const before = await sql('target', DIGEST);
    const error = 'echo "create table bad (a nope);"';

    const late = await developer.sh(`{ cat dump; ${error}; } | ${REPLACE_BY_ANY}`);
    const early = await developer.sh(`{ ${error}; yes 'select 1;'; } | ${REPLACE_BY_ANY} || echo "\${PIPESTATUS[1]}"`);
    const client = await developer.sh(`{ ${error}; cat dump; } > bad; cli shell database < bad`);

    expect([late.code, late.stderr]).toEqual([2, expect.stringContaining('has what it had before')]);
    expect([early.stdout, client.code]).toEqual(['2\n', IS_MYSQL ? 1 : 3]);
    expect(await sql('target', DIGEST)).toBe(before);
  });

  test('keeps the data after Ctrl-C, although the pod has all of the input', async () => {
    const [before, pause] = [await sql('target', DIGEST), `select ${IS_MYSQL ? '' : 'pg_'}sleep(120)`];
    const isPausing = IS_MYSQL ? `information_schema.processlist where info like 'select sleep%'`
      : `pg_stat_activity where wait_event = 'PgSleep'`;

    const { code, stderr } = await developer.sh(`echo 'create table late (id int primary key); ${pause};' > late
      set -m; node "$E2E_CLI" load database late --database target -n ${NAMESPACE} --replace --allow unproven-input &
      until cli shell database 2> /dev/null <<< "select 'paused' from ${isPausing};" | grep paused; do kill -0 $!; done
      kill -INT -$!; wait $!`);

    expect([code, stderr]).toEqual([2, expect.stringContaining('SIGINT. The database has what it had before')]);
    expect(await sql('target', DIGEST)).toBe(before);
  });

  test('runs a script among the tables as their owner, all of it or nothing', async () => {
    const seeds = 'create table seeds (id int primary key); insert into seeds values (1)';
    const { stderr } = await developer.sh(`echo '${seeds}' | ${LOAD}`);

    for (const second of ['insert into seeds values (1)', 'drop table seeds; create table bad (a nope)']) {
      expect(await developer.sh(`${LOAD} --allow destructive-script`, `insert into seeds values (2); ${second};`))
        .toMatchObject({ code: 2 });
    }

    expect(stderr).toMatch(/can't know that it is whole\nLoaded/);
    expect(await sql('target', `${IS_MYSQL ? '' : 'set role target;'} select * from seeds`)).toBe('1');
  });

  test.each([['INT', 'before'], ['KILL', 'before'], ['KILL', 'after']])(
    'runs a script once if it is repeated after SIG%s %s its commit', async (signal, when) => {
      const table = `once_${signal}_${when}`.toLowerCase();
      const pause = `select ${IS_MYSQL ? '' : 'pg_'}sleep(seconds) from pause_${table}`;
      const isPausing = IS_MYSQL ? `information_schema.processlist where info like 'select sleep%'`
        : `pg_stat_activity where wait_event = 'PgSleep'`;
      const asOwner = IS_MYSQL ? '' : 'set role target;';
      const count = (): Promise<string> => sql('target', `select count(*) from ${table}`);
      const until = (query: string): string =>
        `until cli shell database --database target 2> /dev/null <<< "select 'seen' from ${query};" | grep seen; do
          kill -0 $!; done`;
      await sql('target', `${asOwner} create table ${table} (id serial primary key, n int);
        create table pause_${table} (seconds int primary key);
        insert into pause_${table} values (${signal === 'INT' ? 120 : 25})`);

      // a stopped command doesn't learn of the commit
      const first = await developer.sh(`echo 'insert into ${table} (n) values (1); ${pause};' > once
        set -m; node "$E2E_CLI" load database once --database target -n ${NAMESPACE} &
        ${until(isPausing)}
        ${when === 'after' ? `kill -STOP $!; ${until(table)}` : ''}
        kill -${signal} -$!; wait -f $!`);
      await sql('target', `update pause_${table} set seconds = 0`);
      const second = await developer.sh(`${LOAD} once`);

      expect([first.code === 0, first.stderr.includes('Loaded.')]).toEqual([false, false]);
      expect([second.code, second.stderr.includes('doesn\'t run again'), await count()])
        .toEqual([0, signal === 'KILL', '1']);
      await developer.succeeds(`${LOAD} once`);
      expect(await count()).toBe('2');
    });

  test('takes the dump of another kind of server twice, also on standard input', async () => {
    await developer.succeeds('cat > foreign', OF_ANOTHER_SERVER);
    await developer.succeeds(`${LOAD} --replace foreign --allow emptied-tables`);
    await sql('target', IS_MYSQL ? 'do 1' : 'alter extension citext set schema public');

    await developer.succeeds(`${LOAD} --replace < foreign`);

    expect(await sql('target', 'select name from names')).toBe('MÜLLER');
    expect(await developer.succeeds('cli dump database --database target')).toContain('Müller');
  });

  if (IS_MYSQL) {
    test('leaves no database or user behind, and dumps only the named table', async () => {
      const { code, stdout } = await developer.sh(`${DUMP_TARGET} -- people`);

      expect([code, stdout.includes('FUNCTION')]).toEqual([0, false]);
      expect(await sql('target', 'show databases; select user from mysql.user')).not.toContain('_load_');
      expect(await sql('target', 'show create function answer\\G')).toContain('DEFINER=`target`');
    });
  }

  test('leaves no session behind when either command is killed', async () => {
    // the connection can buffer 30 MB, and a dump that fits into it ends its session without a reader
    await sql('source', `alter table orders add padding varchar(16000) default '${'x'.repeat(16000)}'`);
    const stop = developer.inBackground(`${DUMP} | { head -c 1000000; sleep 600; } | ${LOAD} --replace`);
    await waitFor('both sessions', 60, async () => await sql('source', SESSIONS) === '2').finally(stop);

    await waitFor('their end', 60, async () => await sql('source', SESSIONS) === '0');
  });
});
