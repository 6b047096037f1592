import { Check, copyOf } from '../core';
import { StoreAddress, addressOf } from './store-address';
import { AzureStoreProps, BackupStoreType, GcsStoreProps, ObjectStoreProps, S3StoreProps, SnapshotStoreProps } from './store-props';

const STRUCTS = { s3: 'S3StoreProps', gcs: 'GcsStoreProps', azure: 'AzureStoreProps' } as const;

/** The place where backups are kept. */
export class BackupStore {
  /** A bucket of Amazon S3, or of a compatible store. */
  public static s3(props: S3StoreProps): BackupStore {
    return new BackupStore(BackupStoreType.S3, copyOf(props));
  }

  /** A bucket of Google Cloud Storage. */
  public static gcs(props: GcsStoreProps): BackupStore {
    return new BackupStore(BackupStoreType.GCS, copyOf(props));
  }

  /** A container of Azure Blob Storage. */
  public static azure(props: AzureStoreProps): BackupStore {
    return new BackupStore(BackupStoreType.AZURE, copyOf(props));
  }

  /** VolumeSnapshots in the namespace of the volumes. The cluster needs the snapshot controller, and a CSI driver that supports snapshots. */
  public static snapshots(props: SnapshotStoreProps = {}): BackupStore {
    return new BackupStore(BackupStoreType.SNAPSHOTS, copyOf(props));
  }

  private constructor(
    /** The kind of the store. */
    public readonly type: BackupStoreType,
    private readonly props: object,
  ) {}

  /**
   * The Secrets with its keys and its CA.
   *
   * @internal
   */
  public get _secretNames(): string[] {
    const { credentials, ca } = this.props as ObjectStoreProps;
    return [credentials, ca].flatMap((secret) => secret?.name ?? []);
  }

  /**
   * Returns the props and the address of an object store, and refuses snapshots.
   *
   * @internal
   */
  public _objectStore(check: Check, prop: string): { readonly props: ObjectStoreProps; readonly address: StoreAddress } {
    if (this.type === BackupStoreType.SNAPSHOTS) {
      throw check.error(`${prop} must be an object store, got BackupStore.snapshots(): use one such as BackupStore.s3()`);
    }
    const props = check.props(prop, this.props, STRUCTS[this.type]);
    return { props, address: addressOf(check, prop, this.type, props) };
  }

  /**
   * Returns the VolumeSnapshotClass of a store of snapshots.
   *
   * @internal
   */
  public _snapshotClass(check: Check, prop: string): string | undefined {
    const { snapshotClass } = check.props<SnapshotStoreProps>(prop, this.props, 'SnapshotStoreProps');
    if (snapshotClass !== undefined) {
      check.objectName(`${prop}.snapshotClass`, snapshotClass);
    }
    return snapshotClass;
  }
}
