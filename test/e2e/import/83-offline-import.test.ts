// @engines postgresql-18
// @needs readme postgresql-17
// @set-up real/set-up.ts
import { randomUUID } from 'node:crypto';
import { AppSecret, Connection, Peer, ReplicatedDatabase } from '../../../lib';
import { kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { print, scenario } from '../helpers/scenario';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import {
  FIRST_ROWS, NEW, OLD, Step, annotation, applyStep, documented, followWriter, outcome, sql, startSource, waitForOutput, waitForPhase,
} from './stock';

/** As for the database of a Helm chart: the library knows only an address, and the Secret of a member of the owner. */
function foreign(old: ReplicatedDatabase): Connection {
  old.networkPolicy.allowFrom(Peer.pods({ 'app.kubernetes.io/instance': NEW }), [5432]);
  const secret = AppSecret.existing('admin', ['username', 'password']);
  return Connection.postgresql({ host: `${OLD}-primary`, pods: Peer.pods({ 'app.kubernetes.io/instance': OLD }), secret });
}

const step: Step = { members: 1, source: foreign };

describe('a foreign source without logical WAL, a superuser, and a primary key in one table', () => {
  beforeAll(async () => {
    jest.spyOn(console, 'warn').mockImplementation();
    await resetNamespaces();
    await startSource(step);
    const password = randomUUID();
    await sql(OLD, `create role admin login password '${password}' in role stock`);
    await kubectl(['create', 'secret', 'generic', 'admin', '--from-literal=username=admin', `--from-literal=password=${password}`]);
  });
  afterAll(resetNamespaces);

  scenario('gets all reasons why it can\'t be followed, and isn\'t changed', async () => {
    await applyStep(step);
    await waitForPhase('blocked');

    expect(await annotation('import-status')).toMatch(/wal_level is replica.*REPLICATION.*set offline.*\n.*public.keyless/);
    expect(await sql(OLD, 'select to_regnamespace(\'cdk8s_import\')')).toBe('');
    await waitFor('the Event', SETTLED_SECONDS, async () => (await kubectl(['events', '--for', `statefulset/${NEW}`])).includes('ImportBlocked'));
  });

  scenario('is copied with downtime, and loses no row', async () => {
    const oldLog = await followWriter();
    await applyStep({ ...step, offline: true, cutOver: true });
    await documented('Cut over');
    const { acknowledged, lost, pause } = await outcome(await oldLog());
    print(83, `${FIRST_ROWS} rows before; acked ${acknowledged}, lost ${lost}; writes paused for ${pause.toFixed(1)} s`);

    expect(lost).toBe(0);
    await expect(sql(OLD, 'begin read write; delete from items')).rejects.toThrow('read-only, because it is imported');
  });

  scenario('accepts the writes of the app again after the documented commands', async () => {
    const writes = await sql(OLD, 'table keyless');
    await applyStep({ ...step, source: undefined });
    await documented('Cancel, or return to the source');

    await waitForOutput('a write', () => sql(OLD, `select 1 from keyless where writes > ${writes}`));
    expect(Number(await sql(NEW, 'table keyless'))).toBeGreaterThan(Number(writes));
  });

  scenario('is copied again by a second import, which never serves the first copy', async () => {
    await applyStep({ ...step, offline: true, cutOver: true });
    await waitForPhase('blocked');
    await waitForOutput('the closed copy', () => sql(NEW, 'select 1 from pg_database where datname = \'stock\' and datconnlimit = 0'));
    await waitFor('the reason', SETTLED_SECONDS, async () =>
      (await annotation('import-status'))?.includes('from an earlier import'));

    await kubectl(['exec', `service/${NEW}-primary`, '--', 'psql', '-c', 'drop database stock with (force)']);
    await waitForPhase('done');
    const rows = `select md5(string_agg(items::text, '' order by id)) from items where id <= ${await sql(OLD, 'select max(id) from items')}`;
    expect(await sql(NEW, rows)).toBe(await sql(OLD, rows));
  });
});
