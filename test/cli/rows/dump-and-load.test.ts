import { Readable } from 'stream';
import { shellClientOf } from '../../../lib/cli/databases/clients';
import { dump } from '../../../lib/cli/databases/dumps/dump';
import { load } from '../../../lib/cli/databases/dumps/load';
import { runFed } from '../../../lib/cli/databases/fed-program';
import { callWith, podOf, written } from './commands';
import { describeWithServers } from './servers';

describeWithServers('a command on data', (pair) => {
  const isMysql = pair.engine === 'mysql';
  const ITEMS = 'create table items (id int primary key); insert into items values (1), (2);';
  const items = () => pair.live.sql('select id from items order by 1;').split('\n').join(' ');
  const dumped = (options = {}) => written((file) => dump(podOf(pair.past), [], file, callWith(options)));
  const loaded = (text: string, options = {}, pod = podOf(pair.live)) =>
    load(pod, Readable.from([Buffer.from(text)]), callWith(options));

  test('shell ends a script at its first error', async () => {
    pair.setUp(ITEMS, '');
    const pod = podOf(pair.live);
    const input = Readable.from(['insert into archive select * from items;\ndelete from items;\n']);

    const { code } = await runFed(pod, shellClientOf(pod.engine, pod.client),
      { input, output: 'ignore', onErrorLine: () => {} });

    expect([code, items()]).toEqual([isMysql ? 1 : 3, '1 2']);
  });

  test.each(['delete from items;', 'drop table items; create table items (id int primary key);'])(
    'load stops at %j, except in development', async (statements) => {
      const seeds = `insert into items values (3); ${statements} insert into items values (9);`;
      pair.setUp(ITEMS, '');

      await expect(loaded(seeds)).rejects.toThrow(/Nothing was changed.*--allow destructive-script$/);
      expect(items()).toBe('1 2');
      await loaded(seeds, { allow: ['destructive-script'] });
      await loaded(seeds, {}, podOf(pair.live, 'development'));
      await loaded('insert into items values (10);');
      expect(items()).toBe('9 10');
    });

  test('load replaces tables only by an input that is known to be whole', async () => {
    pair.setUp(ITEMS, 'delete from items where id = 1;');
    const whole = await dumped();

    for (const text of [ITEMS, `${whole}\ninsert into ${isMysql ? '' : 'public.'}items values (3);`]) {
      await expect(loaded(text, { replace: true })).rejects.toThrow(/Nothing was changed.*--allow unproven-input$/);
    }
    expect(items()).toBe('2');
    await loaded(ITEMS, { replace: true, allow: ['unproven-input'] });
    expect(items()).toBe('1 2');
    pair.live.empty();
    await loaded(ITEMS);
    expect(items()).toBe('1 2');
  });

  test.each([
    ['lacks a table', ITEMS],
    ['has only the schema', `${ITEMS} delete from items; create table notes (id int primary key);`],
  ])('load replaces no tables with rows by a dump that %s', async (_, content) => {
    pair.setUp(content, '');
    const wrong = await dumped();
    pair.live.empty();
    await loaded(`${ITEMS} create table notes (id int primary key); insert into notes values (1);`);

    await expect(loaded(wrong, { replace: true }))
      .rejects.toThrow(/notes.*Nothing was changed.*--allow emptied-tables$/);
    expect([items(), pair.live.sql('select id from notes;')]).toEqual(['1 2', '1']);
    await loaded(wrong, { replace: true, allow: ['emptied-tables'] });
    expect(items()).toBe(content === ITEMS ? '1 2' : '');
  });

  test('load gives no advice to replace the tables for a script that has run before', async () => {
    pair.setUp(ITEMS, '');

    await expect(loaded(ITEMS)).rejects.toThrow(/^(?!.*--replace).*The script may have run before/);
  });

  describe('an interrupted load', () => {
    const LOG = 'create table log (id serial primary key, line text);';
    const ENTRY = `insert into log (line) values ('${'a'.repeat(60000)}');`;
    const entries = () => pair.live.sql('select count(*) from log;');
    const MARKERS = isMysql ? 'mysql.cdk8s_patterns_loads' : 'cdk8s_patterns.loads';
    const inMarkers = (sql: string) => pair.live.values(`${isMysql ? '' : '\\c postgres\n'}${sql};`).trim();
    /** Returns the last message. Without faults, a load has 7 calls, and the fifth runs the input. */
    const interrupted = async (text: string, fault: string, options = {}) => {
      const [pod, lines] = [podOf(pair.live), [] as string[]];
      pod.interrupt(fault, 55_000);
      await load(pod, Readable.from([Buffer.from(text)]), { options, warn: (line) => lines.push(line) })
        .catch(({ message }) => lines.push(message));
      return lines.at(-1);
    };

    test.each([
      ['a dump', '', false],
      ['a dump with --replace', 'create table items (id int primary key); create table old (id serial);', true],
      ['a script', LOG, false],
    ])('of %s is finished by a repetition, after a stop at any call', async (kind, existing, replace) => {
      pair.setUp(`${ITEMS} create view recent as select * from items; ${LOG} ${ENTRY}`, '');
      const text = kind === 'a script' ? ENTRY : await dumped();
      const state = async () => (await written((file) => dump(podOf(pair.live), [], file, callWith())))
        .replace(/^(-- Dump completed|\\(un)?restrict).*/gm, '') + pair.live.sql(isMysql ? 'show databases;' : '');
      const reset = () => {
        pair.live.empty();
        pair.live.sql(existing);
      };
      reset();
      const [before, undisturbed] = [await state(), podOf(pair.live)];
      const spies = (['start', 'run'] as const).map((name) => jest.spyOn(undisturbed.session.kubectl, name));
      await loaded(text, { replace }, undisturbed);
      const [expected, calls] = [await state(), spies.flatMap(({ mock }) => mock.calls as unknown[]).length];
      // the input is followed by a call that reads, and by the one that removes the marker
      const faults = [...Array.from({ length: calls }, (_, i) => `${i + 1} before`), `${calls - 2} within`,
        `${calls - 2} after`, `${calls} after`];
      const unreported = new Set<string>();

      for (const fault of faults) {
        reset();
        if (await interrupted(text, fault, { replace }) !== 'Loaded.') {
          unreported.add(await state());
          await loaded(text, { replace });
        }

        expect([fault, await state(), inMarkers(`select count(*) from ${MARKERS}`)]).toEqual([fault, expected, '0']);
      }

      expect(unreported).toEqual(new Set([before, expected]));
    });

    test('is known only by its input, and only until it is repeated', async () => {
      pair.setUp(LOG, '');
      await interrupted(ENTRY, '5 after');
      const counts = [entries()];

      for (const text of [`${ENTRY}\n`, ENTRY, ENTRY]) {
        await loaded(text);
        counts.push(entries());
      }

      expect(counts).toEqual(['1', '2', '2', '3']);
    });

    test('that still runs in the pod is awaited', async () => {
      const slow = `${ENTRY} select ${isMysql ? '' : 'pg_'}sleep(3);`;
      pair.setUp(LOG, '');

      expect(await interrupted(slow, '5 orphaned')).not.toBe('Loaded.');
      expect(entries()).toBe('0');
      await loaded(slow);

      expect([entries(), inMarkers(`select count(*) from ${MARKERS}`)]).toEqual(['1', '0']);
    });

    test('stops a repetition after a day', async () => {
      pair.setUp(LOG, '');
      await interrupted(ENTRY, '5 after');
      inMarkers(`update ${MARKERS} set at = at - ${isMysql ? 25 * 3600 : `interval '25 hours'`}`);

      await expect(loaded(ENTRY)).rejects.toThrow(/at 20.* UTC.*Nothing was changed.*--allow repeated-load$/);
      await loaded(ENTRY, { allow: ['repeated-load'] });
      expect(entries()).toBe('2');
    });

    if (isMysql) {
      test('stops a repetition if a change of the schema has committed a part', async () => {
        const text = `insert into log (line) values ('a'); create table if not exists b (id int primary key); ${ENTRY}`;
        pair.setUp(LOG, '');
        // the rehearsal is one more call
        await interrupted(text, '6 within');

        await expect(loaded(text)).rejects.toThrow(/all of it or a part.*--allow repeated-load$/);
        expect(entries()).toBe('1');
      });
    } else {
      test('runs again if its commit has failed', async () => {
        const text = 'insert into log values (1);';
        pair.setUp(`${ITEMS} create table log (id int references items initially deferred);`, 'delete from items;');
        await expect(loaded(text)).rejects.toThrow('has what it had before');
        pair.live.sql('insert into items values (1);');

        await loaded(text);

        expect(entries()).toBe('1');
      });
    }
  });

  if (isMysql) {
    test.each([
      ['float', 'cast(1.8 as float)', '1234567'],
      ['json', `json_object('a', 1.10, 'b', 0.1e0)`, `json_object('a', 12345678901234567.89)`],
    ])('dump stops only at a value of %s that it would round', async (type, exact, rounded) => {
      pair.setUp(`create table t (id int primary key, v ${type}); insert into t values (1, ${exact});`, '');

      await loaded(await dumped(), { replace: true });
      expect(pair.live.sql(`select v = ${exact} from t;`)).toBe('1');
      pair.past.sql(`insert into t values (2, ${rounded});`);
      await expect(dumped()).rejects.toThrow(/round values of t\.v.*--allow changed-values$/);
      expect(await dumped({ allow: ['changed-values'] })).toContain('Dump completed');
    });

    test.each([
      [`set sql_mode = ''; create table t (id tinyint primary key); insert into t values (300);`, { replace: true }],
      ['insert ignore into items values (99999999999);', {}],
    ])('load stops at a value that the server would change: %s', async (text, options) => {
      pair.setUp(ITEMS, '');

      await expect(loaded(text, options, podOf(pair.live, 'development'))).rejects.toThrow(/--allow changed-values$/);
      expect(items()).toBe('1 2');
      await loaded(text, { ...options, allow: ['changed-values'] }, podOf(pair.live, 'development'));
    });

    test('load names the setting for a foreign key to a column that is not unique', async () => {
      pair.live.empty();

      await expect(loaded(`create table a (id int primary key, n int, key (n));
        create table b (id int primary key, n int, foreign key (n) references a (n));`))
        .rejects.toThrow('set restrict_fk_on_non_standard_key to OFF');
    });
  } else {
    test('load takes a comment on a schema of the superuser, and keeps one on a schema of the owner', async () => {
      pair.setUp(`${ITEMS} create schema own; comment on schema own is 'it''s $load$ ü';
        reset role; create schema topology; comment on schema topology is 'PostGIS Topology schema';`, '');

      await loaded(await dumped(), { replace: true });

      expect([items(), pair.live.sql(`select obj_description('own'::regnamespace);`)])
        .toEqual(['1 2', 'it\'s $load$ ü']);
    });
  }
});
