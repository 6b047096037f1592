import type { IConstruct } from 'constructs';
import { Check, ProfileFact } from '../../core';

/** The storage that a cluster provides. @see https://kubernetes.io/docs/concepts/storage/storage-classes/#default-storageclass */
export interface ClusterStorage {
  /**
   * Whether the cluster has a default StorageClass. Without one, each volume must name a class.
   *
   * @default true
   */
  readonly hasDefaultClass?: boolean;

  /**
   * Whether the default StorageClass supports `ReadWriteMany`, which a shared `PersistentFolder` needs.
   *
   * @default true
   */
  readonly defaultReadWriteMany?: boolean;

  /**
   * The installed CSI drivers and provisioners: `ebs.csi.aws.com`. Presets of `StorageClass` for other drivers are rejected.
   *
   * @default - unknown: all presets are accepted
   */
  readonly drivers?: string[];
}

const LOCAL_PATH = 'rancher.io/local-path';

export const CLUSTER_STORAGE = new ProfileFact<ClusterStorage>('storage', {}, (check, prop, storage) => {
  const { hasDefaultClass = true, defaultReadWriteMany = true, drivers = [] } = check.props(prop, storage);
  check.all(
    () => check.boolean(`${prop}.hasDefaultClass`, hasDefaultClass),
    () => check.boolean(`${prop}.defaultReadWriteMany`, defaultReadWriteMany),
    () => check.list(`${prop}.drivers`, drivers, (item, driver) => check.qualifiedName(item, driver)),
  );
});

/** The needs of a PersistentVolumeClaim. */
export interface ClaimNeeds {
  readonly isShared?: boolean;
  /** Whether it has a volume, and needs no provisioner. */
  readonly isBound?: boolean;
}

/** Rejects a claim without a class that would stay Pending. */
export function checkDefaultClass(construct: IConstruct, { isShared = false, isBound = false }: ClaimNeeds): void {
  const [check, { hasDefaultClass = true, defaultReadWriteMany = true }] = [new Check(construct), CLUSTER_STORAGE.of(construct)];
  check.that(isBound || hasDefaultClass,
    'the cluster has no default StorageClass, so the claim would stay Pending: set storageClass here or in PatternDefaults, or storage.hasDefaultClass in the cluster profile');
  check.that(isBound || !isShared || defaultReadWriteMany,
    'the default StorageClass doesn\'t support ReadWriteMany, so the claim would stay Pending: set storageClass to a file store, or storage.defaultReadWriteMany in the cluster profile');
}

/** Returns the first of some equivalent drivers that the cluster has. `what`: the class that needs it, in error messages. */
export function installedDriver(construct: IConstruct, what: string, candidates: string[]): string {
  const { drivers = candidates } = CLUSTER_STORAGE.of(construct);
  const driver = candidates.find((one) => drivers.includes(one));
  new Check(construct).that(driver !== undefined,
    `${what}: it needs the driver ${candidates[0]}, and the cluster has ${drivers.join(', ') || 'none'}: use a class of the cluster, or add the driver to storage.drivers in the cluster profile`);
  if (driver !== candidates[0]) {
    CLUSTER_STORAGE.note(construct, `driver of the ${what}`, driver);
  }
  return driver!;
}

/** Warns of `expansion` if all volumes of the cluster are folders on its nodes, as with k3s and kind. */
export function checkExpandable(construct: IConstruct): void {
  const { drivers = [] } = CLUSTER_STORAGE.of(construct);
  new Check(construct).that(drivers.join() !== LOCAL_PATH,
    `expansion has no effect, because the volumes of ${LOCAL_PATH} are folders on a node, which can't grow: `
    + 'leave it out, or add the driver of another class to storage.drivers in the cluster profile');
}

/** Whether the cluster has the block storage of a cloud, which keeps a pod in the zone of its volume. */
export function hasZonalDisks(construct: IConstruct): boolean {
  return CLUSTER_STORAGE.of(construct).drivers?.some((driver) => /^(ebs|pd|disk)\.csi\./.test(driver)) ?? false;
}
