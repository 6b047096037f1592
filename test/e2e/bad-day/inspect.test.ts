// @engines postgresql-18 mysql-9.7
// @needs monitoring-definitions
// @set-up real/set-up.ts
import { Metrics } from '../../../lib';
import { apply, exec, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { print, scenario, scenarioWhere } from '../helpers/scenario';
import { CLI, IS_MYSQL, POD, asApp, besideServer, manifests, timed, typed } from './database';

const TABLES = IS_MYSQL ? 1000 : 10_000;
const WAITS = IS_MYSQL ? 'mysql_long_lock_waits' : 'pg_locks_long_waits';

const inspect = (): Promise<string> => typed(`${CLI} inspect database && echo 'code 0' || echo "code $?"`);
/** Leaves a session of the app open after its statements. */
const inBackground = (statements: string, times = 1): Promise<string> => besideServer(
  `text=$(cat); touch /tmp/hold; for i in $(seq ${times}); do
    (exec > /dev/null 2>&1; (echo "$text"; while [ -e /tmp/hold ]; do sleep 5; done) | sql) & sleep 0.5; done`,
  statements);

/** Returns the metric of the alert on lock queues. */
async function longWaits(): Promise<number> {
  const [pod, container, port] = IS_MYSQL ? [POD, 'actor', 8008] : ['deployment/database-controller', 'exporter', 9187];
  const request = `exec 3<> /dev/tcp/127.0.0.1/${port}; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3`;
  const metrics = await exec(pod, ['bash', '-c', request], { container });
  return Number(new RegExp(`^${WAITS}\\S* (\\S+)`, 'm').exec(metrics)?.[1]);
}

describe('inspect', () => {
  scenario('takes a few lines for a healthy database', async () => {
    await resetNamespaces();
    await apply(manifests({ metrics: Metrics.prometheus() }));
    await typed(`${CLI} status --wait`);
    await asApp(`create table orders (id ${IS_MYSQL ? 'int auto_increment' : 'serial'} primary key, n int);
      insert into orders (n) values (1), (2); select ${IS_MYSQL ? 'sleep' : 'pg_sleep'}(3) as slow`);

    const output = await inspect();

    print('operations', `a healthy database:\n${output}`);
    expect(output).toMatch(/^No problem found\.\nConnections: [^]*sleep[^]*code 0$/im);
    expect(output.split('\n').length).toBeLessThan(15);
  });

  scenario('names the blocker of a lock queue while the connections are used up, and its command ends it', async () => {
    await inBackground('begin; select /* \x1b[2J */ * from orders;');
    await sleep(1);
    await inBackground('alter table orders add column note text;');
    await sleep(1);
    await inBackground('select count(*) from orders;', 35);
    await waitFor('the metric', 60, async () => await longWaits() > 1);

    const output = await inspect();

    print('operations', `a lock queue:\n${output}`);
    expect(output).toMatch(/^Session \d+ blocks \d+ sessions\.\n.*idle in transaction.*\n.*alter table[^]*code 1$/m);
    expect(output).not.toContain('\x1b');
    await typed(/to end the blocker: (.*)/.exec(output)![1]);
    await waitFor('the queue to end', 60, async () => await longWaits() === 0);
    await besideServer('rm /tmp/hold; sleep 6');
  });

  scenario('finds a counter that is nearly exhausted, and its command widens it', async () => {
    await asApp(IS_MYSQL
      ? 'insert into orders (id) values (2147483646)' : 'select setval(\'orders_id_seq\', 2147483646)');

    const output = await inspect();

    expect(output).toMatch(/^99 % of the range is used by (public\.)?orders\.id/m);
    await typed(/before it is exhausted: (.*)/.exec(output)![1]);
    await asApp('insert into orders (n) values (1), (2), (3)');
    expect(await inspect()).toContain('No problem found.');
  });

  scenarioWhere(!IS_MYSQL, 'it is of PostgreSQL', 'finds an invalid index and an unused slot', async () => {
    await asApp('create unique index concurrently twice on orders (n)').catch(() => {});
    await typed(`${CLI} shell database -- -c "select pg_create_physical_replication_slot('forgotten', true)"`);

    expect(await inspect()).toMatch(/slot forgotten holds back[^]*index public.twice is invalid/);

    await typed(`${CLI} shell database -- -c "drop index twice; select pg_drop_replication_slot('forgotten')"`);
  });

  scenarioWhere(!IS_MYSQL, 'it needs pgbench', 'counts no long wait while 20 clients share one row', async () => {
    const running = besideServer('pgbench -i -q && pgbench -c 20 -T 45');
    await sleep(20);

    const [output, waits] = [await inspect(), await longWaits()];

    expect(await running).toContain('tps');
    expect(output).toMatch(/^Connections: [^]*^code [01]$/m);
    expect([output.includes('blocks'), waits, await longWaits()]).toEqual([false, 0, 0]);
  });

  scenario(`answers in seconds with ${TABLES} tables`, async () => {
    const [few] = await timed(inspect);
    const id = IS_MYSQL ? 'int auto_increment' : 'serial';
    await asApp(Array.from({ length: TABLES }, (_, i) => `create table t${i} (id ${id} primary key);`).join('\n'));

    const [many, output] = await timed(inspect);

    print('operations', `${many} s with ${TABLES} tables, and ${few} s with a few`);
    expect([output.includes('code 0'), many - few < 10]).toEqual([true, true]);
  });
});
