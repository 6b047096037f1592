import { App, Chart, Duration, Size } from 'cdk8s';
import {
  AppSecret, BackupStore, DatabaseEngine, MessageBroker, Metrics, MysqlVersion, PostgresVersion, ServerTls,
} from '../../../lib';
import { aStore } from '../../backup/given';
import { aDatabase, aKeyValueStore, aStatefulApp, objectsOf, rabbitmq, valkey, withTestData } from '../../given';
import { anOperatorDatabase } from '../cloudnative-pg/given';

export const METRICS = Metrics.prometheus({ alertLabels: { team: 'payments' } });
const tls = ServerTls.fromSecret(AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt']));
const backup = { store: aStore(), deadline: Duration.minutes(10) };
const props = { metrics: METRICS, backup, storage: { size: Size.gibibytes(10) } };

export type Create = (chart: Chart) => unknown;

/** Clusters of three members that are called `orders`. */
export const CLUSTERS: Record<string, Create> = {
  PostgreSQL: (chart) =>
    aDatabase(chart, { ...props, engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls }) }),
  MySQL: (chart) => aDatabase(chart, { ...props, engine: DatabaseEngine.mysql({ version: MysqlVersion.V8_4, tls }) }),
  Valkey: (chart) => aKeyValueStore(chart, { ...props, engine: valkey({ tls }) }, 'orders'),
  RabbitMQ: (chart) => new MessageBroker(chart, 'orders', { ...props, engine: rabbitmq({ tls }) }),
  CloudNativePG: (chart) => anOperatorDatabase(chart, { ...props, backup: { store: aStore() } }),
};

/** Everything with built-in alerts. */
export const SUBJECTS: Record<string, Create> = {
  ...CLUSTERS,
  'an import': (chart) => aDatabase(chart, {
    metrics: METRICS, dataImport: { sources: { orders: aDatabase(chart, {}, 'old') }, offline: true },
  }),
  'snapshots of an app': (chart) =>
    aStatefulApp(chart, { backup: { store: BackupStore.snapshots(), metrics: METRICS } }, 'orders'),
};

/** Returns the groups of all PrometheusRules. */
export function groupsOf(create: Create, namespace: string | undefined): { name: string; rules: any[] }[] {
  const chart = new Chart(withTestData(new App()), 'shop', { namespace });
  create(chart);
  return objectsOf(chart).filter(({ kind }) => kind === 'PrometheusRule').flatMap(({ spec }) => spec.groups);
}
