import { Chart, Size } from 'cdk8s';
import { ClaimRetention, DatabaseEngine, MysqlVersion, ReplicatedDatabase } from '../../../../lib';

export const axes = { members: [3, 1, 5], confirmDataDeletion: [false, true] };

export function create(chart: Chart, props: { members: number; confirmDataDeletion: boolean }, whenScaled: ClaimRetention): void {
  new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7 }),
    storage: { size: Size.gibibytes(10), whenScaled },
    ...props,
  });
}
