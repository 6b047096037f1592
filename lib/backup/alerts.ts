import { Chart, Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import type { ContainerPort } from '../pod';
import { Alert, FIRST_COMMAND, afterStart, runbook } from '../workload';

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
/** As in archive_backlog.py. */
const FILL_RATIO = 0.25;
const STATUS = FIRST_COMMAND.kubectl('get configmap {instance}-backup-status -o yaml');

const inSection = (section: string, command: string, alerts: Alert[]): Alert[] =>
  alerts.map((alert) => ({ ...alert, ...runbook(section, command) }));

/** Returns the alerts on the metrics of a Deployment. `deadline`: the time by which the first backup must exist. */
export function backupAlerts(scope: Construct, deployment: string, { backup, drill, archive }: MaximumAges, deadline: Duration): Alert[] {
  const { namespace } = Chart.of(scope);
  const selector = `${namespace === undefined ? '' : `namespace="${namespace}",`}pod=~"${deployment}-.+"`;
  const series = (metric: string, task: string) => `cdk8s_patterns_${task}_${metric}{${selector}}`;
  // without the label of the pod, so that a new controller doesn't reset the pending period
  const value = (metric: string, task: string) => `max by (namespace, job) (${series(metric, task)})`;
  const olderThan = (task: string, seconds: number) => `time() - (${value(LAST_SUCCESS, task)} > 0) > ${seconds}`;
  const severity = 'critical';
  const unreported = `absent(${series(LAST_SUCCESS, 'backup')})`;
  // after a hibernation, each task is overdue until it has run again
  const overdue = (alert: Alert): Alert => afterStart(alert, `${alert.expr} or ${unreported}`);
  return [
    {
      name: 'BackupStatusMissing',
      expr: unreported,
      pendingPeriod: Duration.minutes(30),
      summary: 'The controller doesn\'t report the status of backups.',
      ...runbook('no-controller', FIRST_COMMAND.kubectl(`describe deployment ${deployment}`)),
    },
    ...backup === undefined ? [] : inSection('no-usable-backup', STATUS, [
      { name: 'BackupMissing', expr: `${value(LAST_SUCCESS, 'backup')} == 0`, pendingPeriod: deadline, severity, summary: 'The cluster has no backup.' },
      overdue({
        name: 'BackupTooOld', expr: olderThan('backup', backup), severity,
        summary: 'The newest backup is older than its schedule allows.',
      }),
      { name: 'BackupFailed', expr: `${value(FAILED, 'backup')} == 1`, summary: 'The last backup has failed.' },
    ]),
    ...archive === undefined ? [] : inSection('failing-archiving', FIRST_COMMAND.status, [overdue({
      name: 'BackupArchiveStalled',
      expr: `time() - ${value(LAST_SUCCESS, 'archive')} > ${archive}`,
      severity,
      summary: 'The transaction log isn\'t archived: recent writes can\'t be restored, and the log may fill the volume.',
    }), {
      name: 'BackupArchiveFailed', expr: `${value(FAILED, 'archive')} == 1`, summary: 'A member can\'t archive its transaction log.',
    }, {
      name: 'BackupArchiveFillsVolume',
      expr: `${value('backlog_fill_ratio', 'archive')} >= ${FILL_RATIO}`,
      pendingPeriod: Duration.minutes(1),
      severity,
      summary: 'The log that isn\'t archived has taken over a quarter of the free space of a volume. A full volume stops the server.',
    }]),
    ...drill === undefined ? [] : inSection('failed-drill', STATUS, [
      { name: 'RestoreDrillFailed', expr: `${value(FAILED, 'drill')} == 1`, severity, summary: 'The newest backup couldn\'t be restored and verified.' },
      overdue({
        name: 'RestoreDrillMissing',
        expr: `time() - (${value('first_success_timestamp_seconds', 'backup')} > 0) > ${drill} and ${value(LAST_SUCCESS, 'drill')} == 0`,
        summary: 'No restore test has succeeded, although one was due.',
      }),
      overdue({
        name: 'RestoreDrillTooOld', expr: olderThan('drill', drill),
        summary: 'The last successful restore test is older than its schedule allows.',
      }),
    ]),
  ];
}
