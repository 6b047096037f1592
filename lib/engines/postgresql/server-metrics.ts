import { Duration, Size } from 'cdk8s';
import { Alert, FIRST_COMMAND, Panel, SLOW_DATABASE, runbook } from '../../workload';

/** The PromQL expressions for the statistics of a server, whose names depend on the exporter. */
export interface ServerSeries {
  readonly setting: (name: string) => string;
  /** A column of `pg_stat_database`. */
  readonly counter: (column: string) => string;
  readonly primary: string;
  readonly lagBytes: string;
  readonly connections: string;
  readonly lockWaits: string;
  readonly transactionSeconds: string;
  readonly xidAge: string;
  readonly multixactAge: string;
  readonly slotBytes: string;
  /** Has a series for each invalidated logical slot. */
  readonly lostSlots: string;
  readonly databaseBytes: string;
  readonly walBytes: string;
  /** Has a series for each member whose server runs. */
  readonly running: string;
  /** 1 for a query that succeeds, 0 for one that fails. */
  readonly collected: string;
  /** The arguments of `kubectl logs` for the exporter. */
  readonly exporter: string;
  /** The first command for sessions and slots, instead of a query. */
  readonly inspect?: string;
}

const SOON = Duration.minutes(1);
/** Share of the connections that apps can get. */
const NEARLY_FULL = 0.8;
/** Longer than most dumps and migrations. */
const LONG_SECONDS = Duration.hours(1).toSeconds();
/** A multiple of `autovacuum_freeze_max_age`, which healthy databases reach regularly. */
const FREEZE_OVERDUE = 1.5;
/** Writes stop at 2.1 billion. @see https://www.postgresql.org/docs/current/routine-vacuuming.html#VACUUM-FOR-WRAPAROUND */
const WRAPAROUND_AGE = 1_500_000_000;
/** Share of the volume: half of the most that a slot may retain (wal_limit.py). */
const SLOT_SHARE = 0.25;
/** In ten minutes. Apps retry after an occasional one. */
const DEADLOCKS = 5;

const psql = (query: string): string => FIRST_COMMAND.inPod(`psql -c '${query}'`);
const SESSIONS = psql('select pid, usename, xact_start, query from pg_stat_activity order by 3');
const SLOTS = psql('select slot_name, active, wal_status from pg_replication_slots');

/** It keeps the namespace, by which Alertmanager routes, and drops the address of the exporter, whose change would reset pending alerts. */
const aggregation = (operator: string) => (series: string, ...labels: string[]): string =>
  `${operator} by (${['namespace', ...labels].join(', ')}) (${series})`;
const [sum, min, max, count] = ['sum', 'min', 'max', 'count'].map(aggregation);

function connectionLimit({ setting }: ServerSeries): string {
  return ['max_connections', 'superuser_reserved_connections', 'reserved_connections'].map((name) => max(setting(name), 'pod')).join(' - ');
}

