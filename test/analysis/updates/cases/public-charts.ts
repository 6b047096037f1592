import {
  APP, CLAIM, IMMUTABLE, MAIN, RESTART, UpdateCase, change, daemonSet, deployment, edit, fromSecret, labelled, policy, roleBinding, secret, service,
  statefulSet,
} from './objects';

const RECOMMENDED = labelled({ 'app.kubernetes.io/name': 'my-app' });
const chart = (version: string) => ({ ...APP, 'helm.sh/chart': version });
const namedPort = (name: string) => [statefulSet({ [`${MAIN}.ports.0.name`]: name }), service({ 'spec.ports.0': { name, port: 5432, targetPort: name } })];
const versionedPolicy = (version: string) => [
  statefulSet({ 'spec.template.metadata.labels': chart(version) }),
  policy({ 'spec.podSelector.matchLabels': chart(version) }),
  policy({ 'metadata.name': 'my-deny-all', 'spec.ingress': undefined }),
];

/** Upgrades of public Helm charts, reduced to the change that the source describes. Names and other values aren't those of the charts. */
export const PUBLIC_CHARTS: UpdateCase[] = [
  // https://github.com/jetstack/version-checker/issues/140
  ['version-checker 0.3.2: the chart version in the selector', ...edit(deployment, labelled(chart('v0.3.1')), labelled(chart('v0.3.2'))), [IMMUTABLE]],
  // https://github.com/prometheus-community/helm-charts/tree/main/charts/prometheus-node-exporter#3x-to-4x
  ['prometheus-node-exporter 4.0.0: recommended labels', ...edit(daemonSet, {}, RECOMMENDED), [IMMUTABLE]],
  // https://github.com/prometheus-community/helm-charts/tree/main/charts/prometheus-pushgateway#to-200
  ['prometheus-pushgateway 2.0.0: recommended labels', ...edit(statefulSet, {}, RECOMMENDED), [IMMUTABLE]],
  // https://github.com/prometheus-community/helm-charts/tree/main/charts/prometheus-pushgateway#to-300
  ['prometheus-pushgateway 3.0.0: fewer labels in the claim template', ...change(statefulSet, `${CLAIM}.metadata.labels`, chart('v2'), APP), [IMMUTABLE]],
  // https://github.com/prometheus-community/helm-charts/tree/main/charts/prometheus#to-190
  ['prometheus 19.0: the strategy Recreate', ...edit(deployment, {}, { 'spec.strategy.type': 'Recreate', [`${MAIN}.image`]: 'prometheus:v2.40.5' }), ['warning pods-stopped', RESTART]],
  // https://github.com/prometheus-community/helm-charts/tree/main/charts/prometheus#to-260
  ['prometheus 26.0: Prometheus 3', ...change(statefulSet, `${MAIN}.image`, 'prometheus:v2.55.0', 'prometheus:v3.0.0'), ['warning major-version', RESTART]],
  // https://github.com/helm/charts/tree/master/stable/postgresql#500
  ['stable/postgresql 5.0.0: PostgreSQL 11', ...change(statefulSet, `${MAIN}.image`, 'bitnami/postgresql:10', 'bitnami/postgresql:11'), ['error major-version', RESTART]],
  // https://github.com/helm/charts/tree/master/stable/postgresql#800
  ['stable/postgresql 8.0.0: the protocol in port names', namedPort('postgresql'), namedPort('tcp-postgresql'), ['error endpoints-lost', 'warning port-closed', RESTART]],
  // https://github.com/helm/charts/tree/master/stable/redis#400
  ['stable/redis 4.0.0: no chart label in the selector and the claim template',
    [statefulSet({ ...labelled({ ...APP, chart: 'v3' }), [`${CLAIM}.metadata.labels.chart`]: 'v3' })], [statefulSet()], [IMMUTABLE, IMMUTABLE]],
  // https://github.com/helm/charts/tree/master/stable/redis#to-500
  ['stable/redis 5.0.0: the data in /data', ...change(statefulSet, `${MAIN}.volumeMounts.0.mountPath`, '/redis/data', '/data'), ['error volume-replaced', RESTART]],
  // https://github.com/helm/charts/tree/master/stable/redis#700
  ['stable/redis 7.0.0: replicas in a StatefulSet', [deployment()], [statefulSet()], ['warning recreated']],
  // https://github.com/sentry-kubernetes/charts/pull/483
  ['sentry with redis 15: renamed replicas', ...change(statefulSet, 'metadata.name', 'my-redis-slave', 'my-redis-replicas'), ['error data-renamed']],
  // https://github.com/hashicorp/vault-helm/commit/58b96db
  ['vault with Raft: an internal governing Service', ...change(statefulSet, 'spec.serviceName', 'my-vault', 'my-vault-internal'), [IMMUTABLE]],
  // https://github.com/concourse/concourse-chart/issues/289
  ['concourse with a newer postgresql chart: a renamed key',
    ...change(secret, 'data', { 'postgresql-password': 'YQ==' }, { 'postgres-password': 'YQ==' }, deployment(fromSecret('postgresql-password'))), ['error reference-broken']],
  // https://github.com/bitnami/charts/issues/15936
  ['bitnami/etcd 8.8.0: the chart version in a NetworkPolicy', versionedPolicy('v8.8.0'), versionedPolicy('next'), ['error traffic-denied', RESTART]],
  // https://github.com/bitnami/charts/issues/22934
  ['bitnami/redis 18.11.0: a NetworkPolicy by default', [statefulSet()], [statefulSet(), policy({ 'spec.egress': [{ ports: [{ port: 53, protocol: 'UDP' }] }] })],
    ['note pods-isolated', 'warning pods-isolated']],
  // https://github.com/emissary-ingress/emissary/issues/3363
  ['ambassador 6.7.1: a renamed Role', ...change(roleBinding, 'roleRef.name', 'my-ambassador', 'my-ambassador-watch'), [IMMUTABLE]],
];
