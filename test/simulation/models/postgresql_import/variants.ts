import { Chart, Size } from 'cdk8s';
import { AppSecret, Connection, DatabaseEngine, PostgresVersion, ReplicatedDatabase } from '../../../../lib';

export const axes = { offline: [false, true] };

export function create(chart: Chart, { offline }: { offline: boolean }): void {
  const orders = Connection.postgresql({ host: '203.0.113.7', secret: AppSecret.existing('old', ['username', 'password']) });
  new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
    dataImport: { sources: { orders }, offline },
  });
}
