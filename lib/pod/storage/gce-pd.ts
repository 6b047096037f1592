import { Check, isLabelValue, quote } from '../../core';
import { Preset, PresetSettings, StorageClassOptions } from './preset';

/** Settings of Google persistent disks. */
export interface GcePdOptions extends StorageClassOptions {
  /**
   * The type of disk.
   *
   * @default GcePdType.BALANCED
   */
  readonly diskType?: GcePdType;

  /**
   * The two zones of regional persistent disks, which Google Cloud replicates. A change affects only new volumes.
   *
   * @default - zonal disks
   */
  readonly replicaZones?: string[];
}

/** Types of Google persistent disks. @see https://cloud.google.com/compute/docs/disks */
export enum GcePdType {
  /** Balanced between cost and speed. */
  BALANCED = 'pd-balanced',
  /** SSD, for high performance. */
  SSD = 'pd-ssd',
  /** Hyperdisk Balanced: the only general type of the newest machine series, such as C4 and N4. @see https://cloud.google.com/compute/docs/disks/hyperdisks */
  HYPERDISK_BALANCED = 'hyperdisk-balanced',
}

/** @see https://github.com/kubernetes-sigs/gcp-compute-persistent-disk-csi-driver#controller-level */
const SUPPORTED = [
  'type', 'replication-type', 'disk-encryption-kms-key', 'labels', 'provisioned-iops-on-create', 'provisioned-throughput-on-create', 'resource-tags',
  'storage-pools', 'enable-confidential-storage', 'availability-class', 'use-allowed-disk-topology',
  'csi.storage.k8s.io/fstype',
];
const SET_BY_OPTIONS = { 'type': 'diskType', 'replication-type': 'replicaZones' };

export function gcePd(options: GcePdOptions): Preset<GcePdOptions> {
  return {
    driver: 'pd.csi.storage.gke.io',
    struct: 'GcePdOptions',
    supported: SUPPORTED,
    setByOptions: SET_BY_OPTIONS,
    options,
    name: ({ diskType = GcePdType.BALANCED, replicaZones }) => replicaZones ? `${diskType}-regional` : diskType,
    resolve,
  };
}

function resolve(check: Check, { diskType: type = GcePdType.BALANCED, replicaZones: zones }: GcePdOptions): PresetSettings {
  check.oneOf('storage class: diskType', type, Object.values(GcePdType));
  if (zones !== undefined) {
    check.list('storage class: replicaZones', zones, (zone, value) =>
      check.that(isLabelValue(value) && value !== '', `${zone} must be the name of a zone such as 'europe-west1-b', got ${quote(value)}`));
    check.that(type !== GcePdType.HYPERDISK_BALANCED, `storage class: replicaZones are for persistent disks, got ${type}: leave them out, or use another diskType`);
    check.that(new Set(zones).size === 2 && zones.length === 2, `storage class: replicaZones must be two different zones, got ${quote(zones)}`);
  }
  return {
    parameters: { type, 'csi.storage.k8s.io/fstype': 'ext4', ...(zones ? { 'replication-type': 'regional-pd' } : {}) },
    // sorted, so that their order doesn't change the manifest
    zones: zones && [...zones].sort(),
    zoneKey: 'topology.gke.io/zone',
  };
}
