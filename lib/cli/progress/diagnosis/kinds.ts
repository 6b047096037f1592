import { KubeObject, ROUTES } from '../../../analysis/objects';
import { diagnoseBarePod } from './bare-pods';
import { ClusterView, conditionOf } from './cluster-view';
import { Diagnosis, waiting } from './diagnosis';
import { diagnoseCronJob, diagnoseJob } from './jobs';
import { OPERATOR_CLUSTER, progressOf } from './progress';
import { diagnoseResticStatus } from './restic-backups';
import { diagnoseWorkload } from './workloads';

type Rule = (view: ClusterView, object: KubeObject) => Diagnosis[];

/** The types that have a line even if this library hasn't rendered them. The first that a construct has is its main object. */
export const WORKLOADS = ['StatefulSet', OPERATOR_CLUSTER, 'Deployment', 'DaemonSet', 'CronJob', 'Job'];

/** Types that are done as soon as they exist. The pods that mount a claim show its faults. */
const PASSIVE = [
  'ClusterRole', 'ClusterRoleBinding', 'LimitRange', 'Namespace', 'NetworkPolicy', 'PersistentVolumeClaim', 'PodDisruptionBudget',
  'PriorityClass', 'ResourceQuota', 'Role', 'RoleBinding', 'ServiceAccount', 'StorageClass', 'VolumeAttributesClass',
];

/** The rule of each type that is checked. */
export const RULES = new Map<string, Rule>([
  ['DaemonSet', diagnoseWorkload],
  ['Deployment', diagnoseWorkload],
  ['StatefulSet', diagnoseWorkload],
  ['Job', diagnoseJob],
  ['Pod', diagnoseBarePod],
  ['CronJob', diagnoseCronJob],
  ['ConfigMap', diagnoseResticStatus],
  ['Service', loadBalancer],
  ['Ingress', ingress],
  ['Gateway', hasCondition('Programmed')],
  ['Certificate.cert-manager.io', hasCondition('Ready')],
  ['ExternalSecret.external-secrets.io', hasCondition('Ready')],
  ['SealedSecret.bitnami.com', hasCondition('Synced')],
  ['ScaledObject.keda.sh', hasCondition('Ready')],
  [OPERATOR_CLUSTER, (view, cluster) => [progressOf(view, cluster).pending ?? []].flat().map((pending) => waiting('operator', pending))],
  ...ROUTES.map((type): [string, Rule] => [type, route]),
  ...PASSIVE.map((type): [string, Rule] => [type, () => []]),
]);

function hasCondition(type: string): Rule {
  return (_, object) => unlessTrue(object, type, conditionOf(object, type));
}

function route(_: ClusterView, object: KubeObject): Diagnosis[] {
  const parents: any[] = object.status?.parents?.length ? object.status.parents : [{}];
  return parents.flatMap((status) => ['Accepted', 'ResolvedRefs'].flatMap((type) => unlessTrue(object, type, conditionOf({ status }, type)))).slice(0, 1);
}

function unlessTrue({ kind, metadata: { name, generation } }: KubeObject, type: string, condition: any): Diagnosis[] {
  if (condition?.status === 'True' && (condition.observedGeneration ?? generation) === generation) {
    return [];
  }
  return [{ ...waiting('condition', `the ${kind} ${name} lacks the condition ${type}`), evidence: condition?.message ? [condition.message] : [] }];
}

/** It is only a note, because some controllers serve an Ingress without reporting an address. */
function ingress(view: ClusterView, object: KubeObject): Diagnosis[] {
  if (object.status?.loadBalancer?.ingress?.length > 0) {
    return [];
  }
  const evidence = view.eventsOf(object).slice(0, 1).map(({ message }) => message);
  const hint = evidence.length > 0 ? '' : ': check that a controller serves its class';
  return [{ state: 'done', cause: 'no-address', message: `the Ingress ${object.metadata.name} has no address yet${hint}`, evidence }];
}

function loadBalancer(view: ClusterView, service: KubeObject): Diagnosis[] {
  if (service.spec.type !== 'LoadBalancer' || service.status?.loadBalancer?.ingress?.length > 0) {
    return [];
  }
  const evidence = view.eventsOf(service, 'SyncLoadBalancerFailed', 'FailedDeployModel', 'AllocationFailed').slice(0, 1).map(({ message }) => message);
  return [{ ...waiting('load-balancer', `the load balancer of the Service ${service.metadata.name} has no address`), evidence }];
}
