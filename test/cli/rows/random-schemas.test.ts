import * as fc from 'fast-check';
import { RandomDatabase, databaseArbitrary } from './random-database';
import { describeWithServers } from './servers';

const numRuns = Number(process.env.SCHEMAS ?? 40);
const TRIGGERS = {
  postgresql: 'select pg_get_triggerdef(oid), tgenabled from pg_trigger where not tgisinternal order by 1;',
  mysql: `select trigger_name, action_order, action_statement, sql_mode, definer,
      character_set_client, collation_connection
    from information_schema.triggers where trigger_schema = 'shop' order by 1;
    select routine_name from information_schema.routines where routine_schema <> 'sys';`,
};

describeWithServers('the script of --rows, for a random schema and random deletions,', (pair) => {
  test('brings back exactly the rows that can return, or changes nothing', async () => {
    const totals = { schemas: 0, refused: 0, inserted: 0, skipped: 0, changed: 0 };
    await fc.assert(fc.property(databaseArbitrary, async (given) => {
      const model = new RandomDatabase(pair.engine, given);
      pair.setUp(model.schema(), model.mistakes());
      const rowsOf = (server: typeof pair.live) => server.sql(model.contents()).split('\n').filter(Boolean).sort();
      const effects = () => pair.live.sql('select n from counter; select count(*) from audit;').split('\n').map(Number);
      const [past, before, triggers] = [rowsOf(pair.past), rowsOf(pair.live), pair.live.values(TRIGGERS[pair.engine])];
      const returning = model.rows().filter(({ id }) => model.lost.has(id) && !model.skipped.has(id));
      const firing = (...kinds: string[]) =>
        given.withoutTriggers ? 0 : returning.filter(({ t }) => kinds.includes(given.tables[t].trigger)).length;
      const script = await pair.script(model.names, { ...given, allowed: ['reused-key', 'left-out-rows'] });

      const { code, output, lines } = pair.apply(script);

      totals.schemas++;
      expect(pair.live.values(TRIGGERS[pair.engine])).toBe(triggers);
      if (firing('stamp', 'renumber') > 0) {
        totals.refused++;
        expect(output).toMatch(/nothing has changed: .*--no-triggers/);
        expect([code === 0, rowsOf(pair.live), effects()]).toEqual([false, before, [0, 0]]);
        return;
      }
      const expected = [...before, ...past.filter((row) =>
        returning.some(({ id }) => row.startsWith(`${id} `)))].sort();
      expect({ code, output }).toMatchObject({ code: 0 });
      expect([rowsOf(pair.live), effects()]).toEqual([expected, [firing('counter'), firing('audit')]]);
      for (const [t, table] of given.tables.entries()) {
        const rows = model.rows().filter((row) => row.t === t);
        const counts = {
          inserted: returning.filter((row) => row.t === t).length,
          skipped: rows.filter(({ id }) => model.skipped.has(id) && model.wanted.has(id)).length,
          changed: rows.filter(({ id, fate }) => fate === 'changed' && !model.lost.has(id)).length,
        };
        if (model.isNamed(t)) {
          expect(lines).toContain(`Table ${t} | ${Object.values(counts).join(' | ')}`);
          expect(lines.filter((line) => line.startsWith(`Table ${t} | id=`))).toHaveLength(counts.skipped);
          Object.entries(counts).forEach(([name, count]) => totals[name as 'inserted'] += count);
        }
        if (table.key === 'serial' && counts.inserted > 0 && pair.engine === 'postgresql') {
          const highest = Math.max(...returning.filter((row) => row.t === t).map(({ number }) => number));
          expect(Number(pair.live.sql(`select nextval('"Table ${t}_id_seq"');`))).toBeGreaterThan(highest);
        }
      }
      expect([pair.apply(script).code, rowsOf(pair.live)]).toEqual([0, expected]);
    }), { seed: Number(process.env.SEED ?? 1), numRuns, endOnFailure: true });

    expect(Math.min(...Object.values(totals))).toBeGreaterThan(0);
    if (process.env.SCHEMAS) {
      process.stdout.write(`${pair.engine}: ${JSON.stringify(totals)}\n`);
    }
  }, 3_600_000);
});
