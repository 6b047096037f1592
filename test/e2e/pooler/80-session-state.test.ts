// @engines postgresql-18
// @needs test/e2e/pooler/pgbouncer.image readme postgresql-17
// @set-up real/set-up.ts
import { PoolMode } from '../../../lib';
import { apply, resetNamespaces, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { scenario } from '../helpers/scenario';
import { inClient, synthPooled } from './pooled-database';

const query = async (sql: string, options = ''): Promise<string> => (await inClient(`PGOPTIONS='${options}' psql "$POOLED" -qAtc '${sql}'`)).trim();

describe('clients that follow each other on a server connection', () => {
  beforeAll(async () => {
    const parameters = { default_pool_size: '1', track_extra_parameters: 'statement_timeout' };
    await apply(synthPooled({ members: 1, pooler: { poolMode: PoolMode.SESSION, replicas: 1, parameters } }));
    await waitFor('a login', 360, () => query('select 1'));
  });

  afterAll(resetNamespaces);

  scenario('each have their own startup parameters', async () => {
    for (const [name, value, otherwise] of [['search_path', 'shop', '"$user", public'], ['statement_timeout', '5s', '0']]) {
      expect(await query(`show ${name}`, `-c ${name}=${value}`)).toBe(value);
      expect(await query(`show ${name}`, `-c ${name}=${value}`)).toBe(value);
      expect(await query(`show ${name}`)).toBe(otherwise);
    }
  });

  scenario('share it without their session state, until RECONNECT', async () => {
    const session = 'create temporary table mine (); prepare mine as select 1; select pg_backend_pid()';
    const first = await query(session);
    expect(await query(session)).toBe(first);

    const commands = documentedCommands('how-to/pooler.md', '"cached plan must not change result type"');
    await runDocumented(commands.map((block) => block.replace('sales', 'orders')));
    expect(await query(session)).not.toBe(first);
  });
});
