import { Chart, Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import type { ContainerPort } from '../pod';
import type { Alert } from '../workload';

/** The age in seconds from which each task is overdue. Undefined for a task that doesn't run. */
export interface MaximumAges {
  readonly backup?: number;
  readonly drill?: number;
  readonly archive?: number;
}

/** The port of the pod that exports the status of backups. */
export const BACKUP_METRICS: ContainerPort = { name: 'metrics', port: 9090 };
const LAST_SUCCESS = 'last_success_timestamp_seconds';
const FAILED = 'failed';

/** Returns the alerts on the metrics of a Deployment. `deadline`: the time by which the first backup must exist. */
export function backupAlerts(scope: Construct, deployment: string, { backup, drill, archive }: MaximumAges, deadline: Duration): Alert[] {
  const { namespace } = Chart.of(scope);
  const selector = `${namespace === undefined ? '' : `namespace="${namespace}",`}pod=~"${deployment}-.+"`;
  const series = (metric: string, task: string) => `cdk8s_patterns_${task}_${metric}{${selector}}`;
  // without the label of the pod, so that a new controller doesn't reset the pending period
  const value = (metric: string, task: string) => `max by (namespace, job) (${series(metric, task)})`;
  const olderThan = (task: string, seconds: number) => `time() - (${value(LAST_SUCCESS, task)} > 0) > ${seconds}`;
  const severity = 'critical';
  return [
    { name: 'BackupStatusMissing', expr: `absent(${series(LAST_SUCCESS, 'backup')})`, pendingPeriod: Duration.minutes(30), summary: 'The controller doesn\'t report the status of backups.' },
    ...backup === undefined ? [] : [
      { name: 'BackupMissing', expr: `${value(LAST_SUCCESS, 'backup')} == 0`, pendingPeriod: deadline, severity, summary: 'The cluster has no backup.' },
      { name: 'BackupTooOld', expr: olderThan('backup', backup), severity, summary: 'The newest backup is older than its schedule allows.' },
      { name: 'BackupFailed', expr: `${value(FAILED, 'backup')} == 1`, summary: 'The last backup has failed.' },
    ],
    ...archive === undefined ? [] : [{
      name: 'BackupArchiveStalled',
      expr: `time() - ${value(LAST_SUCCESS, 'archive')} > ${archive}`,
      severity,
      summary: 'The transaction log isn\'t archived: recent writes can\'t be restored, and the log may fill the volume.',
    }],
    ...drill === undefined ? [] : [
      { name: 'RestoreDrillFailed', expr: `${value(FAILED, 'drill')} == 1`, severity, summary: 'The newest backup couldn\'t be restored and verified.' },
      { name: 'RestoreDrillTooOld', expr: olderThan('drill', drill), summary: 'The last successful restore test is older than its schedule allows.' },
    ],
  ];
}
