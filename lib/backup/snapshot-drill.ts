import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import type { PlainText } from '../pod/config';
import { Check, quote } from '../core';
import { ContainerKind, ResolvedResources, Resources, Security, checkCommand, checkSecurity, resolveResources } from '../pod';
import { StorageClass } from '../pod/storage';
import { checkSchedule } from '../workload';

/** A scheduled restore test of volumes. For VolumeSnapshots, its ServiceAccount may create Jobs, and so can read any Secret of the namespace. */
export interface SnapshotDrill {
  /**
   * Whether the CronJob is created.
   *
   * @default true
   */
  readonly enabled?: boolean;

  /**
   * The command that verifies the restored data of one member, and exits with 0 if it is intact. Each volume is mounted at `/restore/<volume name>`,
   * a `PersistentFolder` at `/restore`. It has none of the app's variables, files and connections.
   *
   * @default - required for VolumeSnapshots. The drill of an object store compares checksums instead
   */
  readonly command?: string[];

  /**
   * The image that has the command.
   *
   * @default - the image of the app; required for a `FolderBackup`
   */
  readonly image?: string;

  /**
   * The cron schedule.
   *
   * @default '0 5 * * 0'
   */
  readonly schedule?: string;

  /**
   * Requests and limits of the command.
   *
   * @default - 100m CPU, at most 2; 256 MiB memory. For an object store, `resources` of the backup
   */
  readonly resources?: Resources;

  /**
   * The user and the groups of the command (`securityContext`).
   *
   * @default - those of the app
   */
  readonly security?: Security;

  /**
   * The StorageClass of the temporary volumes of VolumeSnapshots. It needs their CSI driver.
   * With the reclaim policy `Retain`, each run leaves its disks.
   *
   * @default StorageClass.clusterDefault()
   */
  readonly storageClass?: StorageClass;
}

/** `SnapshotDrill` with all defaults applied, except for those that come from the app. */
export interface ResolvedSnapshotDrill extends Pick<SnapshotDrill, 'command' | 'image' | 'security'> {
  readonly schedule: string;
  readonly resources: ResolvedResources;
  readonly storageClassName?: string;
}

const CONTAINER: ContainerKind = { kind: 'programs', cpu: '100m', cpuLimit: '2', memory: Size.mebibytes(256) };

/** Checks the prop `backup.drill`, and applies the defaults. Returns nothing for a drill that isn't enabled. */
export function resolveSnapshotDrill(scope: Construct, given: SnapshotDrill, plain: PlainText): ResolvedSnapshotDrill | undefined {
  const check = new Check(scope);
  const props = check.props('backup.drill', given);
  const { enabled = true, ...others } = props;
  check.boolean('backup.drill.enabled', enabled);
  if (!enabled) {
    const [unused] = Object.entries(others).filter(([, value]) => value !== undefined);
    check.that(unused === undefined, () => `backup.drill.${unused[0]} is ${quote(unused[1])}, and the drill isn't enabled: leave one of them out`);
    return undefined;
  }
  const { command, image, security, schedule = '0 5 * * 0', storageClass = StorageClass.clusterDefault() } = props;
  const [resources] = check.all(
    () => resolveResources(scope, props.resources, CONTAINER, { prop: 'backup.drill.resources' }),
    () => check.given('backup.drill.command', command, 'name a program that verifies the files in /restore'),
    () => checkCommand(check, plain, 'backup.drill', command, undefined),
    () => image === undefined || check.image('backup.drill.image', image),
    () => checkSchedule(check, 'backup.drill.schedule', schedule),
    () => checkSecurity(check, 'backup.drill.security', security),
    () => StorageClass._check(check, 'backup.drill.storageClass', storageClass),
  );
  return { command, image, security, schedule, resources, storageClassName: storageClass._emitTemporary(scope, 'backup.drill.storageClass') };
}
