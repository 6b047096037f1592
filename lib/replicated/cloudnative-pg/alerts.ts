import { Duration } from 'cdk8s';
import { longestInterval } from '../../backup';
import { ServerSeries, serverAlerts, serverPanels } from '../../engines/postgresql';
import {
  Alert, FIRST_COMMAND, Panel, fewerThan, missingMemberAlert, outageAlert, recently, runbook,
} from '../../workload';
import { capacityOf } from '../../pod/storage';
import type { Settings } from './settings';

const MAXIMUM_LAG_SECONDS = 120;
const IN_RECOVERY = 'cnpg_pg_replication_in_recovery{selector}';
const RUNBOOK = runbook('cloudnativepg', FIRST_COMMAND.kubectl('describe clusters.postgresql.cnpg.io {instance}'));
const severity = 'critical';
/** WAL senders don't count for `max_connections`. */
const CLIENTS = '{selector,usename!="streaming_replica"}';
const LOGICAL_SLOTS = 'cnpg_pg_replication_slots_pg_wal_lsn_diff{selector,slot_type="logical"}';

/** @see https://github.com/cloudnative-pg/cloudnative-pg/blob/main/config/manager/default-monitoring.yaml */
const SERIES: ServerSeries = {
  setting: (name) => `cnpg_pg_settings_setting{selector,name="${name}"}`,
  counter: (column) => `cnpg_pg_stat_database_${column}{selector}`,
  primary: `1 - ${IN_RECOVERY}`,
  lagBytes: 'cnpg_pg_stat_replication_replay_diff_bytes{selector}',
  connections: `cnpg_backends_total${CLIENTS}`,
  lockWaits: 'cnpg_backends_waiting_total{selector}',
  transactionSeconds: `cnpg_backends_max_tx_duration_seconds${CLIENTS}`,
  xidAge: 'cnpg_pg_database_xid_age{selector}',
  multixactAge: 'cnpg_pg_database_mxid_age{selector}',
  slotBytes: 'cnpg_pg_replication_slots_pg_wal_lsn_diff{selector}',
  // a slot that has lost its WAL has no position, which the operator exports as NaN: the only value that differs from itself
  lostSlots: `${LOGICAL_SLOTS} != ${LOGICAL_SLOTS}`,
  databaseBytes: 'cnpg_pg_database_size_bytes{selector}',
  walBytes: 'cnpg_collector_pg_wal{selector,value="size"}',
  running: 'cnpg_collector_up{selector} == 1',
  collected: '1 - cnpg_last_error{selector}',
  exporter: '{{ $labels.pod }}',
};

/** Returns the panels of the Grafana dashboard. */
export function panels({ members }: Settings): Panel[] {
  return serverPanels(SERIES, members);
}

/** Returns the alerting rules on the operator's default metrics. @see https://cloudnative-pg.io/docs/devel/monitoring */
export function alerts(settings: Settings): Alert[] {
  const missing = missingMemberAlert({
    name: 'PostgresqlMemberMissing',
    expr: fewerThan(settings.members, recently('cnpg_collector_up{selector}')),
    summary: 'an instance is missing or its server isn\'t running: after one more failure, no replica may be left to confirm writes',
  });
  // a standby has no primary, and takes no backups
  const ofPrimary = settings.restoreFrom?.facts.standby ? [] : [...REPLICATION, ...backupAlerts(settings)];
  const ofCluster = [missing, ...ofPrimary].map((alert) => ({ ...alert, ...RUNBOOK }));
  return [...ofCluster, ...serverAlerts(SERIES, capacityOf(settings.storage.claim).declared)];
}

const REPLICATION: Alert[] = [
  outageAlert({
    name: 'PostgresqlNoPrimary',
    expr: fewerThan(1, SERIES.primary),
    summary: 'there is no primary: the status of the Cluster has the reason',
  }),
  {
    name: 'PostgresqlNotStreaming',
    expr: `${IN_RECOVERY} == 1 and cnpg_pg_replication_is_wal_receiver_up{selector} == 0`,
    summary: 'a replica doesn\'t stream from the primary: it confirms no writes, and falls behind',
  },
  {
    name: 'PostgresqlStandbyLags',
    expr: `cnpg_pg_replication_lag{selector} > ${MAXIMUM_LAG_SECONDS}`,
    summary: 'a replica lags behind the primary, and serves stale reads',
  },
];

function backupAlerts({ backup }: Settings): Alert[] {
  const last = (result: string) => `max(barman_cloud_cloudnative_pg_io_last_${result}_backup_timestamp{selector})`;
  const archiver = (result: string) => `cnpg_pg_stat_archiver_last_${result}_time{selector}`;
  return backup === undefined ? [] : [
    {
      name: 'BackupTooOld', severity, pendingPeriod: Duration.seconds(backup.deadlineSeconds),
      expr: `time() - (${last('available')} or vector(0)) > ${longestInterval(backup.schedule)}`,
      summary: 'there is no backup, or the newest is older than its schedule allows',
    },
    {
      name: 'BackupFailed',
      expr: `${last('failed')} > ${last('available')}`,
      summary: 'the last backup has failed',
    },
    {
      name: 'BackupArchiveStalled', severity,
      expr: `${archiver('failed')} > ${archiver('archived')} and ${IN_RECOVERY} == 0`,
      summary: 'WAL isn\'t archived: recent writes can\'t be restored, and WAL may fill the volume',
    },
  ];
}
