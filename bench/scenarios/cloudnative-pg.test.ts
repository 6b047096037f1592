// @engines postgresql-17
// @needs cloudnative-pg
// @set-up real/set-up.ts
import { median } from '../measure';
import { apply, sleep } from '../../test/e2e/helpers/cluster';
import { expectNoLoss, rowSummary } from '../../test/e2e/helpers/ledger';
import { deleteClusters } from '../../test/e2e/operators/cloudnative-pg';
import { prepareNamespaces } from '../../test/e2e/real/set-up';
import { p95, print, repeats, scenario } from '../../test/e2e/helpers/scenario';
import { Contender, OURS, THEIRS } from '../../test/e2e/comparison/contenders';
import { FAULTS, POINT, firstWrite, idleUsage, pauses, pgbench, startPgbench } from '../../test/e2e/comparison/measurements';

const RUNS = repeats(20);
const INSTALLATIONS = Math.min(RUNS, 3);
/** Even, so that each is the first equally often. Fewer pairs vary too much, whatever E2E_REPEATS says. */
const PGBENCH_PAIRS = 6;
const IN_TURN = 'pgbench in turn, transactions a second';
/** Both then bear the work that either causes in the control plane, if that shares the cores of the nodes. */
const TOGETHER = 'pgbench at the same time, transactions a second';
const IDLE_SECONDS = 60;
/** For the work that follows an installation. */
const SETTLE_SECONDS = 10;

const results = new Map<string, Map<Contender, number[]>>();

function record(row: string, database: Contender, ...values: number[]): void {
  const cells = results.get(row) ?? results.set(row, new Map()).get(row)!;
  cells.set(database, [...cells.get(database) ?? [], ...values]);
}

function printTable(): void {
  const rounded = (value: number): string => value.toFixed(value < 20 ? 1 : 0);
  const cell = (values: number[]): string => (values.length > 1 ? `${rounded(median(values))} (${rounded(p95(values))})` : values.map(rounded).join());
  print(POINT, `| median (95th percentile) | ${OURS.title} | ${THEIRS.title} | ratio | runs |`);
  for (const [row, cells] of results) {
    const [ours, theirs] = [cells.get(OURS) ?? [], cells.get(THEIRS) ?? []];
    const ratio = ours.length > 0 && theirs.length > 0 ? (median(ours) / median(theirs)).toFixed(2) : '';
    print(POINT, `| ${row} | ${cell(ours)} | ${cell(theirs)} | ${ratio} | ${Math.max(ours.length, theirs.length)} |`);
  }
}

async function measureRate(row: string, database: Contender): Promise<void> {
  const output = await pgbench(database, '--client=8', '--time=10');
  expect(output).toContain('number of failed transactions: 0 ');
  record(row, database, Number(/^tps = ([\d.]+)/m.exec(output)![1]));
}

async function reset(): Promise<void> {
  await deleteClusters();
  await prepareNamespaces();
}

describe('the same props with both classes', () => {
  afterAll(async () => {
    printTable();
    await deleteClusters();
  });

  for (const database of [OURS, THEIRS]) {
    scenario(`${database.title} starts, idles, and loses no acknowledged row in a failover`, async () => {
      for (let i = 0; i < INSTALLATIONS; i++) {
        await reset();
        const seconds = await firstWrite(database);
        print(POINT, `${database.title}: first write after ${seconds.toFixed(1)} s`);
        record('apply to first write, s', database, seconds);
      }
      await database.healthyPrimary();
      await sleep(SETTLE_SECONDS);
      const { millicores, mebibytes } = await idleUsage(database, IDLE_SECONDS);
      record('idle, millicores', database, millicores);
      record('idle, MiB', database, mebibytes);
      const { seconds, rows } = await pauses(database, RUNS);
      for (const name of Object.keys(FAULTS)) record(`${name}: writes pause, s`, database, ...seconds[name]);
      print(POINT, `${database.title}: ${rowSummary(rows)}`);
      expectNoLoss(rows);
    });
  }

  scenario('both run pgbench, in turn and at the same time', async () => {
    await reset();
    for (const database of [OURS, THEIRS]) await apply(database.manifests());
    await startPgbench([await OURS.healthyPrimary(), await THEIRS.healthyPrimary()]);
    for (const database of [OURS, THEIRS]) await pgbench(database, '--initialize', '--scale=10', '--quiet');
    for (let i = 0; i < PGBENCH_PAIRS; i++) {
      for (const database of i % 2 === 0 ? [OURS, THEIRS] : [THEIRS, OURS]) await measureRate(IN_TURN, database);
      await Promise.all([OURS, THEIRS].map((database) => measureRate(TOGETHER, database)));
    }
    for (const row of [IN_TURN, TOGETHER]) {
      const [ours, theirs] = [OURS, THEIRS].map((database) => results.get(row)!.get(database)!);
      const ratios = ours.map((rate, i) => rate / theirs[i]).sort((a, b) => a - b);
      print(POINT, `${row}, the ratio of each pair: ${ratios.map((ratio) => ratio.toFixed(2)).join(', ')}`);
    }
  });
});
