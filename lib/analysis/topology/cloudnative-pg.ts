import { KubeObject, mapsIn, typeOf } from '../objects';
import { TOPOLOGY_KEYS } from './spread';

export const CNPG_CLUSTER = 'Cluster.postgresql.cnpg.io';
const CNPG_POOLER = 'Pooler.postgresql.cnpg.io';
const PORT = 5432;

/** Returns a workload and Services that stand for what CloudNativePG creates from an object. The workload has the object in `declaredBy`. */
export function operatorObjects(object: KubeObject): KubeObject[] | undefined {
  return typeOf(object) === CNPG_CLUSTER ? cluster(object) : typeOf(object) === CNPG_POOLER ? pooler(object) : undefined;
}

function cluster(object: KubeObject): KubeObject[] {
  const { resources, storage, walStorage, tablespaces, topologySpreadConstraints, inheritedMetadata } = object.spec;
  const selector = { 'cnpg.io/cluster': object.metadata.name, 'cnpg.io/podRole': 'instance' };
  const labels = { 'app.kubernetes.io/name': 'postgresql', 'app.kubernetes.io/instance': object.metadata.name, 'app.kubernetes.io/component': 'database' };
  const ports = [{ name: 'postgresql', containerPort: PORT }, { name: 'metrics', containerPort: 9187 }, { name: 'status', containerPort: 8000 }];
  const pod = { containers: [{ image: 'postgresql', resources, ports }], topologySpreadConstraints, ...scheduling(object.spec.affinity, selector) };
  const claims = [{ name: 'data', storage }, { name: 'wal', storage: walStorage }, ...mapsIn(tablespaces)].filter((one) => one.storage).map(claim);
  return [
    workload(object, 'StatefulSet', { ...inheritedMetadata?.labels, ...labels, ...selector }, pod, claims),
    ...['-rw', '-ro', '-r'].map((suffix) => service(object, suffix, selector)),
  ];
}

function scheduling(affinity: any, matchLabels: object): object {
  const { enablePodAntiAffinity, podAntiAffinityType, topologyKey, nodeSelector, nodeAffinity } = affinity ?? {};
  const term = { topologyKey: topologyKey || TOPOLOGY_KEYS.node[0], labelSelector: { matchLabels } };
  const podAntiAffinity = podAntiAffinityType === 'required'
    ? { requiredDuringSchedulingIgnoredDuringExecution: [term] }
    : { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term }] };
  return { nodeSelector, affinity: { nodeAffinity, ...enablePodAntiAffinity !== false && { podAntiAffinity } } };
}

function claim({ name, storage: { size, storageClass, pvcTemplate } }: any): object {
  const resources = size ? { requests: { storage: size } } : pvcTemplate?.resources;
  return { metadata: { name }, spec: { storageClassName: storageClass ?? pvcTemplate?.storageClassName, resources } };
}

function pooler(object: KubeObject): KubeObject[] {
  const { template, cluster: target, type = 'rw' } = object.spec;
  const selector = { 'cnpg.io/poolerName': object.metadata.name };
  const [first, ...others] = mapsIn(template?.spec?.containers);
  const containers = [{ ...first, args: [`${target?.name}-${type}:${PORT}`], ports: [{ containerPort: PORT }] }, ...others];
  return [workload(object, 'Deployment', { ...template?.metadata?.labels, ...selector }, { ...template?.spec, containers }), service(object, '', selector)];
}

function workload(declaredBy: KubeObject, kind: string, labels: object, pod: object, volumeClaimTemplates?: object[]): KubeObject {
  const spec = { replicas: declaredBy.spec.instances, template: { metadata: { labels }, spec: pod }, volumeClaimTemplates };
  return { apiVersion: 'apps/v1', kind, metadata: declaredBy.metadata, spec, declaredBy };
}

function service(declaredBy: KubeObject, suffix: string, selector: object): KubeObject {
  const metadata = { name: `${declaredBy.metadata.name}${suffix}`, namespace: declaredBy.metadata.namespace };
  return { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector, ports: [{ port: PORT }] }, declaredBy };
}
