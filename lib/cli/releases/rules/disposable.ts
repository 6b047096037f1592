import { KubeObject, ROUTES, typeOf } from '../../../analysis/objects';

/** The types that hold no data, so that their manifest restores them. */
const STATELESS = [
  'BackendTLSPolicy', 'ConfigMap', 'CronJob', 'DaemonSet', 'Deployment', 'Gateway', 'HorizontalPodAutoscaler', 'Ingress', 'Job', 'LimitRange',
  'ListenerSet', 'NetworkPolicy', 'PodDisruptionBudget', 'ReferenceGrant', 'ResourceQuota', 'Role', 'RoleBinding', 'Service', 'ServiceAccount',
  'ReplicaSet', 'VerticalPodAutoscaler', 'Pooler.postgresql.cnpg.io', ...ROUTES,
];
/** The API groups of routing, policies, certificates, scaling and monitoring. */
const STATELESS_GROUP = /\.(cert-manager\.io|cilium\.io|keda\.sh|traefik\.io|networking\.(gke\.io|k8s\.aws)|gateway\.k8s\.aws)$/;
const STATELESS_KIND = /^((Pod|Service)Monitor|PrometheusRule)\.monitoring\.coreos\.com$|^BackendConfig\.cloud\.google\.com$/;

/** Whether an object is known to hold no data. */
export function isDisposable(object: KubeObject): boolean {
  const type = typeOf(object);
  return STATELESS.includes(type) || STATELESS_GROUP.test(type) || STATELESS_KIND.test(type)
    || (type === 'StatefulSet' && !object.spec.volumeClaimTemplates?.length)
    // otherwise it owns its backups
    || (type === 'ScheduledBackup.postgresql.cnpg.io' && object.spec.backupOwnerReference !== 'self');
}
