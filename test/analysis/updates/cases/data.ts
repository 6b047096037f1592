import {
  CLAIM, IMMUTABLE, INVALID, MAIN, RESTART, SIZE, UpdateCase, change, claim, cluster, deployment, edit, kind, mounting, statefulSet, storageClass,
} from './objects';

const RETENTION = 'spec.persistentVolumeClaimRetentionPolicy';
const FORCED = { 'metadata.annotations': { 'kustomize.toolkit.fluxcd.io/force': 'enabled' } };
const images = (from: string, to: string) => change(statefulSet, `${MAIN}.image`, `example.com/${from}`, to);
const scale = (from: number, to: number, fields = {}) => edit(statefulSet, { 'spec.replicas': from, ...fields }, { 'spec.replicas': to });
const using = (claimName: string) => mounting({ persistentVolumeClaim: { claimName } });
const definition = kind('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { spec: { versions: [{ name: 'v1beta1', storage: true }] } });
const autoscaler = kind('autoscaling/v2', 'HorizontalPodAutoscaler', {
  spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'my-app' }, minReplicas: 3, maxReplicas: 5 },
});

function store(persistent: boolean, tls = false) {
  const labels = { 'app.kubernetes.io/managed-by': 'cdk8s', 'app.kubernetes.io/component': 'key-value-store', 'app.kubernetes.io/name': 'valkey' };
  const metadata = { name: 'my-app-member-reloadable' };
  return [
    ...edit(statefulSet, {}, { 'metadata.labels': labels })[1],
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'config.json': JSON.stringify({ persistent, tls }) } },
  ];
}

function backedUp(passphraseFile?: string, restoreFrom?: object) {
  const [members] = store(true);
  const data = { 'config.json': JSON.stringify({ backup: { location: { path: 'a', passphraseFile } }, restoreFrom }) };
  return [members, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...members.metadata, name: 'my-app-backup-config' }, data }];
}

function stoppedByHand() {
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(deployment({ 'spec.replicas': 2 })) };
  return deployment({ 'spec.replicas': 0, 'metadata.uid': '1', 'metadata.annotations': annotations });
}

/** Volumes, quorums and versions. */
const NO_BACKUP = 'warning backup-missing';
const archiver = (serverName?: string) =>
  ({ 'spec.plugins': [{ name: 'barman', isWALArchiver: true, parameters: { barmanObjectName: 'my-app', serverName } }] });
const ARCHIVER = archiver();
const objectStore = kind('barmancloud.cnpg.io/v1', 'ObjectStore', { spec: { configuration: { destinationPath: 's3://a/' } } });

