import type { Check } from '../../core';
import { Preset, PresetSettings, StorageClassOptions } from './preset';

/** Settings of Azure managed disks. */
export interface AzureDiskOptions extends StorageClassOptions {
  /**
   * The SKU of the disks (`skuName`). Azure replicates ZRS disks across the zones of the region. Each SKU has its own StorageClass.
   *
   * @default AzureDiskSku.PREMIUM_ZRS
   */
  readonly sku?: AzureDiskSku;
}

/** SKUs of Azure managed disks. @see https://learn.microsoft.com/azure/virtual-machines/disks-redundancy */
export enum AzureDiskSku {
  /** Premium SSD, replicated over three zones. */
  PREMIUM_ZRS = 'Premium_ZRS',
  /** Premium SSD in one zone. */
  PREMIUM_LRS = 'Premium_LRS',
  /** Standard SSD, replicated over three zones. */
  STANDARD_ZRS = 'StandardSSD_ZRS',
}

/** @see https://github.com/kubernetes-sigs/azuredisk-csi-driver/blob/master/docs/driver-parameters.md */
const SUPPORTED = [
  'skuName', 'cachingMode', 'location', 'resourceGroup', 'DiskIOPSReadWrite', 'DiskMBpsReadWrite', 'LogicalSectorSize', 'tags', 'diskEncryptionSetID',
  'diskEncryptionType', 'writeAcceleratorEnabled', 'networkAccessPolicy', 'publicNetworkAccess', 'diskAccessID', 'enableBursting', 'enablePerformancePlus', 'perfProfile',
  'tagValueDelimiter', 'fsType',
  'csi.storage.k8s.io/fstype',
];
const SET_BY_OPTIONS = { skuName: 'sku' };

export function azureDisk(options: AzureDiskOptions): Preset<AzureDiskOptions> {
  return {
    driver: 'disk.csi.azure.com',
    struct: 'AzureDiskOptions',
    supported: SUPPORTED,
    setByOptions: SET_BY_OPTIONS,
    aliases: { performancePlus: 'enablePerformancePlus' },
    options,
    name: ({ sku = AzureDiskSku.PREMIUM_ZRS }) => `azure-${sku.toLowerCase().replace(/_/g, '-')}`,
    resolve,
  };
}

function resolve(check: Check, { sku = AzureDiskSku.PREMIUM_ZRS }: AzureDiskOptions): PresetSettings {
  check.oneOf('storage class: sku', sku, Object.values(AzureDiskSku));
  return { parameters: { skuName: sku, cachingMode: 'None' } };
}
