import { readFileSync } from 'fs';
import { join } from 'path';
import { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Credentials, Metrics, Peer, ReplicatedDatabase, ReplicatedDatabaseProps } from '../../lib';
import { aStore } from '../backup/given';
import { aChart, aDatabase, filesOf, mysql, objectOf, objectsOf, postgresql } from '../given';
import { schemaErrors } from '../schemas/kubernetes-schema';
import { anOperatorDatabase } from './cloudnative-pg/given';

const SELECTOR = '{namespace="shop",pod=~"orders-[0-9]+"';
const PROMETHEUS = {
  podSelector: { matchLabels: { 'app.kubernetes.io/name': 'prometheus' } }, namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } },
};
/** Metrics of Patroni 4.0 that alerts use. */
const PATRONI = [
  'patroni_primary', 'patroni_replica', 'patroni_postgres_running', 'patroni_postgres_streaming', 'patroni_xlog_location', 'patroni_xlog_replayed_location',
  'patroni_xlog_replayed_timestamp', 'patroni_pending_restart', 'patroni_dcs_last_seen', 'patroni_is_paused',
];
const catalogOf = (file: string): string[] => readFileSync(join(__dirname, '../../lib/programs/cdk8s_patterns', file), 'utf8').match(/(?<=')(mysql|pg)_\w+(?=': \()/g)!;
const MYSQL_METRICS = [...catalogOf('mysql/member/metrics.py'), 'mysql_exporter_collector_success'];
const EXPORTER = [...catalogOf('postgresql/exporter/metric_queries.py'), 'pg_scrape_collector_success'];
const OF_CONTROLLER = [
  'Deployment orders-controller', 'NetworkPolicy orders-controller', 'ConfigMap postgresql-controller-programs',
  'ConfigMap mysql-controller-programs', 'ConfigMap orders-controller', 'ConfigMap metrics-controller-python-programs',
  'ConfigMap metrics-python-programs', 'ConfigMap postgresql-exporter-python-programs',
];

const ENGINES = [
  { what: 'PostgreSQL', engine: () => postgresql(), port: 'patroni', known: [...PATRONI, ...EXPORTER], ofExporter: OF_CONTROLLER },
  { what: 'MySQL', engine: () => mysql(), port: 'actor', known: MYSQL_METRICS, ofExporter: OF_CONTROLLER },
];

const rulesOf = (database: Construct): any[] => objectOf(database, 'PrometheusRule', 'orders').spec.groups[0].rules;
const panelsOf = (database: Construct): any[] => JSON.parse(objectOf(database, 'ConfigMap', 'orders-dashboard').data['orders.json']).panels;

function ingressOf(database: ReplicatedDatabase): any[] {
  return objectOf(database, 'NetworkPolicy', 'orders').spec.ingress;
}

describe.each(ENGINES)('metrics of $what', ({ engine, port, known, ofExporter }) => {
  const aMonitored = (props: Partial<ReplicatedDatabaseProps> = {}) =>
    aDatabase(aChart(), { engine: engine(), metrics: Metrics.prometheus(), ...props });

  test('Prometheus scrapes each member on the port of its probes', () => {
    const { selector, podMetricsEndpoints } = objectOf(aMonitored(), 'PodMonitor', 'orders').spec;
    const tlsConfig = { ca: { secret: { name: 'orders-generated-ca', key: 'ca.crt' } }, serverName: 'orders-primary' };
    expect(podMetricsEndpoints).toEqual([{ port, path: '/metrics', interval: '30s', ...port === 'patroni' && { scheme: 'https', tlsConfig } }]);
    expect(selector.matchLabels).toEqual({ 'app.kubernetes.io/instance': 'orders', 'app.kubernetes.io/component': 'database' });
  });

  test('the network policy allows only Prometheus, and only on that port', () => {
    const without = ingressOf(aDatabase(aChart(), { engine: engine() }));
    expect(JSON.stringify(without)).not.toContain('prometheus');
    const more = ingressOf(aMonitored()).filter((rule) => !without.some((one) => JSON.stringify(one) === JSON.stringify(rule)));
    expect(more).toEqual([{ from: [PROMETHEUS], ports: [{ protocol: 'TCP', port: 8008 }] }]);
  });

  test('enabling them changes no other object than those that run an exporter, and restarts no member', () => {
    const rest = (database: ReplicatedDatabase) => objectsOf(database).filter(({ kind, metadata }) =>
      !['PodMonitor', 'PrometheusRule'].includes(kind) && !(kind === 'NetworkPolicy' && metadata.name === 'orders')
      && !ofExporter.some((name) => `${kind} ${metadata.name}`.startsWith(name)))
      // the digest of the controller's configuration
      .map((object) => JSON.stringify(object).replace(/(?<=\/declar(ed|ation)":")\w+/, ''));
    expect(rest(aMonitored())).toEqual(rest(aDatabase(aChart(), { engine: engine() })));
  });

  test('alerts and panels use metrics that members have, of this database only', () => {
    const database = aMonitored({ metrics: Metrics.prometheus({ dashboard: true }) });
    const rules = rulesOf(database);
    expect(rules.at(-2).expr).toBe('kube_persistentvolumeclaim_deletion_timestamp{namespace="shop",persistentvolumeclaim=~"data-orders-[0-9]+"} > 0');
    for (const { expr } of [...rules.slice(0, -2), ...panelsOf(database).flatMap(({ targets }) => targets)]) {
      const names: string[] = expr.match(/\b(?!mysql_user\b)(patroni|pg|mysql)_\w+/g);
      expect(names.length).toBeGreaterThan(0);
      expect(names.filter((name) => !known.includes(name))).toEqual([]);
      expect(expr.split(SELECTOR).length - 1).toBe(names.length);
    }
  });

  test('alerts detect a missing primary and missing members without any metrics', () => {
    const [primary, missing] = rulesOf(aMonitored({ members: 5 }));
    expect(primary).toMatchObject({ alert: expect.stringMatching(/NoPrimary$/), expr: expect.stringMatching(/vector\(0\)\) < 1\)/), labels: { severity: 'critical' } });
    expect(missing).toMatchObject({ alert: expect.stringMatching(/MemberMissing$/), expr: expect.stringMatching(/vector\(0\)\) < 5\)/) });
  });

  test('custom alerts are added, and Prometheus can run in another namespace', () => {
    const alerts = [{ name: 'OrdersSlow', expr: 'orders_slow > 1', summary: 'orders are slow' }];
    const database = aMonitored({ metrics: Metrics.prometheus({ alerts, interval: Duration.minutes(1), peer: Peer.pods({ app: 'agent' }) }) });
    expect(rulesOf(database).map(({ alert }) => alert)).toContain('OrdersSlow');
    expect(ingressOf(database)).toContainEqual({ from: [{ podSelector: { matchLabels: { app: 'agent' } } }], ports: [{ protocol: 'TCP', port: 8008 }] });
  });

  test('all objects are valid for Kubernetes and the Prometheus operator', () => {
    expect(objectsOf(aMonitored()).flatMap((object) => schemaErrors(object, '1.34'))).toEqual([]);
  });

  test('the peer can be changed, and the port can\'t', () => {
    expect(() => aMonitored({ metrics: Metrics.prometheus({ port: 'client' }) }))
      .toThrow(new Error('[shop/orders] metrics: port is set by the engine, got \'client\': leave it out'));
  });
});

