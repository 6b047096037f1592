// @engines postgresql-18
// @needs test/e2e/pooler/pgbouncer.image readme postgresql-17
// @set-up real/set-up.ts
import { median } from '../../../bench/measure';
import { KubeObject, NAMESPACE, apply, exec, get, kubectl, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { OURS } from '../comparison/contenders';
import { FAULTS } from '../comparison/measurements';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { memberPods, rollout } from '../helpers/engine';
import { deleteGracefully } from '../helpers/faults';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { Load } from '../helpers/load';
import { PodSignaller } from '../helpers/pod-signaller';
import { print, repeats, scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { inClient, synthPooled } from './pooled-database';

const SESSIONS = 200;
const [SWITCHOVER] = Object.keys(FAULTS);
/** The statements that can be on their way to a primary when it is lost. Their outcome is unknown, so they have to fail. */
const IN_FLIGHT = 5;
/** PgBouncer rejects queries from the end of its pause to its first login, if its previous login was interrupted. No setting turns that off. */
const isRejection = (error: string): boolean => error.startsWith('server login has been failing');
/** That login takes up to 0.5 s on two busy cores, in which 25 queries arrive on average. They arrive at random. */
const DURING_LOGIN = 40;
const PROJECTED_SECONDS = 150;
const uids = async (): Promise<string[]> => (await memberPods()).map(({ metadata }) => metadata.uid);
const passwordOf = async (secret: string, key: string): Promise<string> => atob((await get(`secret/${secret}`)).data![key]);
const setPassword = (secret: string, password: string) => kubectl(['patch', 'secret', secret, '-p', JSON.stringify({ stringData: { password } })]);
const logIn = (user: string, password: string) => inClient(`PGPASSWORD='${password}' psql -h orders-pooler -U ${user} orders -Atc 'select user'`);

async function freeze(primary: KubeObject): Promise<void> {
  const signaller = await PodSignaller.prepare([primary]);
  await signaller.send([primary], { signal: 'SIGSTOP', word: '' });
  await sleep(40);
  await signaller.send([primary], { signal: 'SIGCONT', word: '' });
  await signaller.remove();
}

describe('a pooler that is added to a running database', () => {
  let members: string[];

  beforeAll(async () => {
    await startManifests(synthCluster({}));
    members = await uids();
    await apply(synthPooled());
    await Promise.all(['orders-controller', 'orders-pooler', 'psql'].map(rollout));
    await waitFor('a login', 60, () => inClient('psql "$POOLED" -c "create table if not exists visits (n int)"'));
  });

  afterAll(resetNamespaces);

  scenario('restarts no member, and accepts only the users of apps', async () => {
    expect(await uids()).toEqual(members);
    await expect(logIn('orders', 'wrong')).rejects.toThrow('authentication failed');
    await expect(logIn('postgres', await passwordOf('orders-system', 'superuser-password'))).rejects.toThrow(/no such user|authentication failed/);
    await expect(inClient('psql "$REPORTS" -c "insert into visits values (1)"')).rejects.toThrow('permission denied');
    expect(await inClient('echo "select pg_sleep(0.05)" | pgbench -n -f - -c 20 -t 2 "$REPORTS"')).toContain('processed: 40/40');
    expect(await inClient('for i in 1 2 3 4; do timeout -s INT 2 psql "$POOLED" -c "select pg_sleep(9)" || :; done 2>&1 | grep -c canceling')).toBe('4\n');
    const commands = documentedCommands('how-to/pooler.md', 'Pool size and max_connections');
    expect(await runDocumented(commands.map((block) => block.replace('sales', 'orders')))).toContain('cl_waiting');
  });

  scenario('serves 2,000 clients with prepared statements', async () => {
    await inClient('pgbench -i -q -s 10 "$DIRECT"');
    // one statement: pgbench blocks a thread while it prepares, which deadlocks with the open transactions of its other clients
    expect(await inClient('echo "insert into visits values (:client_id)" | pgbench -n -f - -M prepared -c 2000 -j 4 -t 3 "$POOLED"'))
      .toContain('processed: 6000/6000');
    const servers = Number(await inClient('psql "$DIRECT" -Atc "select count(*) from pg_stat_activity where usename in (user, \'_pooler\')"'));
    const rate = async (uri: string): Promise<number> => Number(/tps = (\S+)/.exec(await inClient(`pgbench -M prepared -c 16 -j 16 -T 8 "$${uri}"`))![1]);
    const ratios: number[] = [];
    for (let i = 0; i < 5; i++) ratios.push(await rate('POOLED') / await rate('DIRECT'));
    print(76, `2,000 clients on ${servers} server connections; pgbench has ${median(ratios).toFixed(2)} of its direct rate (${ratios.map((one) => one.toFixed(2))})`);
    expect(servers).toBeLessThan(100);
  });

  scenario('fails no transaction of pgbench in a switchover', async () => {
    const primary = await OURS.healthyPrimary();
    const [output] = await Promise.all([
      inClient('pgbench -M prepared -c 16 -j 16 -R 200 -T 20 "$POOLED" 2>&1'),
      sleep(3).then(() => deleteGracefully(primary.metadata.name)),
    ]);
    expect(output).toContain('number of failed transactions: 0 ');
    expect(output).not.toContain('aborted');
    expect((await OURS.healthyPrimary()).metadata.name).not.toBe(primary.metadata.name);
    print(76, `a switchover under pgbench: ${/processed: (\d+)/.exec(output)![1]} transactions, none failed`);
  });

  scenario('keeps its clients connected during failovers', async () => {
    const ledger = await Ledger.open({ hosts: [`orders-primary.${NAMESPACE}.svc`, `orders-pooler.${NAMESPACE}.svc`], perSecond: 25 });
    const sessions = await Load.start<{ longestGapMs: number; errors: string[]; connected: number; silentMs: number }>('e2e-sessions', 'sessions.js',
      { credentials: OURS.account, env: { URI_KEY: 'pooler-uri', SESSIONS: String(SESSIONS), PER_SECOND: '50' } });
    const working = () => waitFor('all sessions', 90, async () => {
      const report = await sessions.report();
      return report.connected === SESSIONS && report.silentMs < 500 && report;
    });
    const results = [];
    const faults = [...Array.from({ length: repeats(5) }, () => Object.entries(FAULTS)).flat(), ['it is frozen', freeze] as const];
    try {
      for (const [name, fault] of faults) {
        const [primary] = await Promise.all([OURS.healthyPrimary(), working()]);
        await Promise.all([ledger.mark(name), sessions.mark(name)]);
        await fault(primary, OURS);
        await OURS.healthyPrimary();
        await ledger.waitForWrites();
        await ledger.steady();
        const [{ service }, { longestGapMs, errors }] = [await ledger.gap(), await working()];
        print(76, `${name}: direct ${service.toFixed(1)} s, pooled ${(longestGapMs / 1000).toFixed(1)} s, `
          + `${errors.length} errors in ${SESSIONS} sessions ${JSON.stringify([...new Set(errors)])}`);
        results.push({ name, longer: longestGapMs / 1000 - service, errors: errors.length, rejected: errors.filter(isRejection).length });
      }
      const rows = await ledger.verify();
      print(76, rowSummary(rows));
      expectNoLoss(rows);
      expect(median(results.map(({ longer }) => longer))).toBeLessThan(1);
      expect(results.filter(({ name, errors }) => name === SWITCHOVER && errors > 0)).toEqual([]);
      expect(results.filter(({ errors, rejected }) => errors - rejected > IN_FLIGHT || rejected > DURING_LOGIN)).toEqual([]);
    } finally {
      await Promise.all([ledger.close(), sessions.stop()]);
    }
  });

  scenario('follows new passwords, and finishes open transactions when it stops', async () => {
    const before = await passwordOf('orders-user-reports', 'password');
    await setPassword('orders-user-reports', 'a new password of reports');
    await setPassword('orders-pooler', 'a "quoted" \\ password $of the pooler');
    await waitFor('the reload', PROJECTED_SECONDS, () => exec('deployment/orders-pooler', ['grep', '-c', 'quoted', '/dev/shm/users']));
    await exec((await OURS.healthyPrimary()).metadata.name,
      ['psql', '-h', '/run/postgresql', '-c', 'select pg_terminate_backend(pid) from pg_stat_activity where usename = \'_pooler\'']);
    expect(await waitFor('a login', PROJECTED_SECONDS, () => logIn('reports', 'a new password of reports'))).toBe('reports\n');
    await expect(logIn('reports', before)).rejects.toThrow('authentication failed');
    expect(await passwordOf('orders-user-reports', 'pooler-uri')).toContain('a%20new%20password');

    const open = inClient('psql "$POOLED" -Atc "select \'finished\' from pg_sleep(20)"');
    await sleep(3);
    await kubectl(['delete', 'pods', '-l', 'app.kubernetes.io/component=pooler', '--timeout=35s']);
    expect(await open).toBe('finished\n');
  });
});