export const DATA: UpdateCase[] = [
  ['a renamed StatefulSet', ...edit(statefulSet, {}, { 'metadata.name': 'my-db' }), ['error data-renamed']],
  ['a StatefulSet in another namespace', ...change(statefulSet, 'metadata.namespace', 'a', 'b'), ['error data-renamed']],
  ['a StatefulSet that becomes a Deployment', [statefulSet()], [deployment()], ['error data-renamed']],
  ['a removed StatefulSet', [statefulSet()], [], ['error data-removed']],
  ['a promoted Cluster', ...change(cluster, 'spec.replica.enabled', true, false), ['error irreversible']],
  ['a removed claim', [claim()], [], ['error data-removed']],
  ['a kept claim that its StatefulSet adopts', [statefulSet(), claim({ metadata: { name: 'data-my-app-0', annotations: { 'helm.sh/resource-policy': 'keep' } } })], [statefulSet()], []],
  ['a removed Namespace', [kind('v1', 'Namespace')()], [], ['error data-removed']],
  ['a removed CustomResourceDefinition', [definition()], [], ['error data-removed']],
  ['a removed stored version', ...edit(definition, {}, { 'spec.versions.0.name': 'v1' }), [INVALID]],
  ['a removed custom resource with storage', [kind('kafka.strimzi.io/v1', 'Kafka')({ 'spec.kafka.storage.size': '1Gi' })], [], ['error data-removed']],
  ['a larger claim template', ...edit(statefulSet, {}, { [`${CLAIM}.${SIZE}`]: '20Gi' }), [IMMUTABLE]],
  ['a smaller claim template', ...edit(statefulSet, {}, { [`${CLAIM}.${SIZE}`]: '10G' }), [IMMUTABLE, 'error volume-shrunk']],
  ['an equal claim template', ...edit(statefulSet, {}, { [`${CLAIM}.${SIZE}`]: '10240Mi', [`${CLAIM}.spec.volumeMode`]: 'Filesystem', [`${CLAIM}.kind`]: 'PersistentVolumeClaim' }), []],
  ['another class in a claim template', ...edit(statefulSet, {}, { [`${CLAIM}.spec.storageClassName`]: 'fast' }), [IMMUTABLE, 'error storage-class-changed']],
  ['a renamed claim template', ...edit(statefulSet, {}, { [`${CLAIM}.metadata.name`]: 'db', [`${MAIN}.volumeMounts.0.name`]: 'db' }), [IMMUTABLE, 'error volume-replaced']],
  ['a new subPath', ...edit(statefulSet, {}, { [`${MAIN}.volumeMounts.0.subPath`]: 'db' }), ['error volume-replaced', RESTART]],
  ['another claim in a Deployment', ...edit(deployment, using('my-a'), using('my-b')), ['error volume-replaced', RESTART]],
  ['emptyDir for a claim', ...edit(deployment, using('my-a'), mounting({ emptyDir: {} })), ['error volume-replaced', RESTART]],
  ['a larger bound claim', ...change(claim, SIZE, '10Gi', '20Gi'), ['note volume-expanded']],
  ['a larger claim in a class without expansion', ...change(claim, SIZE, '10Gi', '20Gi', storageClass()), [INVALID]],
  ['a smaller claim', ...change(claim, SIZE, '10Gi', '5Gi'), [INVALID, 'error volume-shrunk']],
  ['a class that leaves a claim', ...change(claim, 'spec.storageClassName', 'my-app', undefined), [IMMUTABLE, 'error storage-class-changed']],
  ['other access modes', ...edit(claim, {}, { 'spec.accessModes': ['ReadWriteMany'] }), [IMMUTABLE]],
  ['a forced replacement of a claim', ...edit(claim, FORCED, { 'spec.volumeMode': 'Block' }), ['error claims-deleted']],
  ['a forced replacement of a StorageClass', ...edit(storageClass, FORCED, { reclaimPolicy: 'Retain' }), ['warning recreated']],
  ['the parameters of a StorageClass', ...edit(storageClass, {}, { 'parameters.iops': '4000' }), [IMMUTABLE]],
  ['expansion in a StorageClass', ...edit(storageClass, {}, { allowVolumeExpansion: true, reclaimPolicy: 'Delete' }), []],
  ['whenDeleted: Delete', ...edit(statefulSet, {}, { [`${RETENTION}.whenDeleted`]: 'Delete' }), ['error retention-weakened']],
  ['a scale-down with whenScaled: Delete', ...scale(3, 2, { [`${RETENTION}.whenScaled`]: 'Delete' }), ['error claims-deleted', 'note scaled']],
  ['higher ordinals with whenScaled: Delete', ...edit(statefulSet, { [`${RETENTION}.whenScaled`]: 'Delete' }, { 'spec.ordinals.start': 1 }),
    ['error claims-deleted', 'error volume-replaced']],
  ['higher ordinals', ...edit(statefulSet, {}, { 'spec.ordinals.start': 1 }), ['error volume-replaced']],
  ['higher ordinals without claims',
    ...edit(statefulSet, { 'spec.volumeClaimTemplates': undefined, [`${MAIN}.volumeMounts`]: undefined }, { 'spec.ordinals.start': 1 }),
    ['warning recreated']],
  ['an autoscaler that limits etcd to one member',
    ...edit(autoscaler, {}, { 'spec.minReplicas': 1, 'spec.maxReplicas': 1 }, statefulSet({ [`${MAIN}.image`]: 'etcd:v3.5.1' })),
    ['error below-quorum', 'note scaled']],
  ['an autoscaler whose maximum becomes its minimum', ...edit(autoscaler, {}, { 'spec.maxReplicas': 3 }, statefulSet()), []],
  ['etcd from 5 to 3 members', ...scale(5, 3, { [`${MAIN}.image`]: 'etcd:v3.5.1' }), ['note scaled']],
  ['etcd from 4 to 2 members', ...scale(4, 2, { [`${MAIN}.image`]: 'etcd:v3.5.1' }), ['error below-quorum', 'note scaled']],
  ['an unknown program from 3 members to 1', ...scale(3, 1), ['warning below-quorum', 'note scaled']],
  ['a minor version of PostgreSQL', ...images('postgres:16.3', 'example.com:5000/postgres:16.4-alpine'), [RESTART]],
  ['a major version of PostgreSQL', ...images('postgres:16', 'postgres:17-alpine'), ['error major-version', RESTART]],
  ['a major version of PostgreSQL in TimescaleDB', ...images('timescaledb:2.17.0-pg16', 'timescaledb:2.17.0-pg17'), ['error major-version', RESTART]],
  ['a major version without a volume', ...change(deployment, `${MAIN}.image`, 'postgres:16', 'postgres:17'), ['warning volume-replaced', RESTART]],
  ['an older series of MySQL', ...images('mysql:8.4.2', 'mysql:8.0.39'), ['error major-version', RESTART]],
  ['MariaDB for MySQL', ...images('mysql:8.4', 'mariadb:11.4'), ['error major-version', RESTART]],
  ['the next series of RabbitMQ', ...images('rabbitmq:4.1.0', 'rabbitmq:4.2.0'), ['warning major-version', RESTART]],
  ['Valkey for Redis of the same version', ...images('redis:7.2.4', 'valkey/valkey:7.2.5'), [RESTART]],
  ['a store that becomes a cache', store(true), store(false), ['error keys-lost']],
  ['a store that loses its TLS', store(true, true), store(true), ['error tls-changed']],
  ['a restore into a store with data', backedUp(), backedUp(undefined, { location: { path: 'b' } }), ['error restore-ignored']],
  ['an app that was stopped for a repair', [stoppedByHand()], [deployment({ 'spec.replicas': 2 })], ['error stopped-app-starts']],
  ['an app that the manifests had stopped', ...change(deployment, 'spec.replicas', 0, 2), ['note scaled']],
  ['backups that lose their passphrase', backedUp('passphrase'), backedUp(), ['error backups-stopped']],
  ['a skipped series of etcd', ...images('etcd:v3.4.0', 'etcd:v3.6.0'), ['error major-version', RESTART]],
  ['a major version of an unknown program', ...images('app:1.9', 'app:2.0'), ['warning major-version', RESTART]],
  ['commit hashes as tags', ...images('app:1a2b3c4', 'app:22b3c4d'), [RESTART]],
  ['CloudNativePG: a renamed Cluster', ...edit(cluster, {}, { 'metadata.name': 'my-db' }), ['error data-renamed']],
  ['CloudNativePG: smaller volumes', ...edit(cluster, {}, { 'spec.storage.size': '5Gi' }), [INVALID]],
  ['CloudNativePG: explicit defaults', ...edit(cluster, {}, { 'spec.storage.size': '10240Mi', 'spec.postgresUID': 26 }), []],
  ['CloudNativePG: another user id', ...edit(cluster, {}, { 'spec.postgresUID': 999 }), [IMMUTABLE]],
  ['CloudNativePG: another class', ...edit(cluster, {}, { 'spec.storage.storageClass': 'fast' }), ['warning change-ignored']],
  ['CloudNativePG: a removed WAL volume', ...change(cluster, 'spec.walStorage', { size: '1Gi' }, undefined), [INVALID]],
  ['CloudNativePG: one instance', ...edit(cluster, {}, { 'spec.instances': 1 }), ['error claims-deleted']],
  ['CloudNativePG: no synchronous replica', ...edit(cluster, { 'spec.postgresql.synchronous': { method: 'any', number: 1 } }, { 'spec.instances': 1 }), [INVALID]],
  ['CloudNativePG: a minor version', ...edit(cluster, {}, { 'spec.imageName': 'example.com/postgresql:17.3' }), [RESTART]],
  ['CloudNativePG: a newer major version', ...edit(cluster, {}, { 'spec.imageName': 'example.com/postgresql:18.1' }), ['error major-version']],
  ['CloudNativePG: an older major version', ...edit(cluster, {}, { 'spec.imageName': 'example.com/postgresql:16.1' }), [INVALID]],
  ['CloudNativePG: the name of a StatefulSet', [statefulSet()], [cluster()], ['error data-removed', 'error volume-replaced']],
  ['CloudNativePG: another owner', ...change(cluster, 'spec.bootstrap.initdb.owner', 'a', 'b'), ['error reference-broken']],
  ['CloudNativePG: a first archive', ...edit(cluster, {}, ARCHIVER), [NO_BACKUP, RESTART]],
  ['CloudNativePG: a first archive, with a switchover', ...edit(cluster, { 'spec.primaryUpdateMethod': 'switchover' }, ARCHIVER),
    [NO_BACKUP, RESTART, 'warning rollout-blocked']],
  ['CloudNativePG: another serverName', ...edit(cluster, ARCHIVER, archiver('b')), [NO_BACKUP, RESTART]],
  ...['destinationPath', 'endpointURL'].map((field): UpdateCase =>
    [`CloudNativePG: another ${field}`, ...change(objectStore, `spec.configuration.${field}`, 'a', 'b', cluster(ARCHIVER)), [NO_BACKUP]]),
  ['CloudNativePG: another retention', ...change(objectStore, 'spec.retentionPolicy', '7d', '9d', cluster(ARCHIVER)), []],
  ['CloudNativePG: the same archive by the plugin', [cluster({ 'spec.backup.barmanObjectStore.destinationPath': 's3://a/' })],
    [cluster(ARCHIVER), objectStore()], [RESTART]],
  ['CloudNativePG: work_mem', ...edit(cluster, {}, { 'spec.postgresql.parameters.work_mem': '8MB' }), ['note config-reloaded']],
  ['CloudNativePG: max_connections', ...edit(cluster, {}, { 'spec.postgresql.parameters.max_connections': '200' }), [RESTART]],
  ['CloudNativePG: another bootstrap', ...edit(cluster, {}, { 'spec.bootstrap.initdb.database': 'shop' }), ['warning change-ignored']],
];
