import { Chart } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { PlainText } from '../pod/config';
import { Check, checkScope, quote } from '../core';
import { PersistentFolder } from '../pod/storage';
import { dataMetrics, warnOfMissingMetrics } from '../workload';
import { RESERVED_FOR_SNAPSHOT_JOBS, SnapshotBackup, resolveSnapshotBackup } from './snapshot-backup';
import { SnapshotJob } from './snapshot-job';

/** Props of a `FolderBackup`. */
export interface FolderBackupProps {
  /** The volume to back up, in the same namespace. */
  readonly folder: PersistentFolder;

  /**
   * The schedule, the retention and the hooks. Hooks run in each pod that mounts the folder, except for the pods of Jobs. The names of these pods
   * aren't known in advance, so with a hook the backup Job gets the permission `pods/exec` for the whole namespace.
   */
  readonly backup: SnapshotBackup;
}

const SECRET_IN_HOOK = 'would be visible in the YAML: read it from a variable or a file of the container';

/**
 * Scheduled VolumeSnapshots of a `PersistentFolder`, by the CronJob `<folder>-backup`.
 *
 *     const uploads = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(10) });
 *     new FolderBackup(chart, 'uploads-backup', { folder: uploads, backup: { store: BackupStore.snapshots() } });
 */
export class FolderBackup extends Construct {
  /** The CronJob. It is the default child, which `ApiObject.of(backup)` returns. */
  public readonly cronJob: ApiObject;

  public constructor(scope: Construct, id: string, given: FolderBackupProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const props = check.constructProps(given, 'FolderBackupProps', new.target !== FolderBackup);
    const [name, backup] = check.all(
      () => this.claimName(check, props.folder),
      () => resolveSnapshotBackup(this, props.backup, new PlainText(check, {}, SECRET_IN_HOOK)),
    );
    check.that(backup.drill === undefined || backup.drill.image !== undefined, 'backup.drill.image is missing, and a folder has no image: name the one that has the command');
    const metrics = dataMetrics(this, backup.metrics);
    warnOfMissingMetrics(this, metrics, 'in backup');
    this.cronJob = new SnapshotJob(this, 'Backup', { name, backup, app: { metrics }, groups: [{ [name]: '' }] }).cronJob;
    this.node.defaultChild = this.cronJob;
    props.folder._hasBackup = true;
  }

  private claimName(check: Check, folder: PersistentFolder): string {
    check.instance('folder', folder, PersistentFolder, 'new PersistentFolder()');
    check.dnsLabel('folder.name', folder.name, RESERVED_FOR_SNAPSHOT_JOBS);
    const [own, ofFolder] = [this, folder].map((construct) => Chart.of(construct).namespace);
    check.that(own === ofFolder, `folder is in the namespace ${quote(ofFolder)}, and its backup in ${quote(own)}: create both in the same namespace`);
    return folder.name;
  }
}
