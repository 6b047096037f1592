import { findingsOf } from '../../lib/cli/commands/inspect/findings';
import { plainClientsIn } from '../../lib/cli/commands/inspect/pooler-clients';
import { POSTGRESQL } from '../../lib/cli/commands/inspect/postgresql';
import { inspectionOf, reportOf } from '../../lib/cli/commands/inspect/report';

const context = {
  clientAt: (address) => address === '10.0.0.1' ? 'web' : address,
  commandFor: (statement) => `run ${statement}`,
  kill: POSTGRESQL.kill,
};
const session = (id: number, blockers: number[], seconds: number, statement = `statement ${id}`) =>
  ({ id, blockers, seconds, statement, user: 'shop', address: '10.0.0.1', state: 'idle in transaction' });

/** Returns the report for the output of a server. A check that is null has failed. */
function report(rows: Record<string, object[] | null>, rest = ''): string {
  const lines = Object.entries(POSTGRESQL.queries).filter(([check]) => rows[check] !== null)
    .flatMap(([check, parts]) => [parts].flat().map((_, i) =>
      `${check} ${JSON.stringify((i === 0 && rows[check]) || [])}\n`));
  const inspection = inspectionOf(POSTGRESQL, lines.join('') + rest);
  return reportOf(POSTGRESQL, inspection, findingsOf(inspection.results, context), context);
}

describe('the report of inspect', () => {
  test('has two lines for an idle database', () => {
    expect(report({ connections: [{ user: 'shop', address: '10.0.0.1', count: 3 }], limit: [{ connections: 97 }] }))
      .toBe('No problem found.\nConnections: 3 of 97: web 3');
  });

  test('names each client in plain text once, also behind the pooler', () => {
    const clients = [
      'type|user|addr|tls', 'C|shop|10.0.0.1|', 'C|shop|10.0.0.2|TLSv1.3/TLS_AES_256_GCM_SHA384', 'C|pgbouncer|unix|',
      'C|(nouser)|10.0.0.3|', 'C|audit|10.0.0.4|', '(5 rows)', '',
    ];

    expect(report({ plain: [{ user: 'shop', address: '10.0.0.1' }, ...plainClientsIn(clients.join('\n'))] }))
      .toMatch(/^Sessions are in plain text: audit from 10.0.0.4, shop from web.\n/);
  });

  test('names the session at the head of a queue, which waits for no other', () => {
    const readers = [3, 4, 5].map((id) => session(id, [2], 40 - id));

    expect(report({ locks: [...readers, session(2, [1], 50), session(1, [], 300)] }).split('\n').slice(0, 6)).toEqual([
      'Session 1 blocks 4 sessions.',
      '  blocker: 1, shop from web, idle in transaction for 5m: statement 1',
      '  waiting: 2, shop from web, blocked for 50s: statement 2',
      '  waiting: 3, shop from web, blocked for 37s: statement 3',
      '  waiting: 2 more',
      '  to end the blocker: run select pg_terminate_backend(1)',
    ]);
  });

  test.each([
    ['a holder that has just got its lock', [session(1, [], 0.01), session(2, [1], 9)]],
    ['a short wait', [session(1, [], 9), session(2, [1], 0.5)]],
    ['a deadlock, which the server ends', [session(1, [2], 9), session(2, [1], 9)]],
  ])('finds no queue in %s', (_, locks) => expect(report({ locks })).toMatch(/^No problem found/));

  test('doesn\'t call a database healthy if a check has failed or was cut short', () => {
    expect(report({ locks: null, slots: null }, 'slots [{"na'))
      .toMatch(/^Not checked, or only in part: locks, slots\./);
  });

  test('names the line that adds the statistics of statements', () => {
    expect(report({}, 'without statements\n')).toContain(`extensions: [{ name: 'pg_stat_statements' }]`);
  });

  test('lets no text of the database steer the terminal', () => {
    const text = 'a\x1b[2J\r\n\x9b\u202eb';
    const named = { name: text, remedy: text, database: text, statement: text, user: text, address: text, state: text };
    const numbers = { id: 1, seconds: 99, calls: 1, count: 1, bytes: 1, age: 1, used: 1, connections: 1 };
    const row = { ...named, ...numbers, blockers: [] };
    const rows = Object.fromEntries(Object.keys(POSTGRESQL.queries).map((check) => [check, [row]]));

    const output = report({ ...rows, locks: [row, { ...row, id: 2, blockers: [1] }] });

    expect([...output].filter((character) => '\x1b\r\x9b\u202e'.includes(character))).toEqual([]);
    expect(output.split('\n').filter((line) => line.startsWith('b'))).toEqual([]);
  });
});
