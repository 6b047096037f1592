import type { Construct } from 'constructs';
import { Duration } from 'cdk8s';
import { MaximumAges, ResolvedSchedule, backupAlerts, longestInterval } from '../backup';
import { Files, optionalModules } from '../pod/config';
import { Alert, ON_DEMAND_INTERVAL, Permission, onDemandName } from '../workload';
import { hasBackupPod, isSuspended, statusName } from './backup-config';
import type { Cluster } from './cluster';

/** A mark is written every minute, so the archive of an idle database advances too. */
const MAXIMUM_ARCHIVE_AGE = Duration.minutes(10);

/** The part of the controller that reports the status of backups, and requests the first backup (backup_monitor.py). */
export class BackupMonitor {
  public readonly permissions: Permission[];
  /** The key `backupStatus` of the controller's configuration. */
  public readonly config: object;
  public readonly programs: Files;

  private readonly schedule: ResolvedSchedule;
  private readonly ages: MaximumAges;

  public constructor(cluster: Cluster) {
    const cronJob = `${cluster.name}-backup`;
    const store = cluster.backup?.facts.location;
    const { schedule, suspend, deadlineSeconds } = this.schedule = cluster.backup ?? cluster.snapshots.backup!;
    this.ages = store ? maximumAges(cluster) : { backup: longestInterval(schedule) + deadlineSeconds };
    const [onDemand, hasPod] = [onDemandName(cronJob), hasBackupPod(cluster)];
    this.programs = optionalModules('backup/controller', 'backup_monitor', ...hasPod ? ['backup_pod'] : []);
    const trigger = hasPod ? { apiGroup: 'apps', resource: 'replicasets/scale' } : { apiGroup: 'batch', resource: 'cronjobs/status' };
    this.permissions = [
      { apiGroup: '', resource: 'configmaps', verbs: ['get', 'watch', 'patch'], names: [statusName(cluster)] },
      { apiGroup: 'batch', resource: 'cronjobs/status', verbs: ['get'], names: [cronJob] },
      // starts a run from a fixed template. With permission to create Jobs instead, the controller could mount any Secret
      { ...trigger, verbs: ['get', 'patch'], names: [onDemand] },
    ];
    this.config = {
      cronJob,
      // a new location clears the results, and starts a backup
      location: store ? `${store.endpoint}/${store.bucket}/${store.path}` : 'volume snapshots',
      suspended: store ? isSuspended(cluster) : suspend,
      onDemand: hasPod ? { replicaSet: onDemand } : { cronJob: onDemand, intervalSeconds: ON_DEMAND_INTERVAL.toSeconds() },
      maximumAgeSeconds: this.ages,
      drill: this.ages.drill !== undefined,
      archive: this.ages.archive !== undefined,
    };
  }

  /** Returns the alerts on the metrics of the controller with this name. */
  public alerts(scope: Construct, name: string): Alert[] {
    return backupAlerts(scope, name, this.ages, Duration.seconds(this.schedule.deadlineSeconds));
  }
}

/** A standby runs no task. Suspended CronJobs still become overdue, so that they aren't forgotten. */
function maximumAges(cluster: Cluster): MaximumAges {
  const { schedule, drillSchedule, deadlineSeconds, props: { differentialSchedule, incrementalSchedule } } = cluster.backup!;
  const { continuous, drillJob } = cluster.spec.backup!;
  const ageFor = (...schedules: (string | undefined)[]) => Math.min(...schedules.flatMap((one) => one ?? []).map(longestInterval)) + deadlineSeconds;
  return cluster.restoreFrom?.facts.standby ? {} : {
    backup: ageFor(schedule, differentialSchedule, incrementalSchedule),
    drill: drillJob && drillSchedule ? ageFor(drillSchedule) : undefined,
    archive: continuous ? MAXIMUM_ARCHIVE_AGE.toSeconds() : undefined,
  };
}