/** Returns the alerts that are the same with Patroni and with CloudNativePG. `storage`: the size of a member's volume. */
export function serverAlerts(series: ServerSeries, storage: Size): Alert[] {
  // the label `pod` distinguishes the clusters of a namespace
  const [xidAge, multixactAge] = [series.xidAge, series.multixactAge].map((age) => max(age, 'pod', 'datname'));
  const [sessions, slots] = [SESSIONS, SLOTS].map((query) => runbook(SLOW_DATABASE, series.inspect ?? query));
  return [
    {
      name: 'PostgresqlConnectionsNearlyFull',
      expr: `${sum(series.connections, 'pod')} / (${connectionLimit(series)}) > ${NEARLY_FULL}`,
      summary: 'max_connections is nearly exhausted on a member: new connections are about to be rejected',
      ...sessions,
    },
    {
      name: 'PostgresqlLongTransaction', pendingPeriod: SOON,
      expr: `${max(series.transactionSeconds, 'pod', 'datname', 'usename')} > ${LONG_SECONDS}`,
      summary: 'a transaction has been open for an hour: it keeps its locks, and VACUUM can\'t remove dead rows',
      ...sessions,
    },
    {
      name: 'PostgresqlVacuumBehind', pendingPeriod: Duration.hours(1),
      expr: `${xidAge} / on (namespace, pod) group_left ${max(series.setting('autovacuum_freeze_max_age'), 'pod')} > ${FREEZE_OVERDUE}`,
      summary: 'autovacuum doesn\'t freeze old rows in time: look for long transactions and unused replication slots',
      ...sessions,
    },
    {
      name: 'PostgresqlWraparound', severity: 'critical', pendingPeriod: SOON,
      expr: `${xidAge} > ${WRAPAROUND_AGE} or ${multixactAge} > ${WRAPAROUND_AGE}`,
      summary: 'transaction or multixact IDs are running out, after which writes fail: end long transactions, drop unused slots, and run VACUUM',
      ...sessions,
    },
    {
      name: 'PostgresqlSlotRetainsWal',
      expr: `${max(series.slotBytes, 'pod', 'slot_name')} > ${storage.toKibibytes() * 1024 * SLOT_SHARE}`,
      summary: 'a replication slot retains WAL of over a quarter of the volume: start its consumer, or drop the slot',
      ...slots,
    },
    {
      name: 'PostgresqlSlotLost', pendingPeriod: SOON,
      expr: `${count(series.lostSlots, 'pod', 'slot_name')} and on (namespace, pod) (${series.primary}) == 1`,
      summary: 'a logical replication slot is invalidated: drop it, and give its consumer a new snapshot',
      ...slots,
    },
    {
      name: 'PostgresqlDeadlocks', pendingPeriod: SOON,
      expr: `${sum(`increase(${series.counter('deadlocks')}[10m])`, 'pod', 'datname')} > ${DEADLOCKS}`,
      summary: 'transactions repeatedly fail with deadlocks: the log of the member has their statements',
      ...runbook(SLOW_DATABASE, FIRST_COMMAND.kubectl('logs {{ $labels.pod }} --since=15m')),
    },
    {
      name: 'PostgresqlMetricsMissing', pendingPeriod: Duration.minutes(10),
      expr: `${max(series.running, 'pod')} unless ${min(series.collected, 'pod')} == 1`,
      summary: 'the exporter is down, or one of its queries fails, so other alerts can\'t fire: its log has the reason',
      ...runbook(SLOW_DATABASE, FIRST_COMMAND.kubectl(`logs ${series.exporter} --tail=50`)),
    },
  ];
}

/** Returns the panels of the Grafana dashboard. */
export function serverPanels(series: ServerSeries, members: number): Panel[] {
  const rate = (column: string): string => sum(`rate(${series.counter(column)}[5m])`);
  const slots = `${max(series.slotBytes, 'slot_name')}${members > 1 ? '' : ' or on () vector(0)'}`;
  return [
    { title: 'Primary', lines: { '{{pod}}': series.primary } },
    ...members > 1 ? [{ title: 'Replication lag', unit: 'bytes', lines: { 'slowest replica': max(series.lagBytes) } }] : [],
    { title: 'Connections', lines: { '{{pod}}': sum(series.connections, 'pod'), 'limit for apps': `min(${connectionLimit(series)})` } },
    { title: 'Connections by state', lines: { '{{state}}': sum(series.connections, 'state'), 'waiting for a lock': sum(series.lockWaits) } },
    {
      title: 'Transactions per second', unit: 'ops',
      lines: { commits: rate('xact_commit'), rollbacks: rate('xact_rollback'), deadlocks: rate('deadlocks') },
    },
    { title: 'Oldest transaction', unit: 's', lines: { '{{pod}}': max(series.transactionSeconds, 'pod') } },
    { title: 'Sizes', unit: 'bytes', lines: { '{{datname}}': max(series.databaseBytes, 'datname'), 'WAL of {{pod}}': max(series.walBytes, 'pod') } },
    { title: 'WAL retained by slots', unit: 'bytes', lines: { '{{slot_name}}': slots } },
    { title: 'Wraparound: age of the oldest ID', lines: { transactions: max(series.xidAge), multixacts: max(series.multixactAge) } },
    { title: 'Temporary files', unit: 'Bps', lines: { written: rate('temp_bytes') } },
    { title: 'Failing metric queries', lines: { '{{pod}}': sum(`1 - (${series.collected})`, 'pod') } },
  ];
}
