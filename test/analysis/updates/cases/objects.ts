import type { KubeObject } from '../../../../lib/analysis/objects';

/** An update, and all its findings as `severity rule`. Names begin with `my-`, which the end-to-end test replaces. */
export type UpdateCase = [name: string, before: KubeObject[], after: KubeObject[], findings: string[]];
/** Values by their paths. `undefined` removes a field. */
export type Fields = { [path: string]: unknown };

export const POD = 'spec.template.spec';
export const MAIN = `${POD}.containers.0`;
export const CLAIM = 'spec.volumeClaimTemplates.0';
export const SIZE = 'spec.resources.requests.storage';
export const [IMMUTABLE, INVALID, RESTART] = ['error immutable-field', 'error invalid-update', 'note restart'];

/** Returns a function that creates an object with changed fields. */
export function kind(apiVersion: string, name: string, content: object = {}): (fields?: Fields) => KubeObject {
  return (fields = {}) => {
    const object = JSON.parse(JSON.stringify({ apiVersion, kind: name, metadata: { name: 'my-app' }, ...content }));
    for (const [path, value] of Object.entries(fields)) {
      const keys = path.split('.');
      keys.slice(0, -1).reduce((parent, key) => parent[key] ??= {}, object)[keys[keys.length - 1]] = value;
    }
    return JSON.parse(JSON.stringify(object));
  };
}

/** An update of one object, beside objects that don't change. */
export function edit(create: (fields: Fields) => KubeObject, from: Fields, to: Fields, ...others: KubeObject[]): [KubeObject[], KubeObject[]] {
  return [[create(from), ...others], [create({ ...from, ...to }), ...others]];
}

/** An update of one field. */
export const change = (create: (fields: Fields) => KubeObject, path: string, from: unknown, to: unknown, ...others: KubeObject[]) =>
  edit(create, from === undefined ? {} : { [path]: from }, { [path]: to }, ...others);

export const APP = { app: 'my-app' };
export const labelled = (labels: object): Fields => ({ 'spec.selector.matchLabels': labels, 'spec.template.metadata.labels': labels });
export const fromSecret = (key: string, more = {}): Fields => ({ [`${MAIN}.env`]: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'my-app', key, ...more } } }] });
export const mounting = (source: object, mount = {}): Fields =>
  ({ [`${POD}.volumes`]: [{ name: 'files', ...source }], [`${MAIN}.volumeMounts`]: [{ name: 'files', mountPath: '/files', ...mount }] });

const template = (pod = {}, container = {}) => ({
  metadata: { labels: APP },
  spec: { containers: [{ name: 'main', image: 'example.com/app:1.0', ports: [{ name: 'http', containerPort: 8080 }], ...container }], ...pod },
});
const workload = { selector: { matchLabels: APP }, template: template() };
const volume = { accessModes: ['ReadWriteOnce'], storageClassName: 'my-app', resources: { requests: { storage: '10Gi' } } };
const run = { spec: { template: template({ restartPolicy: 'Never' }) } };

export const deployment = kind('apps/v1', 'Deployment', { spec: { replicas: 3, ...workload } });
export const daemonSet = kind('apps/v1', 'DaemonSet', { spec: workload });
export const statefulSet = kind('apps/v1', 'StatefulSet', {
  spec: {
    ...workload, replicas: 3, serviceName: 'my-members', volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: volume }],
    template: template({}, { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
  },
});
export const job = kind('batch/v1', 'Job', run);
export const cronJob = kind('batch/v1', 'CronJob', { spec: { schedule: '0 3 1 1 *', jobTemplate: run } });
export const service = kind('v1', 'Service', { spec: { selector: APP, ports: [{ name: 'http', port: 80, targetPort: 'http' }] } });
export const claim = kind('v1', 'PersistentVolumeClaim', { spec: volume });
export const secret = kind('v1', 'Secret', { data: { password: 'YQ==', user: 'Yg==' } });
export const configMap = kind('v1', 'ConfigMap', { data: { level: 'info' } });
export const storageClass = kind('storage.k8s.io/v1', 'StorageClass', { provisioner: 'example.com/disk', volumeBindingMode: 'WaitForFirstConsumer' });
export const roleBinding = kind('rbac.authorization.k8s.io/v1', 'RoleBinding', { roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'my-app' } });
export const budget = kind('policy/v1', 'PodDisruptionBudget', { spec: { selector: { matchLabels: APP }, minAvailable: 2 } });
export const policy = kind('networking.k8s.io/v1', 'NetworkPolicy', { spec: { podSelector: { matchLabels: APP }, ingress: [{ ports: [{ port: 8080 }] }] } });
export const ingress = kind('networking.k8s.io/v1', 'Ingress', {
  spec: {
    ingressClassName: 'my-class',
    rules: [{ host: 'my-app.example.com', http: { paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'my-app', port: { name: 'http' } } } }] } }],
  },
});
export const gateway = kind('gateway.networking.k8s.io/v1', 'Gateway', { spec: { gatewayClassName: 'a', listeners: [{ name: 'web', port: 80, protocol: 'HTTP' }] } });
export const route = kind('gateway.networking.k8s.io/v1', 'HTTPRoute', { spec: { hostnames: ['my-app.example.com'], parentRefs: [{ name: 'my-app', sectionName: 'web' }] } });
export const cluster = kind('postgresql.cnpg.io/v1', 'Cluster', { spec: { instances: 3, imageName: 'example.com/postgresql:17.2', storage: { size: '10Gi' } } });
