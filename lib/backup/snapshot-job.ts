import { join } from 'path';
import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { Files, SharedPrograms, emitVersionedFiles, referenceTo, script } from '../config';
import { Labels } from '../core';
import { ImagePull, Metadata, Scheduling, resolveSecurity } from '../pod';
import { SNAPSHOT_GROUP, snapshotSuffix } from '../storage';
import { JobWorkload, PYTHON, Permission, commonPrograms, memberNames } from '../workload';
import { longestInterval } from './backup-schedule';
import type { ResolvedSnapshotBackup } from './snapshot-backup';

/** The volumes of a backup. */
interface SnapshotTargets {
  /** The claims that are snapshotted together, each with the suffix of its snapshots. */
  readonly groups: { [claim: string]: string }[];
  /** The pods in which hooks may run. Undefined if their names aren't known. */
  readonly pods?: string[];
}

interface SnapshotJobProps extends SnapshotTargets {
  /** The name of the owner of the volumes. The names of the CronJob and of the backups start with it. */
  readonly name: string;
  readonly backup: ResolvedSnapshotBackup;
  readonly metadata?: Metadata;
  readonly imagePull?: ImagePull;
  readonly scheduling?: Scheduling;
}

const MOUNT_PATH = '/etc/backup';
const RETRIES = 2;
/** The time for `after` when the pod is evicted, or has reached its deadline. */
const TERMINATION_GRACE = Duration.minutes(2);
const HISTORY = { successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 1 };

/** The CronJob `<name>-backup`, which takes VolumeSnapshots and deletes expired ones. */
export class SnapshotJob extends Construct {
  public readonly cronJob: ApiObject;

  public constructor(scope: Construct, id: string, private readonly props: SnapshotJobProps) {
    super(scope, id);
    const { name, groups, metadata, backup: { snapshotClass, hooks, retentionDays, retentionCount, deadlineSeconds } } = props;
    const labels = new Labels(this, { instance: name, component: 'backup', partOf: metadata?.partOf, extra: metadata?.labels });
    const settings = { name, groups, snapshotClass, hooks, retentionDays, retentionCount, deadlineSeconds };
    const data = { 'settings.json': `${JSON.stringify(settings, undefined, 2)}\n` };
    const configMap = emitVersionedFiles(this, 'ConfigMap', { name: `${name}-backup`, labels: labels.all }, () => ({ data }));
    const sources = [{ configMap: referenceTo(configMap) }, ...new SharedPrograms(this, 'snapshots').sourcesFor('backup', programs())];
    const workload = this.createWorkload(labels);
    workload.pod.addVolume({ name: 'backup', projected: { sources } }, { volume: 'backup', path: MOUNT_PATH, readOnly: true });
    this.cronJob = workload.job;
  }

  private createWorkload(labels: Labels): JobWorkload {
    const { name, imagePull: pull, scheduling, backup: { image, resources, schedule, timeZone, suspend, deadlineSeconds } } = this.props;
    const { user, ...groups } = resolveSecurity(this, 'security', undefined, PYTHON.user);
    return new JobWorkload(this, 'Workload', {
      name: `${name}-backup`,
      labels,
      user,
      account: { permissions: this.permissions(), annotations: {}, callsApiServer: true },
      pod: { pull, scheduling, ...groups },
      terminationGrace: TERMINATION_GRACE,
      container: { name: 'backup', image, resources, command: ['python3', `${MOUNT_PATH}/volume_snapshots.py`, `${MOUNT_PATH}/settings.json`] },
      run: { deadlineSeconds, retries: RETRIES },
      // a missed run starts late instead of being skipped
      repeat: { schedule, timeZone, suspend, startingDeadlineSeconds: longestInterval(schedule), concurrencyPolicy: 'Forbid', ...HISTORY },
    });
  }

  private permissions(): Permission[] {
    const { groups, pods, backup: { hooks } } = this.props;
    return [
      { apiGroup: SNAPSHOT_GROUP, resource: 'volumesnapshots', verbs: ['create', 'get', 'list', 'delete'] },
      { apiGroup: '', resource: 'persistentvolumeclaims', verbs: ['get'], names: groups.flatMap(Object.keys) },
      { apiGroup: '', resource: 'events', verbs: ['create'] },
      ...(Object.keys(hooks).length === 0 ? [] : [
        { apiGroup: '', resource: 'pods', verbs: ['list'] },
        // a WebSocket starts with a GET request, for which newer API servers also require `create`
        { apiGroup: '', resource: 'pods/exec', verbs: ['get', 'create'], names: pods },
      ]),
    ];
  }
}

/** Returns the claims of a StatefulSet, in one group for each member. `volumes` are the names of its claim templates. */
export function memberTargets(name: string, members: number, volumes: string[]): SnapshotTargets {
  const pods = memberNames(name, members);
  const claimsOf = (pod: string, ordinal: number) => [...volumes].sort().map((volume) => [`${volume}-${pod}`, snapshotSuffix(volume, ordinal)]);
  return { pods, groups: pods.map((pod, ordinal) => Object.fromEntries(claimsOf(pod, ordinal))) };
}

function programs(): Files {
  const read = (folder: string, ...files: string[]) => files.map((file) => [file, script(join(__dirname, 'programs', folder), file)]);
  return Object.fromEntries([
    ...['http_client.py', 'kube_api.py'].map((file) => [file, commonPrograms()[file]]),
    ...read('job', 'retention.py'),
    ...read('snapshots', 'pod_exec.py', 'snapshot_hooks.py', 'volume_snapshots.py'),
  ]);
}
