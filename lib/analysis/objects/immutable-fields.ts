import { differences, differs, valueAt } from './differences';
import { KubeObject, typeOf } from './kube-object';
import { containersOf } from './pod-template';

/** Two versions of an object, and the paths of the fields in which they differ. */
export interface FieldChange {
  readonly type: string;
  readonly before: KubeObject;
  readonly after: KubeObject;
  readonly fields: string[];
  /** The status in the cluster, if it is known. */
  readonly status?: KubeObject['status'];
}

const spec = (...fields: string[]) => fields.map((field) => `spec.${field}`);

/** @see https://github.com/kubernetes/kubernetes/tree/master/pkg/apis */
const IMMUTABLE = new Map(Object.entries({
  'ClusterRoleBinding': ['roleRef'],
  'CSIDriver': spec('attachRequired', 'volumeLifecycleModes'),
  'CustomResourceDefinition': spec('group', 'scope', 'names.kind', 'names.plural'),
  'DaemonSet': spec('selector'),
  'Deployment': spec('selector'),
  'EndpointSlice': ['addressType'],
  'GatewayClass': spec('controllerName'),
  'IngressClass': spec('controller'),
  'Job': spec('template', 'selector', 'completionMode', 'completions', 'podFailurePolicy', 'successPolicy', 'backoffLimitPerIndex', 'managedBy'),
  'PersistentVolume': spec('csi', 'hostPath', 'local', 'nfs', 'iscsi', 'fc', 'awsElasticBlockStore', 'azureDisk', 'azureFile', 'gcePersistentDisk', 'volumeMode', 'nodeAffinity'),
  'PersistentVolumeClaim': spec('accessModes', 'storageClassName', 'volumeMode', 'volumeName', 'selector', 'dataSource', 'dataSourceRef', 'resources.limits'),
  'Pod': ['spec'],
  'PriorityClass': ['value', 'preemptionPolicy'],
  'ReplicaSet': spec('selector'),
  'ResourceQuota': spec('scopes'),
  'RoleBinding': ['roleRef'],
  'RuntimeClass': ['handler'],
  'Secret': ['type'],
  'Service': spec('clusterIP', 'ipFamilies.0', 'loadBalancerClass', 'healthCheckNodePort'),
  'StatefulSet': spec('selector', 'serviceName', 'volumeClaimTemplates', 'podManagementPolicy'),
  'StorageClass': ['provisioner', 'parameters', 'reclaimPolicy', 'volumeBindingMode'],
  'VolumeAttributesClass': ['driverName', 'parameters'],
  'VolumeSnapshot': spec('source'),
  'Cluster.postgresql.cnpg.io': spec('postgresUID', 'postgresGID', 'serviceAccountName'),
  'Database.postgresql.cnpg.io': spec('cluster', 'name', 'template', 'encoding', 'locale', 'localeProvider', 'localeCollate', 'localeCType'),
  'DatabaseRole.postgresql.cnpg.io': spec('cluster'),
  'Pooler.postgresql.cnpg.io': spec('cluster'),
  'Publication.postgresql.cnpg.io': spec('cluster'),
  'ScheduledBackup.postgresql.cnpg.io': spec('cluster'),
}));

/** `resources` is mutable from Kubernetes 1.36, and is reported, because older versions reject it. */
const MUTABLE_WHILE_SUSPENDED = /^(metadata|nodeSelector|affinity(\.nodeAffinity|$)|tolerations|schedulingGates)/;

const isExternalName = ({ before, after }: FieldChange) => [before, after].some((service) => service.spec.type === 'ExternalName');
const isUnset = ({ before }: FieldChange, field: string) => valueAt(before, field) === undefined;
/** A manifest doesn't show the class and the volume that the cluster has assigned. */
const isUnsetInCluster = (change: FieldChange, field: string) => change.status !== undefined && isUnset(change, field);

/** The conditions under which the API server accepts a change of these fields. */
const EXCEPTIONS = new Map(Object.entries<(change: FieldChange, field: string) => boolean>({
  'Job spec.completions': ({ after }) => after.spec.completionMode === 'Indexed' && after.spec.completions === after.spec.parallelism,
  'Job spec.template': (change) =>
    change.before.spec.suspend && !change.status?.startTime && templateChanges(change).every((field) => MUTABLE_WHILE_SUSPENDED.test(field)),
  'PersistentVolume spec.nodeAffinity': isUnset,
  'PersistentVolumeClaim spec.storageClassName': isUnsetInCluster,
  'PersistentVolumeClaim spec.volumeName': isUnsetInCluster,
  'Pod spec': ({ before, after }) => differences(fixedPartOf(before.spec), fixedPartOf(after.spec)).length === 0,
  'Service spec.clusterIP': isExternalName,
  'Service spec.healthCheckNodePort': ({ before, after }) => after.spec.healthCheckNodePort === undefined
    || [before, after].some((service) => service.spec.type !== 'LoadBalancer' || service.spec.externalTrafficPolicy !== 'Local'),
  'Service spec.ipFamilies.0': (change, field) => isExternalName(change) || isUnset(change, field),
  'Service spec.loadBalancerClass': ({ before, after }) => [before, after].some((service) => service.spec.type !== 'LoadBalancer'),
}));

/** Returns the paths of the immutable fields of an object. */
export function immutableFields(object: KubeObject): string[] {
  const isSealed = object.immutable === true && ['ConfigMap', 'Secret'].includes(typeOf(object));
  return [...IMMUTABLE.get(typeOf(object)) ?? [], ...isSealed ? ['data', 'binaryData', 'immutable'] : []];
}

/** Returns the immutable fields for which the API server rejects a change. */
export function rejectedFields(change: FieldChange): string[] {
  const { type, before, after } = change;
  return immutableFields(before).filter((field) => differs(before, after, field) && !EXCEPTIONS.get(`${type} ${field}`)?.(change, field));
}

function fixedPartOf({ tolerations, activeDeadlineSeconds, schedulingGates, initContainers, containers, ...pod }: any): object {
  return { ...pod, containers: containersOf({ initContainers, containers }).map(({ image, ...container }) => container) };
}

/** Returns the changed fields of the pod template, relative to it. */
export function templateChanges({ type, fields }: FieldChange): string[] {
  const prefix = type === 'CronJob' ? 'spec.jobTemplate.spec.template.' : 'spec.template.';
  return fields.filter((field) => field.startsWith(prefix) && field !== `${prefix}spec.serviceAccount`)
    .map((field) => field.slice(prefix.length).replace(/^spec\./, ''));
}
