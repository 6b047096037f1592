import { spawnSync } from 'child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { Metrics } from '../../../lib';
import { aWebApp } from '../../given';
import { CLUSTERS, Create, SUBJECTS, groupsOf } from './given';
import { STEP_SECONDS, State, Timeline, seriesOf } from './timelines';

const { PROMETHEUS_PROGRAMS } = process.env;
const withPromtool = PROMETHEUS_PROGRAMS === undefined ? describe.skip : describe;
const FIRING = 'ALERTS{alertstate="firing"}';
const EVER_FIRING = `last_over_time(${FIRING}[1d])`;
const OUTAGE = '.*No(Primary|Majority)';
const GONE: Partial<State> = { roles: ['gone', 'gone', 'gone'], hasController: false };
const WAITING: Partial<State> = { roles: ['waiting', 'waiting', 'waiting'] };
const ALL = Object.keys(CLUSTERS);
const OWN = ALL.filter((engine) => engine !== 'CloudNativePG');

/** The fault, the engines, its alert, and the minutes until that fires. */
const FAULTS: [string, string[], string, number, Partial<State>][] = [
  ['no primary', ALL, OUTAGE, 2, WAITING],
  ['all pods gone', ALL, OUTAGE, 2, GONE],
  ['a missing member', ALL, '.*MemberMissing', 5, { roles: ['primary', 'gone', 'replica'] }],
  ['a member that can\'t join', ALL, '.*MemberMissing', 5, { roles: ['primary', 'waiting', 'replica'] }],
  ['no controller', OWN, 'ControllerMissing', 5, { hasController: false }],
  ['failing archiving', ['PostgreSQL', 'MySQL'], 'BackupArchiveFailed', 5, { backups: { archive_failed: 1 } }],
  ['a stalled archive', ['PostgreSQL', 'MySQL'], 'BackupArchiveStalled', 15,
    { backups: { archive_last_success_timestamp_seconds: 1 } }],
  ['no usable backup', OWN, 'BackupMissing', 10, { backups: { backup_last_success_timestamp_seconds: 0 } }],
  ['a failed drill', OWN, 'RestoreDrillFailed', 5, { backups: { drill_failed: 1 } }],
  ['a lock queue', ['PostgreSQL', 'MySQL'], '.*LockQueue', 3, { longWaits: 5 }],
  ['a filling volume', ALL, 'VolumeNearlyFull', 5, { usedPercent: 90 }],
  ['an expiring certificate', OWN, '.*CertificateExpiring', 5, { certificateDays: 6 }],
];

const OPERATIONS: [string, Timeline][] = [
  ['a slow first start',
    [[8, GONE], [7, { ...WAITING, backups: { archive_last_success_timestamp_seconds: 0 } }], [5, {}]]],
  ['a switchover', [[2, {}], [1, WAITING], [6, { roles: ['replica', 'primary', 'replica'] }]]],
  ['a rolling update in which some member is always missing', [
    [2, {}], [4, { roles: ['primary', 'replica', 'gone'], hasController: false }],
    [4, { roles: ['primary', 'gone', 'replica'] }], [4, { roles: ['gone', 'primary', 'replica'] }], [2, {}],
  ]],
  ['a migration that holds a lock for a minute', [[2, {}], [1, { longWaits: 30 }], [6, {}]]],
  ['a hibernation, until Prometheus has dropped the rules', [[2, {}], [2, GONE]]],
];

/** The rules of two namespaces with the same names. */
const bothOf = (create: Create): object[] => ['shop', 'staging'].flatMap((namespace) =>
  groupsOf(create, namespace).map(({ name, rules }) => ({ name: `${namespace}/${name}`, rules })));

/** Expects that a query finds alerts of exactly these namespaces. */
const finds = (expr: string, minutes: number, ...namespaces: string[]) => ({
  expr: `group by (namespace, app_kubernetes_io_instance, team) (${expr})`,
  eval_time: `${minutes * 60}s`,
  exp_samples: namespaces.map((namespace) =>
    ({ labels: `{namespace="${namespace}",app_kubernetes_io_instance="orders",team="payments"}`, value: 1 })),
});

