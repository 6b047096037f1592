import { App, Chart, Size } from 'cdk8s';
import { BrokerEngine, ClusterBackup, DatabaseEngine, MessageBroker, MysqlVersion, PostgresVersion, RabbitmqVersion, ReplicatedDatabase } from '../..';
import type { KubeObject } from '../../analysis/objects';

/** Returns the manifests of a database or broker with only the required props, and `backup`. */
export function defaultInstance(product: string, namespace: string, backup?: ClusterBackup): KubeObject[] {
  const chart = new Chart(new App(), 'prove', { namespace });
  const storage = { size: Size.gibibytes(10) };
  if (product === 'rabbitmq') {
    new MessageBroker(chart, 'proof', { storage, backup, engine: BrokerEngine.rabbitmq({ version: RabbitmqVersion.V4_3 }) });
  } else {
    const engine = product === 'mysql' ? DatabaseEngine.mysql({ version: MysqlVersion.V9_7 }) : DatabaseEngine.postgresql({ version: PostgresVersion.V17 });
    new ReplicatedDatabase(chart, 'proof', { storage, backup, engine });
  }
  return chart.toJson();
}
