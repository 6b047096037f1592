import type { Size } from 'cdk8s';
import { ClusterFacts, MemberMetrics } from '..';
import { entryPoints } from '../../pod/config';
import { Alert, FIRST_COMMAND, SLOW_DATABASE, lockQueueAlert, runbook } from '../../workload';
import { alerts } from './alerts';
import { ServerSeries, serverAlerts, serverPanels } from './server-metrics';

/** The metrics of Patroni, and those of programs/exporter. */
const SERIES: ServerSeries = {
  setting: (name) => `pg_settings_${name}{selector}`,
  counter: (column) => `pg_stat_database_${column}{selector}`,
  primary: 'patroni_primary{selector}',
  // the members are scraped at different times
  lagBytes: 'clamp_min(scalar(max(patroni_xlog_location{selector})) - (patroni_xlog_replayed_location{selector} > 0), 0)',
  connections: 'pg_stat_activity_count{selector}',
  lockWaits: 'pg_stat_activity_lock_waits{selector}',
  transactionSeconds: 'pg_stat_activity_max_tx_duration{selector}',
  xidAge: 'pg_database_wraparound_age_datfrozenxid_seconds{selector}',
  multixactAge: 'pg_database_wraparound_age_datminmxid_seconds{selector}',
  slotBytes: 'pg_replication_slots_pg_wal_lsn_diff{selector}',
  lostSlots: 'pg_replication_slot_wal_status{selector,slot_type="logical",wal_status="lost"}',
  databaseBytes: 'pg_database_size_bytes{selector}',
  walBytes: 'pg_wal_size_bytes{selector}',
  running: 'patroni_postgres_running{selector} == 1',
  collected: 'pg_scrape_collector_success{selector}',
  exporter: 'deployment/{instance}-controller -c exporter',
  inspect: FIRST_COMMAND.inspect(),
};

/** Share of a column's range. It leaves time to rewrite a large table. */
const MOST_IDS = 0.8;
/** CloudNativePG has no metrics for these. */
const OWN_ALERTS: Alert[] = [
  lockQueueAlert('PostgresqlLockQueue', 'pg_locks_long_waits{selector}'),
  {
    name: 'PostgresqlSequenceNearlyFull',
    expr: `max by (namespace, pod, datname, sequence) (pg_sequence_used_ratio{selector}) > ${MOST_IDS}`,
    summary: 'a serial or identity column is running out of values, after which inserts fail: change it to bigint',
    ...runbook(SLOW_DATABASE, FIRST_COMMAND.inspect('--database {{ $labels.datname }}')),
  },
];

/** Returns the metrics, alerts and dashboard of a cluster. `port`: that of Patroni. `lag`: the maximum replication lag. */
export function memberMetrics({ members, _capacity, restoreFrom }: ClusterFacts, port: string, lag: Size): MemberMetrics {
  const primary = restoreFrom?.standby ? 'patroni_standby_leader{selector}' : SERIES.primary;
  const series = { ...SERIES, primary };
  return {
    port,
    alerts: [...alerts(members, lag, primary), ...serverAlerts(series, _capacity.declared), ...OWN_ALERTS],
    panels: serverPanels(series, members),
    // it uses the HTTP server of the backups' metrics
    exporter: entryPoints('postgresql/exporter', 'exporter'),
  };
}
