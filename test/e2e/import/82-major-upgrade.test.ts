// @engines postgresql-18
// @needs s3 readme postgresql-17
// @set-up real/set-up.ts
import { exec, get, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { print, scenario } from '../helpers/scenario';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import {
  FIRST_ROWS, NEW, OLD, Step, annotation, applyStep, documented, followWriter, outcome, podsOf, sql, startSource,
  waitForMembers, waitForOutput, waitForPhase,
} from './stock';

const MAX_PAUSE_SECONDS = 30;
const step: Step = { members: 3, parameters: { wal_level: 'logical', max_slot_wal_keep_size: '2GB' }, source: (old) => old };
const subscription = () => sql(NEW, 'select subslotname from pg_subscription', 'postgres');

async function replacePrimary(cluster: string, ...flags: string[]): Promise<void> {
  await waitForMembers(cluster, step.members);
  const [{ metadata: { name, uid } }] = await podsOf(cluster, 'role=primary');
  await kubectl(['delete', 'pod', name, '--wait=false', ...flags]);
  await waitFor('another primary', SETTLED_SECONDS, async () => (await podsOf(cluster, 'role=primary')).some(({ metadata }) => metadata.uid !== uid));
}

describe('an upgrade from PostgreSQL 17 to 18 under load', () => {
  let oldLog: () => Promise<string>;

  beforeAll(async () => {
    jest.spyOn(console, 'warn').mockImplementation();
    await resetNamespaces();
    await startSource(step);
  });
  afterAll(resetNamespaces);

  scenario('follows the source although its pod is killed, and has no database for clients', async () => {
    await applyStep(step);
    oldLog = await followWriter();
    const phase = await waitForOutput('the copy', async () => (await annotation('import'))?.replace('waiting', ''));
    await kubectl(['delete', 'pods', '--selector=app.kubernetes.io/component=import', '--grace-period=0', '--force']);
    const status = await documented('Copy and follow');
    print(82, `killed in the phase ${phase}; ${status}`);

    expect(status).toMatch(/the lag is \d+ kB.*\n.*without a usable primary key.*public.keyless/);
    await expect(sql(NEW, 'select')).rejects.toThrow('database "stock" does not exist');
  });

  scenario('copies again after a switchover of the source, and continues after a failover of the target', async () => {
    const first = await subscription();
    await replacePrimary(OLD);
    const second = await waitForOutput('the next attempt', async () => (await subscription()).replace(first, ''));
    await waitForPhase('ready');
    await replacePrimary(NEW, '--grace-period=0', '--force');
    const newest = await sql(OLD, 'select max(id) from items');
    await waitForOutput('the newest row', () => sql(NEW, `select 1 from items where id = ${newest}`, second));
    await Promise.all([OLD, NEW].map((cluster) => waitForMembers(cluster, step.members)));
    await waitForPhase('ready');
  });

  scenario(`loses no row, and pauses writes for at most ${MAX_PAUSE_SECONDS} s with the restart of the app`, async () => {
    await applyStep({ ...step, cutOver: true });
    await documented('Cut over');
    const { acknowledged, lost, pause } = await outcome(await oldLog());
    print(82, `${FIRST_ROWS} rows before; acked ${acknowledged}, lost ${lost}; writes paused for ${pause.toFixed(1)} s`);
    print(82, await kubectl(['logs', '--timestamps', `deployment/${NEW}-import`]));

    expect(lost).toBe(0);
    expect(pause).toBeGreaterThan(0);
    expect(pause).toBeLessThanOrEqual(MAX_PAUSE_SECONDS);
    expect(await sql(OLD, 'select count(*) from pg_replication_slots where slot_type = \'logical\'')).toBe('0');
    const password = Buffer.from((await get(`secret/${NEW}-user-reports`)).data!.password, 'base64').toString();
    await waitFor('the read-only user', SETTLED_SECONDS, () =>
      exec(`${NEW}-0`, ['psql', `host=localhost user=reports password=${password} dbname=stock`, '-c', 'table keyless']));
    await waitFor('the controller to settle', SETTLED_SECONDS, async () => await annotation('why') === undefined);
  });
});
