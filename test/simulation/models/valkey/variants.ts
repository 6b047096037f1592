import { Chart, Size } from 'cdk8s';
import { ClaimRetention, KeyValueEngine, KeyValueStore, ValkeyPurpose, ValkeyVersion } from '../../../../lib';

/** The removal of the parameter requires restarts. */
export const axes = { members: [3, 1, 5], purpose: [ValkeyPurpose.DATA, ValkeyPurpose.CACHE], parameter: [false, true] };

interface Props {
  members: number;
  purpose: ValkeyPurpose;
  parameter: boolean;
}

export function create(chart: Chart, { members, purpose, parameter }: Props, whenScaled: ClaimRetention): void {
  new KeyValueStore(chart, 'orders', {
    engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose, parameters: parameter ? { timeout: '60' } : {} }),
    storage: purpose === ValkeyPurpose.DATA ? { size: Size.gibibytes(10), whenScaled } : undefined,
    members,
  });
}
