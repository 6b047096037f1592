import type { Check } from '../../core';
import { Preset, PresetSettings, StorageClassOptions } from './preset';

/** Settings of Amazon EBS volumes. */
export interface AwsEbsOptions extends StorageClassOptions {
  /**
   * The type of volume.
   *
   * @default EbsVolumeType.GP3
   */
  readonly volumeType?: EbsVolumeType;

  /**
   * I/O operations a second: 3,000 to 80,000 for gp3, 100 to 256,000 for io2, which needs it. A change affects only new volumes: use
   * `volumeAttributes` for existing ones.
   *
   * @default - 3,000 for gp3, set by AWS
   */
  readonly iops?: number;

  /**
   * MiB a second, 125 to 2,000, for gp3: at most a quarter of `iops`. A change affects only new volumes.
   *
   * @default - 125, set by AWS
   */
  readonly throughput?: number;

  /**
   * Whether the cluster runs EKS Auto Mode, which has its own CSI driver: `ebs.csi.eks.amazonaws.com`.
   *
   * @default - false, unless the `ClusterProfile` has only that driver
   * @see https://docs.aws.amazon.com/eks/latest/userguide/create-storage-class.html
   */
  readonly autoMode?: boolean;

  /**
   * The KMS key that encrypts the volumes. A change affects only new volumes.
   *
   * @default - the account's default key for EBS
   */
  readonly kmsKeyId?: string;
}

/** Types of Amazon EBS volumes. @see https://docs.aws.amazon.com/ebs/latest/userguide/ebs-volume-types.html */
export enum EbsVolumeType {
  /** General purpose SSD: IOPS and throughput are independent of the size. */
  GP3 = 'gp3',
  /** Provisioned I/O with a durability of 99.999 %. */
  IO2 = 'io2',
}

export const EBS_DRIVER = 'ebs.csi.aws.com';
export const AUTO_MODE_DRIVER = 'ebs.csi.eks.amazonaws.com';

/** @see https://github.com/kubernetes-sigs/aws-ebs-csi-driver/blob/master/docs/parameters.md */
const SUPPORTED = [
  'type', 'iops', 'iopsPerGB', 'allowAutoIOPSPerGBIncrease', 'allowAutoIOPSIncreaseOnModify', 'throughput', 'encrypted', 'kmsKeyId', 'blockExpress', 'blockSize', 'inodeSize', 'bytesPerInode',
  'numberOfInodes', 'ext4BigAlloc', 'ext4ClusterSize', 'ext4EncryptionSupport', 'volumeInitializationRate', 'tagSpecification_*', 'csi.storage.k8s.io/fstype',
];
const SET_BY_OPTIONS = { type: 'volumeType', iops: 'iops', throughput: 'throughput', kmsKeyId: 'kmsKeyId' };
/** The baseline of gp3. @see https://docs.aws.amazon.com/ebs/latest/userguide/general-purpose.html */
const GP3_IOPS = 3000;
const GP3_IOPS_PER_MEBIBYTE = 4;

export function awsEbs(options: AwsEbsOptions): Preset<AwsEbsOptions> {
  return {
    driver: options?.autoMode === true ? AUTO_MODE_DRIVER : EBS_DRIVER,
    alternative: options?.autoMode === undefined ? AUTO_MODE_DRIVER : undefined,
    struct: 'AwsEbsOptions',
    supported: SUPPORTED,
    setByOptions: SET_BY_OPTIONS,
    options,
    name: ({ volumeType = EbsVolumeType.GP3, autoMode = false }) => `ebs-${volumeType}${autoMode ? '-auto' : ''}`,
    resolve,
  };
}

function resolve(check: Check, options: AwsEbsOptions): PresetSettings {
  const { volumeType = EbsVolumeType.GP3, iops, throughput, kmsKeyId, autoMode = false } = options;
  check.boolean('storage class: autoMode', autoMode);
  checkSpeed(check, 'storage class', options);
  if (kmsKeyId !== undefined) {
    check.string('storage class: kmsKeyId', kmsKeyId);
    check.that(kmsKeyId.trim() !== '', 'storage class: kmsKeyId is empty: name a key, or leave it out');
  }
  const given = Object.entries({ iops, throughput, kmsKeyId }).flatMap(([key, value]) => value === undefined ? [] : [[key, String(value)]]);
  return {
    parameters: { 'type': volumeType, 'encrypted': 'true', 'csi.storage.k8s.io/fstype': 'ext4', ...Object.fromEntries(given) },
  };
}

/** The settings that a StorageClass and a VolumeAttributesClass have in common. */
export type EbsSpeed = Pick<AwsEbsOptions, 'volumeType' | 'iops' | 'throughput'>;

/** `what`: the name of the class in error messages. */
export function checkSpeed(check: Check, what: string, { volumeType: type = EbsVolumeType.GP3, iops, throughput }: EbsSpeed): void {
  check.oneOf(`${what}: volumeType`, type, Object.values(EbsVolumeType));
  const [least, most] = type === EbsVolumeType.GP3 ? [GP3_IOPS, 80000] : [100, 256000];
  if (iops !== undefined) {
    check.integer(`${what}: iops of ${type}`, iops, least, most);
  }
  check.that(type !== EbsVolumeType.IO2 || iops !== undefined, `${what}: io2 needs iops, got none: name a number from 100 to 256000`);
  if (throughput !== undefined) {
    checkThroughput(check, what, type, throughput, iops);
  }
}

function checkThroughput(check: Check, what: string, type: EbsVolumeType, throughput: number, iops = GP3_IOPS): void {
  check.that(type === EbsVolumeType.GP3, `${what}: throughput is for gp3, got it for ${type}: leave it out`);
  check.integer(`${what}: throughput in MiB/s`, throughput, 125, 2000);
  const needed = throughput * GP3_IOPS_PER_MEBIBYTE;
  check.that(iops >= needed, `${what}: a throughput of ${throughput} MiB/s needs at least ${needed} iops on gp3, got ${iops}: raise iops`);
}
