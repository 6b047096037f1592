import { Duration } from 'cdk8s';
import {
  Alert, FIRST_COMMAND, Panel, SLOW_DATABASE, fewerThan, lockQueueAlert, missingMemberAlert, outageAlert, recently, runbook,
} from '../../workload';

/** Transactions that a member with little CPU applies in a minute. A new primary runs no query before it has applied its queue. */
const LONG_QUEUE = 5_000;
/** Share of `max_connections`. One user can take all but 30 connections, or half of fewer than 60. */
const NEARLY_FULL = 0.8;
/** Longer than most dumps and migrations. */
const LONG_SECONDS = Duration.hours(1).toSeconds();
/** Transactions whose old row versions aren't purged yet. A healthy server has a few thousand. */
const LONG_HISTORY = 1_000_000;
/** In ten minutes. Apps retry after an occasional one. */
const MANY_DEADLOCKS = 5;
/** Share of a column's range. It leaves time to rebuild a large table. */
const MOST_IDS = 0.8;
const SOON = Duration.minutes(1);

const BY_USER = 'mysql_info_schema_processlist_processes_by_user{selector}';
const USER_LIMIT = 'mysql_global_variables_max_user_connections{selector}';
const OLDEST = 'mysql_innodb_oldest_transaction_seconds{selector}';
const HISTORY = 'mysql_info_schema_innodb_metrics_transaction_trx_rseg_history_len{selector}';
const DEADLOCKS = 'mysql_info_schema_innodb_metrics_lock_lock_deadlocks_total{selector}';
const COLLECTED = 'mysql_exporter_collector_success{selector}';
/** The label `job` names the cluster. */
const USED_IDS = 'max by (namespace, job, schema, table) '
  + '(mysql_info_schema_auto_increment_column{selector} / mysql_info_schema_auto_increment_column_max{selector})';

const SESSIONS = runbook(SLOW_DATABASE, FIRST_COMMAND.inspect());
const INNODB = runbook(SLOW_DATABASE, FIRST_COMMAND.shell('-Ee \'show engine innodb status\''));

/** Returns the alerting rules for a group of this size. The sidecar of each member exports the metrics (metrics.py). */
export function alerts(members: number): Alert[] {
  return [
    outageAlert({
      name: 'MysqlNoPrimary',
      expr: fewerThan(1, 'mysql_group_primary{selector}'),
      summary: 'there is no primary, so writes fail: the controller reports the reason',
    }),
    missingMemberAlert({
      name: 'MysqlMemberMissing',
      expr: fewerThan(members, recently('mysql_group_online{selector}')),
      summary: 'a member is down or isn\'t ONLINE: if another one fails, the group may lose its quorum and reject writes',
    }),
    {
      name: 'MysqlApplierBehind', pendingPeriod: Duration.minutes(10),
      expr: `mysql_group_applier_queue{selector} > ${LONG_QUEUE} and deriv(mysql_group_applier_queue{selector}[10m]) > 0`,
      summary: 'the replication lag of a member is growing: its reads are stale, and a failover to it would wait until it has applied its queue',
      ...runbook('replication-lag'),
    },
    {
      name: 'MysqlConnectionsNearlyFull',
      expr: `mysql_global_status_threads_connected{selector} / mysql_global_variables_max_connections{selector} > ${NEARLY_FULL}`,
      summary: 'max_connections is nearly exhausted on a member: new connections are about to be rejected',
      ...SESSIONS,
    },
    ...SERVER_ALERTS,
  ];
}

const SERVER_ALERTS: Alert[] = [
  lockQueueAlert('MysqlLockQueue', 'mysql_long_lock_waits{selector}'),
  {
    name: 'MysqlUserConnectionsNearlyFull',
    expr: `${BY_USER} / ignoring (mysql_user) group_left () (${USER_LIMIT} > 0) > ${NEARLY_FULL}`,
    summary: 'a user has nearly exhausted max_user_connections: its new connections are about to be rejected',
    ...SESSIONS,
  },
  {
    name: 'MysqlLongTransaction', pendingPeriod: SOON,
    expr: `${OLDEST} > ${LONG_SECONDS}`,
    summary: 'a transaction has been open for an hour: it keeps its locks, and InnoDB can\'t purge old rows',
    ...SESSIONS,
  },
  {
    name: 'MysqlHistoryListLong', pendingPeriod: Duration.minutes(15),
    expr: `${HISTORY} > ${LONG_HISTORY}`,
    summary: 'InnoDB\'s purge is behind, so reads slow down and undo logs grow: look for long transactions',
    ...SESSIONS,
  },
  {
    name: 'MysqlAutoIncrementNearlyFull',
    expr: `${USED_IDS} > ${MOST_IDS}`,
    summary: 'an AUTO_INCREMENT column is running out of values, after which inserts fail: change it to a larger type',
    ...runbook(SLOW_DATABASE, FIRST_COMMAND.inspect('--database {{ $labels.schema }}')),
  },
  {
    name: 'MysqlDeadlocks', pendingPeriod: SOON,
    expr: `increase(${DEADLOCKS}[10m]) > ${MANY_DEADLOCKS}`,
    summary: 'transactions repeatedly fail with deadlocks: SHOW ENGINE INNODB STATUS has the last one',
    ...INNODB,
  },
  {
    name: 'MysqlMetricsMissing', pendingPeriod: Duration.minutes(10),
    expr: `${COLLECTED} == 0 and ignoring (collector) mysql_group_online{selector} == 1`,
    summary: 'a query for metrics fails, so other alerts can\'t fire: the log of the container actor has the reason',
    ...runbook(SLOW_DATABASE, FIRST_COMMAND.kubectl('logs {{ $labels.pod }} -c actor --tail=50')),
  },
];

const status = (name: string): string => `mysql_global_status_${name}{selector}`;
const rate = (series: string): string => `sum(rate(${series}[5m]))`;

/** Panels of the Grafana dashboard. */
export const PANELS: Panel[] = [
  { title: 'Primary', lines: { '{{pod}}': 'mysql_group_primary{selector}' } },
  { title: 'Replication lag in transactions', lines: { '{{pod}}': 'mysql_group_applier_queue{selector}' } },
  { title: 'Connections', lines: { '{{pod}}': status('threads_connected'), 'limit': 'min(mysql_global_variables_max_connections{selector})' } },
  { title: 'Connections by user', lines: { '{{mysql_user}}': `max by (mysql_user) (${BY_USER})`, 'limit': `min(${USER_LIMIT})` } },
  {
    title: 'Statements per second', unit: 'ops',
    lines: { all: rate(status('questions')), slow: rate(status('slow_queries')), deadlocks: rate(DEADLOCKS) },
  },
  { title: 'Threads', lines: { 'running': `sum(${status('threads_running')})`, 'waiting for a lock': 'sum(mysql_innodb_lock_waits{selector})' } },
  { title: 'Oldest transaction', unit: 's', lines: { '{{pod}}': OLDEST } },
  { title: 'History list length', lines: { '{{pod}}': HISTORY } },
  {
    title: 'Sizes', unit: 'bytes',
    lines: {
      '{{schema}}': 'max by (schema) (mysql_database_size_bytes{selector})',
      'binary logs': 'max(mysql_binlog_size_bytes{selector})',
      'undo logs': 'max(mysql_innodb_undo_size_bytes{selector})',
    },
  },
  { title: 'Used AUTO_INCREMENT values', unit: 'percentunit', lines: { '{{schema}}.{{table}}': USED_IDS } },
  { title: 'Failing metric queries', lines: { '{{collector}}': `sum by (collector) (1 - ${COLLECTED})` } },
];
