import { Chart, Size } from 'cdk8s';
import { ClaimRetention, DatabaseEngine, Durability, PostgresVersion, ReplicatedDatabase } from '../../../../lib';

export const axes = {
  members: [3, 1, 5],
  durability: [Durability.ZERO_LOSS, Durability.AVAILABLE, Durability.BEST_EFFORT],
  confirmDataDeletion: [false, true],
  // a parameter whose change requires restarts
  connections: [100, 200],
};

interface Props {
  members: number;
  durability: Durability;
  confirmDataDeletion: boolean;
  connections: number;
}

export function create(chart: Chart, { members, durability, confirmDataDeletion, connections }: Props, whenScaled: ClaimRetention): void {
  new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18, parameters: { max_connections: String(connections) } }),
    storage: { size: Size.gibibytes(10), whenScaled },
    members,
    durability: members === 1 ? undefined : durability,
    confirmDataDeletion,
  });
}
