import { analyzeUpdate, productOf } from '../../../lib/analysis/updates';
import { MAIN, POD, RESTART, UpdateCase, change, claim, daemonSet, deployment, edit, kind, mounting, statefulSet } from './cases/objects';

const [LOST, AT_RISK] = ['error volume-replaced', 'warning volume-replaced'];
const [IMAGE, ANNOTATIONS] = [`${MAIN}.image`, 'metadata.annotations'];
const CLAIMED = mounting({ persistentVolumeClaim: { claimName: 'a' } }, { mountPath: '/data' });
const SIDECAR = { [`${POD}.containers.1`]: { name: 'copy', image: 'copy', volumeMounts: [{ name: 'data', mountPath: '/data' }] } };
const onHost = (path: string, mount = {}) => mounting({ hostPath: { path } }, mount);
const pgdata = (value: string) => ({ [`${MAIN}.env`]: [{ name: 'PGDATA', value }] });
const hook = (phases: string) => ({ [ANNOTATIONS]: { 'helm.sh/hook': phases } });
const custom = kind('example.com/v1', 'Store', { spec: { version: '7.1', pools: [{ name: 'a', replicas: 3, storage: { size: '9Gi', class: 'a' } }] } });
const cloudDatabase = kind('rds.aws.upbound.io/v1', 'Instance');

test.each<UpdateCase>([
  ['emptyDir for an NFS share', ...edit(deployment, mounting({ nfs: { server: 'a', path: '/a' } }), mounting({ emptyDir: {} })), [LOST, RESTART]],
  ['another host path', ...edit(deployment, onHost('/mnt/a'), onHost('/mnt/b')), [LOST, RESTART]],
  ['the same host path, read-only', ...edit(deployment, onHost('/mnt/a'), onHost('/mnt/a/', { readOnly: true })), [RESTART]],
  ['another system folder', ...edit(deployment, onHost('/var/run/a'), onHost('/run/a')), [RESTART]],
  ['another host path of a DaemonSet', ...edit(daemonSet, onHost('/opt/a'), onHost('/opt/b')), [RESTART]],
  ['a major version on a host path', ...edit(deployment, { ...onHost('/a', { mountPath: '/var/lib/postgresql/data' }), [IMAGE]: 'postgres:16' }, { [IMAGE]: 'postgres:17' }), ['error major-version', RESTART]],
  ['a tag without a version', ...change(statefulSet, IMAGE, 'example.com/postgres:16', 'postgres:alpine'), ['error major-version', RESTART]],
  ['a new subPathExpr', ...edit(statefulSet, {}, { [`${MAIN}.volumeMounts.0.subPathExpr`]: '$(POD)' }), [LOST, RESTART]],
  ['a volume that only a sidecar keeps', ...edit(statefulSet, SIDECAR, { [`${MAIN}.volumeMounts`]: undefined }), [LOST, RESTART]],
  ['a removed sidecar', [statefulSet(SIDECAR)], [statefulSet()], [RESTART]],
  ['another PGDATA', ...edit(statefulSet, pgdata('/data/a'), pgdata('/data/b')), [LOST, RESTART]],
  ['PGDATA outside of the volume', ...edit(statefulSet, pgdata('/data'), pgdata('/database')), [LOST, RESTART]],
  ['a new PGDATA', ...edit(statefulSet, {}, pgdata('/data/a')), [LOST, RESTART]],
  ['an explicit PGDATA', ...edit(statefulSet, {}, pgdata('/data/')), [RESTART]],
  ['a database on an emptyDir', ...edit(deployment, { ...mounting({ emptyDir: {} }, { mountPath: '/var/lib/mysql' }), [IMAGE]: 'mysql:8.4.1' }, { [IMAGE]: 'mysql:8.4.2' }),
    [AT_RISK, RESTART]],
  ...['clickhouse/clickhouse-server', 'qdrant/qdrant', 'neo4j'].map((name): UpdateCase =>
    [`${name} without a volume`, ...change(deployment, IMAGE, `${name}:5.1`, `${name}:5.2`), [AT_RISK, RESTART]]),
  ['a Deployment with a claim that becomes a StatefulSet', [deployment(CLAIMED)], [statefulSet()], [LOST, 'warning recreated']],
  ['a renamed Deployment that keeps its claim', ...edit(deployment, CLAIMED, { 'metadata.name': 'b' }), ['warning recreated']],
  ['a claim that becomes a hook', ...edit(claim, {}, hook('pre-install')), ['error data-removed']],
  ['a claim in an upgrade hook', ...edit(claim, hook('pre-install,pre-upgrade'), {}), ['error data-removed']],
  ['a claim in an installation hook', ...edit(claim, hook('pre-install'), {}), []],
  ['a claim that only one tool still keeps', ...change(claim, ANNOTATIONS,
    { 'helm.sh/resource-policy': 'keep', 'argocd.argoproj.io/sync-options': 'Prune=false' },
    { 'helm.sh/resource-policy': 'keep' }), ['error retention-weakened']],
  ['a claim that is no longer kept', ...change(claim, ANNOTATIONS, { 'helm.sh/resource-policy': 'keep' }, undefined), ['error retention-weakened']],
  ['a smaller volume of an operator', ...edit(custom, {}, { 'spec.pools.0.storage.size': '1Gi' }), ['error volume-shrunk']],
  ['another class of an operator', ...edit(custom, {}, { 'spec.pools.0.storage.class': 'b' }), ['error storage-class-changed']],
  ['a minority of an operator', ...edit(custom, {}, { 'spec.pools.0.replicas': 1 }), ['error below-quorum']],
  ['a major version of an operator', ...edit(custom, {}, { 'spec.version': '8.0' }), ['error major-version']],
  ['harmless changes for an operator', ...edit(custom, {}, { 'spec.version': '7.2', 'spec.pools.0.replicas': 2, 'spec.pools.0.storage.size': '1Ti' }), []],
  ['a removed cloud database', [cloudDatabase()], [], ['error data-removed']],
  ['an orphaned cloud database', [cloudDatabase({ 'spec.deletionPolicy': 'Orphan' })], [], []],
])('the findings for %s', (_, before, after, expected) => {
  expect(analyzeUpdate(before, after).findings.map(({ severity, rule }) => `${severity} ${rule}`).sort()).toEqual([...expected].sort());
});

test.each(['kafka-consumer', 'cp-kafka-connect', 'vault-k8s', 'nats-box', 'redis-commander', 'mysql-router'])('the image %s is no data store', (image) => {
  expect(productOf(image)).toBeUndefined();
});
