import { Chart, Size } from 'cdk8s';
import { DatabaseEngine, Durability, PostgresVersion, ReplicatedDatabase } from '../../../../lib';

export const axes = { members: [3, 1, 5], durability: Object.values(Durability) };

export function create(chart: Chart, { members, durability }: { members: number; durability: Durability }): void {
  new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
    members,
    durability: members === 1 ? undefined : durability,
  });
}
