import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check } from '../core';
import { DATA, PodClaim } from '../pod';
import { StorageClass, VolumeAttributesClass, VolumeExpansion, resolveExpansion } from '../pod/storage';

/** The retention policy for PersistentVolumeClaims that a StatefulSet no longer needs. @see https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#persistentvolumeclaim-retention */
export enum ClaimRetention {
  /** The claim and its data are kept until they are deleted manually. */
  RETAIN = 'Retain',
  /** The claim and its data are deleted with the pod. */
  DELETE = 'Delete',
}

/** The PersistentVolumeClaim of each member (`volumeClaimTemplates`). */
export interface MemberStorage {
  /**
   * The initial size of each PersistentVolumeClaim. It is immutable in an existing StatefulSet: `expansion` resizes the volumes.
   */
  readonly size: Size;

  /**
   * Resizes the volumes of an existing cluster, to a larger size or automatically, also while a member is down with a
   * full disk. Settings that the engine derives from `size` remain.
   *
   * @default - the volumes keep their size
   */
  readonly expansion?: VolumeExpansion;

  /**
   * The StorageClass of the volumes. It is immutable in an existing StatefulSet: docs/how-to/storage.md describes how to change it.
   *
   * @default StorageClass.clusterDefault()
   */
  readonly storageClass?: StorageClass;

  /**
   * The IOPS and throughput of the volumes (VolumeAttributesClass). It can be changed while they are in use: the controller updates one claim at a
   * time, because the claim template of a StatefulSet is immutable.
   *
   * @default - new volumes have the attributes of their StorageClass, and existing volumes keep theirs
   */
  readonly volumeAttributes?: VolumeAttributesClass;

  /**
   * Whether the PersistentVolumeClaims are kept when the StatefulSet is deleted (`persistentVolumeClaimRetentionPolicy`).
   *
   * @default ClaimRetention.RETAIN
   */
  readonly whenDeleted?: ClaimRetention;

  /**
   * Whether the PersistentVolumeClaims of removed members are kept after a scale-down. With `DELETE`, the controller deletes them
   * once the remaining members are healthy and have their data.
   *
   * @default ClaimRetention.RETAIN
   */
  readonly whenScaled?: ClaimRetention;
}

/** A volume claim template. */
export interface MemberClaim extends PodClaim {
  /** The mount path in all containers. Without it, the caller mounts the volume. */
  readonly path?: string;
}

/** The `persistentVolumeClaimRetentionPolicy` of a StatefulSet. */
export interface Retention {
  readonly whenDeleted?: ClaimRetention;
  readonly whenScaled?: ClaimRetention;
}

/** A validated `MemberStorage`. */
export interface ResolvedStorage {
  readonly claim: MemberClaim;
  readonly retention: Retention;
  /** The name of the VolumeAttributesClass, if there is one. */
  readonly volumeAttributesClassName?: string;
  /** Whether members have an `emptyDir` with the name and the size of `claim` instead. */
  readonly isEphemeral?: boolean;
}

/** No engine can bootstrap on a smaller volume. */
const MIN_VOLUME_SIZE = Size.mebibytes(256);

/** Checks only the size, which engines need before any object is created. */
export function checkStorageSize(check: Check, { size }: MemberStorage): void {
  check.size('storage.size', size, MIN_VOLUME_SIZE);
}

/** Checks the other props, and creates the StorageClass and the VolumeAttributesClass. */
export function resolveStorage(scope: Construct, storage: MemberStorage): ResolvedStorage {
  const check = new Check(scope);
  const { size, volumeAttributes, whenDeleted, whenScaled } = storage;
  const storageClass = StorageClass._of(scope, 'storage.', storage.storageClass);
  if (volumeAttributes !== undefined) {
    check.instance('storage.volumeAttributes', volumeAttributes, VolumeAttributesClass, 'a factory such as VolumeAttributesClass.existing(\'fast\')');
  }
  checkRetention(check, 'storage.', { whenDeleted, whenScaled });
  checkStorageSize(check, storage);
  const expansion = resolveExpansion(check, 'storage.expansion', storage.expansion, size);
  return {
    claim: { name: DATA, size, storageClassName: storageClass._emit(scope), expansion },
    retention: { whenDeleted, whenScaled },
    volumeAttributesClassName: volumeAttributes?._emit(scope, storageClass._driverIn(scope)),
  };
}

/** `prefix` precedes the names of the props in error messages. */
export function checkRetention(check: Check, prefix: string, { whenDeleted, whenScaled }: Retention): void {
  check.each(Object.entries({ whenDeleted, whenScaled }), ([prop, value]) => check.oneOf(`${prefix}${prop}`, value, Object.values(ClaimRetention)));
}
