import { Duration } from 'cdk8s';
import { longestInterval } from '../../backup';
import type { Alert } from '../../workload';
import type { Settings } from './settings';

const MAXIMUM_LAG_SECONDS = 120;
const IN_RECOVERY = 'cnpg_pg_replication_in_recovery{selector}';
const severity = 'critical';

/** Returns the alerting rules on the operator's default metrics. @see https://cloudnative-pg.io/docs/devel/monitoring */
export function alerts(settings: Settings): Alert[] {
  const missing = {
    name: 'PostgresqlMemberMissing', severity,
    expr: `(count(cnpg_collector_up{selector} == 1) or vector(0)) < ${settings.members}`,
    summary: 'an instance is missing or its server isn\'t running: after one more failure, no replica may be left to confirm writes',
  };
  // a standby has no primary, and takes no backups
  return settings.restoreFrom?.facts.standby ? [missing] : [missing, ...REPLICATION, ...backupAlerts(settings)];
}

const REPLICATION: Alert[] = [
  {
    name: 'PostgresqlNoPrimary', severity, pendingPeriod: Duration.minutes(1),
    expr: `(count(${IN_RECOVERY} == 0) or vector(0)) < 1`,
    summary: 'there is no primary: the status of the Cluster has the reason',
  },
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
    { name: 'BackupFailed', expr: `${last('failed')} > ${last('available')}`, summary: 'the last backup has failed' },
    {
      name: 'BackupArchiveStalled', severity,
      expr: `${archiver('failed')} > ${archiver('archived')} and ${IN_RECOVERY} == 0`,
      summary: 'WAL isn\'t archived: recent writes can\'t be restored, and WAL may fill the volume',
    },
  ];
}
