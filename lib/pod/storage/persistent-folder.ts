import { Chart, Size } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, Labels, Slot, atSynthesis, checkScope, quote, sizeQuantity, warnNow } from '../../core';
import { Kube, NOT_DELETED, emit, isInTree } from '../../core/manifest';
import { SnapshotSource, checkSnapshotSource, fromSnapshot } from './snapshot-source';
import { StorageClass } from './storage-class';
import { warnOfMissingBackup } from './needs-backup';

/** The access mode of a volume. @see https://kubernetes.io/docs/concepts/storage/persistent-volumes/#access-modes */
export enum AccessMode {
  /** All pods of one node. */
  READ_WRITE_ONCE = 'ReadWriteOnce',
  /** One pod. */
  READ_WRITE_ONCE_POD = 'ReadWriteOncePod',
  /** Pods on any nodes. */
  READ_WRITE_MANY = 'ReadWriteMany',
  /** Pods on any nodes, read-only. */
  READ_ONLY_MANY = 'ReadOnlyMany',
}

/** The immutable fields of an existing PersistentVolumeClaim. */
export interface AdoptedFolder {
  /**
   * The `accessModes` in the manifest of the claim.
   *
   * @default - AccessMode.READ_WRITE_MANY with `shared`, AccessMode.READ_WRITE_ONCE otherwise
   */
  readonly accessModes?: AccessMode[];

  /**
   * The `volumeName` in the manifest of the claim: its PersistentVolume.
   *
   * @default - none
   */
  readonly volumeName?: string;
}

/** Props of a `PersistentFolder`. */
export interface PersistentFolderProps {
  /** The size of the volume. It can be increased if the StorageClass allows volume expansion, and never decreased. */
  readonly size: Size;

  /**
   * The name of the PersistentVolumeClaim. If you change it, the pods get a new, empty volume.
   *
   * @default - the construct's id
   */
  readonly name?: string;

  /**
   * Whether pods on several nodes use the volume at the same time (`ReadWriteMany`). Requires a shared file system: NFS, CephFS, EFS, Azure Files.
   * Kubernetes rejects a change for an existing claim.
   *
   * @default - false: `ReadWriteOnce`, which keeps all pods that mount it on one node
   */
  readonly shared?: boolean;

  /**
   * The StorageClass of the volume (`storageClassName`). Kubernetes rejects a change for an existing claim.
   *
   * @default StorageClass.clusterDefault()
   */
  readonly storageClass?: StorageClass;

  /**
   * Adopts the existing claim of this name, with its files. If its manifest has a `storageClassName`, set `storageClass` too.
   *
   * @default - a new claim
   */
  readonly adopt?: AdoptedFolder;

  /**
   * Restores a new claim from a backup of a `FolderBackup`, or from any VolumeSnapshot of that name. Keep the prop afterwards: the `dataSource` of a
   * claim is immutable.
   *
   * @default - the volume starts empty
   */
  readonly restoreFrom?: SnapshotSource;
}

/** Whether other pods may use the files of a workload at the same time. */
export const SHARES_FOLDERS = new Slot<boolean>('shares-folders');
/** The object with the pods of a construct that mounts a folder. */
export const MOUNTING_OBJECT = new Slot<ApiObject>('mounting-object');
const MIN_SIZE = Size.mebibytes(1);

/**
 * A PersistentVolumeClaim for files that outlive the pods. If the construct is removed, the claim remains until it is deleted manually.
 *
 *     const uploads = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(10) });
 *     const volumes = { '/srv/uploads': Volume.claim(uploads) };
 *     new StatelessWebApp(chart, 'web', { image: 'ghcr.io/acme/web:1.4.2', port: 8080, volumes });
 */
export class PersistentFolder extends Construct {
  /** The name of the claim. */
  public readonly name: string;
  /** Whether pods on several nodes may use it at the same time. */
  public readonly shared: boolean;
  /** The PersistentVolumeClaim. */
  public readonly claim: ApiObject;

  /**
   * Its `FolderBackup`, and whether that restores an empty volume.
   *
   * @internal
   */
  public _backup?: { readonly scope: Construct; readonly restores: boolean };
  /**
   * @internal
   */
  public readonly _size: Size;
  /**
   * Whether the pod of a backup can write to it beside those of the app.
   *
   * @internal
   */
  public readonly _allowsSecondWriter: boolean;

  private readonly users = new Set<Construct>();
  private readonly isForOnePod: boolean;

