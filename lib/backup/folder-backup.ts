import { Chart } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { PlainText } from '../pod/config';
import { Check, checkScope, quote } from '../core';
import { MOUNTING_OBJECT, PersistentFolder } from '../pod/storage';
import { dataMetrics, warnOfMissingMetrics } from '../workload';
import { withBackupDefaults } from './backup-defaults';
import { ResticVolumes } from './restic/restic-volumes';
import { RESERVED_FOR_SNAPSHOT_JOBS, SnapshotBackup } from './snapshot-backup';
import { SnapshotJob } from './snapshot-job';
import { resolveVolumeBackup } from './volume-backup';

/** Props of a `FolderBackup`. */
export interface FolderBackupProps {
  /** The volume to back up, in the same namespace. */
  readonly folder: PersistentFolder;

  /**
   * The store, the schedule, the retention and the hooks. Hooks run in each pod that mounts the folder, except for the pods of Jobs. The names of
   * these pods aren't known in advance, so with a hook the backup Job gets the permission `pods/exec` for the whole namespace.
   *
   * @default - `backup` of `PatternDefaults`. Without that, as in development, the folder has no backup
   */
  readonly backup?: SnapshotBackup;
}

const SECRET_IN_HOOK = 'would be visible in the YAML: read it from a variable or a file of the container';

/**
 * Scheduled backups of a `PersistentFolder`, by the CronJob `<folder>-backup`: with restic to an object store, or as VolumeSnapshots.
 * It takes the store from `backup` of `PatternDefaults`, unless it has its own.
 *
 *     const uploads = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(10) });
 *     new FolderBackup(chart, 'uploads-backup', { folder: uploads });
 */
export class FolderBackup extends Construct {
  private readonly job?: ApiObject;

  public constructor(scope: Construct, id: string, given: FolderBackupProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const { folder, backup: own } = check.constructProps(given, 'FolderBackupProps', new.target !== FolderBackup);
    const backup = withBackupDefaults(this, own);
    const volumes = () => ({ name: this.claimName(check, folder), size: folder._size, allowSecondPod: folder._allowsSecondWriter });
    const [name, resolved] = check.all(
      () => this.claimName(check, folder),
      () => backup === undefined ? undefined : resolveVolumeBackup(this, backup, new PlainText(check, {}, SECRET_IN_HOOK), volumes),
    );
    if (resolved === undefined) {
      // the folder reports that, in the stages that need a backup
      return;
    }
    const { snapshots, bucket, metrics: ofBackup } = resolved;
    check.that(snapshots?.drill === undefined || snapshots.drill.image !== undefined,
      'backup.drill.image is missing, and a folder has no image: name the one that has the command');
    const metrics = dataMetrics(this, ofBackup);
    warnOfMissingMetrics(this, metrics, 'in backup');
    const users = (): ApiObject[] => folder._users.flatMap((user) => MOUNTING_OBJECT.get(user) ?? []);
    this.job = bucket
      ? new ResticVolumes(this, 'Backup', { name, backup: bucket, metrics, users, groups: [[name]],
        selector: folder._label, isShared: folder.shared }).cronJob
      : new SnapshotJob(this, 'Backup', { name, backup: snapshots!, app: { metrics }, groups: [{ [name]: '' }] }).cronJob;
    this.node.defaultChild = this.job;
    folder._backup = { scope: this, restores: bucket !== undefined };
  }

  /**
   * The CronJob. It is the default child, which `ApiObject.of(backup)` returns.
   *
   * @throws when neither the props nor `PatternDefaults` have a `backup`
   */
  public get cronJob(): ApiObject {
    new Check(this).that(this.job !== undefined, 'it has no CronJob, because backup is missing: set it here or in PatternDefaults');
    return this.job!;
  }

  private claimName(check: Check, folder: PersistentFolder): string {
    check.instance('folder', folder, PersistentFolder, 'new PersistentFolder()');
    check.dnsLabel('folder.name', folder.name, RESERVED_FOR_SNAPSHOT_JOBS);
    const [own, ofFolder] = [this, folder].map((construct) => Chart.of(construct).namespace);
    check.that(own === ofFolder, `folder is in the namespace ${quote(ofFolder)}, and its backup in ${quote(own)}: create both in the same namespace`);
    return folder.name;
  }
}