describe('the exporter of PostgreSQL', () => {
  const metrics = Metrics.prometheus({ labels: { release: 'prometheus' } });

  test('exists only with metrics', () => {
    expect(JSON.stringify(objectsOf(aDatabase(aChart())))).not.toMatch(/exporter|query_metrics/);
    expect(filesOf(aDatabase(aChart(), { metrics }), 'orders-controller', 'controller')).toHaveProperty(['exporter.py']);
  });

  test('is open only to Prometheus, which keeps the members as the pods of its metrics', () => {
    const database = aDatabase(aChart(), { metrics });
    expect(objectOf(database, 'NetworkPolicy', 'orders-controller').spec.ingress)
      .toEqual([9090, 9187].map((port) => ({ from: [PROMETHEUS], ports: [{ protocol: 'TCP', port }] })));
    expect(objectOf(database, 'PodMonitor', 'orders-controller-exporter')).toMatchObject({
      metadata: { labels: { release: 'prometheus' } }, spec: { podMetricsEndpoints: [{ port: 'exporter', honorLabels: true }] },
    });
  });
});

describe('a standby cluster', () => {
  test('has no alert for a missing primary while it has a leader', () => {
    const restoreFrom = { store: aStore(), path: 'shop/old', standby: true };
    const [credentials, systemCredentials] = ['owner', 'system'].map((name) => Credentials.fromSecret(name));
    const database = aDatabase(aChart(), { metrics: Metrics.prometheus(), restoreFrom, systemCredentials, databases: [{ name: 'orders', credentials }] });
    expect(rulesOf(database)[0].expr).toContain(`(patroni_standby_leader${SELECTOR}} * patroni_postgres_running`);
  });
});

describe('CloudNativePG', () => {
  test('has the same alerts and panels from its own metrics, except those that it has no metric for', () => {
    const [own, operated] = [aDatabase, anOperatorDatabase].map((create) => create(aChart(), { metrics: Metrics.prometheus({ dashboard: true }) }));
    const missing = rulesOf(own).map(({ alert }) => alert).filter((name) => !rulesOf(operated).some(({ alert }) => alert === name));
    expect(missing).toEqual([
      'PostgresqlPendingRestart', 'PostgresqlStoreUnseen', 'PostgresqlPaused', 'PostgresqlLockQueue', 'PostgresqlSequenceNearlyFull',
    ]);
    expect(panelsOf(operated).map(({ title }) => title)).toEqual(panelsOf(own).map(({ title }) => title));
    expect(JSON.stringify([rulesOf(operated).map(({ expr }) => expr), panelsOf(operated)])).not.toMatch(/\b(pg_|patroni_|selector)/);
  });
});

describe('maximumReplicaLag', () => {
  test('is the threshold of the alert', () => {
    const database = aDatabase(aChart(), { engine: postgresql(), metrics: Metrics.prometheus() });
    const expr = objectOf(database, 'PrometheusRule', 'orders').spec.groups[0].rules.find(({ alert }: any) => alert === 'PostgresqlStandbyLags').expr;
    expect(expr).toContain(`> ${Size.mebibytes(64).toKibibytes() * 1024} and`);
  });
});