function promtool(groups: object[], series: object[], ...queries: object[]): void {
  const [folder, interval] = [mkdtempSync(join(tmpdir(), 'promtool-')), `${STEP_SECONDS}s`];
  const tests = [{ interval, input_series: series, promql_expr_test: queries }];
  writeFileSync(join(folder, 'rules'), JSON.stringify({ groups }));
  writeFileSync(join(folder, 'test'), JSON.stringify({ rule_files: ['rules'], evaluation_interval: interval, tests }));
  const { status, stdout, stderr } =
    spawnSync(`${PROMETHEUS_PROGRAMS}/promtool`, ['test', 'rules', 'test'], { cwd: folder });
  rmSync(folder, { recursive: true });
  if (status !== 0) throw new Error(`${stdout}${stderr}`);
}

withPromtool.each(ALL)('the alerts of %s', (engine) => {
  let groups: object[];
  const run = (timeline: Timeline, ...queries: object[]) =>
    promtool(groups, [...seriesOf(engine, 'shop', timeline), ...seriesOf(engine, 'staging', [[30, {}]])], ...queries);
  const firing = (alert: string) => `ALERTS{alertstate="firing",alertname=~"${alert}"}`;

  beforeAll(() => {
    groups = bothOf(CLUSTERS[engine]);
  });

  test.each(FAULTS.filter(([, engines]) => engines.includes(engine)))(
    'report %s for its namespace alone, until it ends', (_, __, alert, minutes, state) => {
      run([[2, {}], [minutes + 1, state], [2, {}]],
        finds(firing(alert), minutes + 2, 'shop'), finds(FIRING, minutes + 4), finds(EVER_FIRING, minutes + 4, 'shop'));
    });

  test.each(OPERATIONS)('are quiet during %s', (_, timeline) => {
    run(timeline, finds(EVER_FIRING, timeline.reduce((sum, [minutes]) => sum + minutes, -STEP_SECONDS / 60)));
  });

  test('report a cluster that never starts', () => {
    run([[20, GONE]], finds(EVER_FIRING, 15), finds(firing(OUTAGE), 18, 'shop'));
  });
});

// `E2E_RECORD=1 npm run test:e2e -- old-volume` records them
withPromtool.each(['MySQL', 'RabbitMQ', 'Valkey'])('with the recorded series of %s', (engine) => {
  const read = (state: string) =>
    ({ recorded: JSON.parse(readFileSync(`${__dirname}/recorded/${engine.toLowerCase()}-${state}.json`, 'utf8')) });

  const faults: [string, number, string, Partial<State>][] = [
    [OUTAGE, 2, 'alone', {}],
    [OUTAGE, 2, 'healthy', GONE],
  ];
  // RabbitMQ's other members report a missing one, so healthy scrapes can't stand for that
  if (engine !== 'RabbitMQ') faults.push(['.*MemberMissing', 5, 'healthy', { roles: ['primary', 'gone', 'replica'] }]);

  test.each(faults)('%s fires after %i minutes, and nothing while healthy (%#)', (alert, minutes, state, change) => {
    const healthy = read('healthy');
    const timeline: Timeline = [[2, healthy], [minutes + 1, { ...read(state), ...change }], [2, healthy]];
    const series = [...seriesOf(engine, 'shop', timeline), ...seriesOf(engine, 'staging', [[30, healthy]])];

    promtool(bothOf(CLUSTERS[engine]), series, finds(FIRING, minutes + 4), finds(EVER_FIRING, 30, 'shop'),
      finds(`ALERTS{alertstate="firing",alertname=~"${alert}"}`, minutes + 2, 'shop'));
  });
});

withPromtool('Prometheus', () => {
  test.each(Object.keys(SUBJECTS).filter((one) => !ALL.includes(one)))('accepts the rules of %s', (subject) => {
    promtool(bothOf(SUBJECTS[subject]), [], finds(FIRING, 1));
  });

  test.each([['sum(errors)', 'shop'], ['errors', 'ingress']])('labels a custom %s with %s', (expr, namespace) => {
    const alerts = [{ name: 'Errors', expr, summary: 'requests fail' }];
    const metrics = Metrics.prometheus({ alerts, alertLabels: { team: 'payments' } });
    promtool(groupsOf((chart) => aWebApp(chart, { metrics }, 'orders'), 'shop'),
      [{ series: 'errors{namespace="ingress"}', values: '1x20' }], finds(FIRING, 6, namespace));
  });
});
