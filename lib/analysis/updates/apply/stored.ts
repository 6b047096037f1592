import { KubeObject, isMap, podSpecOf, podTemplateOf, typeOf } from '../../objects';
import { LAST_APPLIED } from './last-applied';
import { fill, fillPod } from './pod-defaults';

/** Maps of the user's strings, in which an empty string is a value. */
const STRING_MAPS = new Set(['annotations', 'binaryData', 'data', 'labels', 'matchLabels', 'nodeSelector', 'parameters', 'stringData']);
/** Fields for which `{}`, `false` or 0 is the same as no value. For pointers in Go, such as `affinity` or `optional`, it isn't. */
const WITHOUT_ZERO_VALUE = new Set([
  ...STRING_MAPS, 'limits', 'metadata', 'requests', 'resources', 'hostIPC', 'hostNetwork', 'hostPID', 'paused', 'publishNotReadyAddresses', 'readOnly',
  'stdin', 'stdinOnce', 'tty', 'failureThreshold', 'hostPort', 'initialDelaySeconds', 'minReadySeconds', 'nodePort', 'periodSeconds',
  'successThreshold', 'timeoutSeconds', 'globalDefault',
]);
const RBAC = 'rbac.authorization.k8s.io';

/** Adds the defaults of each type. */
const DEFAULTS = new Map(Object.entries<(object: any) => void>({
  'Cluster.postgresql.cnpg.io': ({ spec }) => {
    fill(spec, { instances: 1, postgresUID: 26, postgresGID: 26, stopDelay: 1800, affinity: {} });
    fill(spec.affinity, { podAntiAffinityType: 'preferred' });
    [spec.plugins].flat().forEach((plugin) => fill(plugin, { enabled: true, isWALArchiver: false }));
  },
  'ClusterRoleBinding': fillBinding,
  'CronJob': ({ spec }) => fill(spec, { concurrencyPolicy: 'Allow', suspend: false, successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 1 }),
  'CSIDriver': ({ spec }) => fill(spec, { attachRequired: true, volumeLifecycleModes: ['Persistent'] }),
  'DaemonSet': ({ spec }) => fillStrategy(spec, 'updateStrategy', { maxSurge: 0, maxUnavailable: 1 }),
  'Deployment': ({ spec }) => {
    fill(spec, { replicas: 1, progressDeadlineSeconds: 600 });
    fillStrategy(spec, 'strategy', { maxSurge: '25%', maxUnavailable: '25%' });
  },
  'Job': ({ spec }) => {
    fill(spec, { completions: spec.parallelism === undefined ? 1 : undefined, parallelism: 1, completionMode: 'NonIndexed', suspend: false });
    [spec.podFailurePolicy?.rules].flat().flatMap((rule) => rule?.onPodConditions).forEach((condition) => fill(condition, { status: 'True' }));
  },
  'NetworkPolicy': ({ spec }) => {
    fill(spec, { podSelector: {}, policyTypes: spec.egress ? ['Ingress', 'Egress'] : ['Ingress'] });
    [...spec.ingress ?? [], ...spec.egress ?? []].flatMap(({ ports }) => ports).forEach((port) => fill(port, { protocol: 'TCP' }));
  },
  'PersistentVolume': ({ spec }) => fill(spec, { volumeMode: 'Filesystem', persistentVolumeReclaimPolicy: 'Retain' }),
  'PersistentVolumeClaim': ({ spec }) => fill(spec, { volumeMode: 'Filesystem' }),
  'PriorityClass': (object) => fill(object, { preemptionPolicy: 'PreemptLowerPriority' }),
  'RoleBinding': fillBinding,
  'Secret': (secret) => {
    const encoded = Object.entries(secret.stringData ?? {}).map(([key, value]) => [key, Buffer.from(String(value)).toString('base64')]);
    const data = Object.entries(secret.data ?? {}).map(([key, value]) => [key, String(value).replace(/[\r\n]/g, '')]);
    Object.assign(secret, { type: secret.type ?? 'Opaque', data: Object.fromEntries([...data, ...encoded]), stringData: undefined });
  },
  'Service': ({ spec }) => {
    fill(spec, { type: 'ClusterIP', sessionAffinity: 'None', clusterIP: spec.clusterIPs?.[0], ports: [] });
    spec.ports.forEach((port: any) => fill(port, { protocol: 'TCP', targetPort: port.port }));
  },
  'StatefulSet': ({ spec }) => fillStatefulSet(spec),
  'StorageClass': (object) => fill(object, { reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' }),
}));

/** Returns a copy of an object as the API server stores it: with defaults, and without empty values. It always has a `spec`, and no `status`. */
export function stored({ status: _, ...object }: KubeObject): KubeObject {
  const { name, generateName, namespace, labels, annotations } = object.metadata;
  const metadata = { name, generateName, namespace, labels, annotations: { ...annotations, [LAST_APPLIED]: undefined } };
  const result = { metadata: {}, spec: {}, ...compact({ ...object, metadata }, '') };
  DEFAULTS.get(typeOf(result))?.(result);
  if (podTemplateOf(result)) {
    fillPod(podSpecOf(result));
  }
  return result;
}

/** Returns a copy without the empty values that mean the same as no value. */
export function compact(value: any, field = ''): any {
  if (!isMap(value)) {
    return Array.isArray(value) ? value.filter((item) => item !== null).map((item) => compact(item, '')) : value;
  }
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, compact(item, key)])
    .filter(([key, item]) => item !== undefined && item !== null && (STRING_MAPS.has(field) || !isEmpty(key, item))));
}

function isEmpty(field: string, value: any): boolean {
  if (typeof value === 'string' || Array.isArray(value)) {
    return value.length === 0 && field !== 'storageClassName';
  }
  return WITHOUT_ZERO_VALUE.has(field) && (isMap(value) ? Object.keys(value).length === 0 : !value);
}

function fillBinding({ roleRef, subjects }: any): void {
  [roleRef, ...[subjects].flat().filter((subject) => subject?.kind !== 'ServiceAccount')].forEach((target) => fill(target, { apiGroup: RBAC }));
}

function fillStrategy(spec: any, field: string, rollingUpdate: object): void {
  fill(spec, { [field]: {}, revisionHistoryLimit: 10 });
  fill(spec[field], { type: 'RollingUpdate' });
  if (spec[field].type === 'RollingUpdate') {
    spec[field].rollingUpdate = { ...rollingUpdate, ...spec[field].rollingUpdate };
  }
}

function fillStatefulSet(spec: any): void {
  fill(spec, { replicas: 1, podManagementPolicy: 'OrderedReady', revisionHistoryLimit: 10, updateStrategy: {}, persistentVolumeClaimRetentionPolicy: {} });
  fill(spec.persistentVolumeClaimRetentionPolicy, { whenDeleted: 'Retain', whenScaled: 'Retain' });
  fill(spec.updateStrategy, spec.updateStrategy.type ? {} : { type: 'RollingUpdate', rollingUpdate: {} });
  fill(spec.updateStrategy.rollingUpdate, { partition: 0 });
  spec.volumeClaimTemplates = (spec.volumeClaimTemplates ?? []).map((claim: any) =>
    ({ metadata: claim.metadata ?? {}, spec: { volumeMode: 'Filesystem', ...claim.spec } }));
}