  public constructor(scope: Construct, id: string, given: PersistentFolderProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const { size, name = id, shared = false, storageClass, adopt, restoreFrom } =
      check.constructProps(given, 'PersistentFolderProps', new.target !== PersistentFolder);
    check.given('size', size, 'give it one such as Size.gibibytes(10)');
    const [backup] = check.all(
      () => checkSnapshotSource(check, restoreFrom, adopt !== undefined),
      () => check.dnsLabel('name', name),
      () => check.size('size', size, MIN_SIZE),
      () => check.boolean('shared', shared),
    );
    const { accessModes = [shared ? AccessMode.READ_WRITE_MANY : AccessMode.READ_WRITE_ONCE], volumeName } = check.optionalProps('adopt', adopt);
    checkAccess(check, accessModes, shared);
    if (volumeName !== undefined) {
      check.objectName('adopt.volumeName', volumeName);
    }
    this.name = name;
    this.shared = shared;
    this.isForOnePod = accessModes.includes(AccessMode.READ_WRITE_ONCE_POD);
    this._size = size;
    this._allowsSecondWriter = [AccessMode.READ_WRITE_ONCE, AccessMode.READ_WRITE_MANY].some((mode) => accessModes.includes(mode));
    this.claim = emit(this, 'Resource', Kube.PersistentVolumeClaim, {
      metadata: { name, labels: new Labels(this, { instance: name, component: 'files' }).all, annotations: NOT_DELETED },
      props: {
        spec: {
          accessModes,
          volumeName,
          dataSource: backup === undefined ? undefined : fromSnapshot(backup),
          volumeMode: 'Filesystem',
          storageClassName: StorageClass._of(this, '', storageClass)._emit(this, { isShared: shared, isBound: adopt !== undefined }),
          resources: { requests: { storage: sizeQuantity(size) } },
        },
      },
    });
    this.node.defaultChild = this.claim;
    atSynthesis(this, () => this._backup !== undefined || warnOfMissingBackup(this,
      `it has no backup: add new FolderBackup(chart, '${name}-backup', { folder }), with a backup there or in PatternDefaults`, warnNow));
  }

  /**
   * The label of the pods that mount it.
   *
   * @internal
   */
  public get _label(): { [key: string]: string } {
    return { [`folder.cdk8s-patterns/${this.name}`]: 'true' };
  }

  /**
   * Whether its pods have to wait for a restore.
   *
   * @internal
   */
  public get _isRestored(): boolean {
    return this._backup?.restores === true && isInTree(this._backup.scope);
  }

  /**
   * The workloads that mount the claim.
   *
   * @internal
   */
  public get _users(): readonly Construct[] {
    return [...this.users].filter(isInTree);
  }

  /**
   * Registers a workload that mounts the claim, and checks that it can. Returns whether it must have only one pod.
   *
   * @internal
   */
  public _use(workload: Construct, check: Check, prop: string): boolean {
    const [here, there] = [workload, this].map((construct) => Chart.of(construct).namespace);
    check.that(here === there, `${prop}: ${this.node.path} is in the namespace ${quote(there)}, and the pods in ${quote(here)}: create the folder in the namespace of the pods`);
    const users = [...this.users.add(workload)];
    const isExclusive = (user: Construct): boolean => !this.shared && (this.isForOnePod || !SHARES_FOLDERS.get(user));
    // a workload that must be alone has refused all later ones, so it is the first
    const other = users.find((user) => user !== workload && isInTree(user));
    const alone = other && [workload, other].find(isExclusive);
    check.that(alone === undefined, () => `${prop}: ${other!.node.path} already mounts ${this.node.path}, and `
      + (this.isForOnePod
        ? 'only one pod can mount a claim with ReadWriteOncePod: use another folder'
        : `${alone!.node.path} must be alone on its files, like each StatefulSet and each app with Rollout.recreate(): `
          + 'use a rolling Deployment, or make the folder shared'));
    return isExclusive(workload);
  }
}

function checkAccess(check: Check, accessModes: AccessMode[], shared: boolean): void {
  check.list('adopt.accessModes', accessModes, (item, mode) => {
    check.given(item, mode, 'name one such as AccessMode.READ_WRITE_ONCE');
    check.oneOf(item, mode, Object.values(AccessMode));
  });
  check.that(accessModes.length > 0, 'adopt.accessModes is empty: list the access modes of the claim, or leave it out');
  check.that(!shared || accessModes.includes(AccessMode.READ_WRITE_MANY),
    `adopt.accessModes must have AccessMode.READ_WRITE_MANY for a shared folder, got ${quote(accessModes)}: leave shared out`);
}
