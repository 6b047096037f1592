import type { AppSecret } from '../pod/config';
import type { Peer } from '../pod/network';
import type { Account } from '../workload';

/** The kind of a `BackupStore`. */
export enum BackupStoreType {
  /** Amazon S3, or a compatible store. */
  S3 = 's3',
  /** Google Cloud Storage. */
  GCS = 'gcs',
  /** Azure Blob Storage. */
  AZURE = 'azure',
  /** CSI volume snapshots. */
  SNAPSHOTS = 'snapshots',
}

/** The props that all object stores have. */
export interface ObjectStoreProps {
  /**
   * The folder in the bucket that all paths begin with. Give each Kubernetes cluster its own, if they share the bucket.
   *
   * @default - none
   */
  readonly prefix?: string;

  /**
   * The URL of the store, without a path: `https://minio.example.com:9000`.
   *
   * @default - the public endpoint of the cloud
   */
  readonly endpoint?: string;

  /**
   * The Secret with the keys: `access-key-id` and `secret-access-key` for S3, `key.json` for Google Cloud Storage, `account-key` for Azure. New
   * values are used without a restart.
   *
   * @default - none: `account` is required
   */
  readonly credentials?: AppSecret;

  /**
   * A cloud workload identity instead of keys, such as `Account.aws()` (IRSA). It is added to the ServiceAccounts that use the store.
   *
   * @default - none: `credentials` are required
   */
  readonly account?: Account;

  /**
   * The Secret with the CA of the endpoint, as `ca.crt`.
   *
   * @default - the CAs of the image
   */
  readonly ca?: AppSecret;

  /**
   * The name of an existing ConfigMap with the CA of the endpoint as `ca.crt`, instead of `ca`: `kube-root-ca.crt`, or a
   * bundle of trust-manager.
   *
   * @default - none
   */
  readonly caConfigMap?: string;

  /**
   * The CIDR blocks of the endpoint, for the egress rules of the NetworkPolicies.
   *
   * @default - its host, if it is an IP address or `EgressByName` is used; otherwise all public IPv4 addresses
   */
  readonly cidrs?: string[];

  /**
   * The pods of a store in this cluster, for the egress rules.
   *
   * @default - the store is outside the cluster
   */
  readonly pods?: Peer;

  /**
   * The port of these pods: the `targetPort` of their Service.
   *
   * @default - the port of `endpoint`
   */
  readonly podPort?: number;
}

/** A bucket of Amazon S3, or of a compatible store such as MinIO or Ceph. */
export interface S3StoreProps extends ObjectStoreProps {
  /** The name of the bucket, which must exist. */
  readonly bucket: string;

  /** The region of the bucket: `eu-central-1`. Most stores without regions expect `us-east-1`. */
  readonly region: string;

  /**
   * Whether the bucket is part of the URL's path instead of its host name.
   *
   * @default - true with an `endpoint`, or if the name of the bucket has a dot
   */
  readonly pathStyle?: boolean;
}

/** A bucket of Google Cloud Storage. */
export interface GcsStoreProps extends ObjectStoreProps {
  /** The name of the bucket, which must exist. */
  readonly bucket: string;
}

/** A container of Azure Blob Storage. */
export interface AzureStoreProps extends ObjectStoreProps {
  /** The name of the storage account. */
  readonly storageAccount: string;

  /** The name of the container, which must exist. */
  readonly container: string;
}

/** CSI volume snapshots. */
export interface SnapshotStoreProps {
  /**
   * The name of the VolumeSnapshotClass.
   *
   * @default - the default class of the volume's CSI driver
   */
  readonly snapshotClass?: string;
}
