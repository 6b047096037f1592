import { Chart, Size } from 'cdk8s';
import { DatabaseEngine, PostgresVersion, ReplicatedDatabase } from '../../../../lib';

export const axes = { members: [3, 1, 5], confirmDataDeletion: [false, true] };

export function create(chart: Chart, { members, confirmDataDeletion }: { members: number; confirmDataDeletion: boolean }): void {
  new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18, upgradeFrom: PostgresVersion.V17 }),
    storage: { size: Size.gibibytes(10) },
    members,
    confirmDataDeletion,
  });
}
