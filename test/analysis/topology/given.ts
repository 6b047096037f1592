import { folderWith, invoke } from '../../cli/invoke';

export const [HOST, ZONE] = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'];

export const anObject = (kind: string, name: string, spec: object = {}, apiVersion = 'v1'): any => ({ apiVersion, kind, metadata: { name }, spec });

/** `pod` and `container` have further fields of these parts. */
export function aWorkload(name: string, { kind = 'Deployment', pod, container, ...spec }: any = {}): any {
  const containers = [{ name: 'main', image: 'app:1', ports: [{ name: 'http', containerPort: 8080 }], ...container }];
  return anObject(kind, name, { ...spec, template: { metadata: { labels: { app: name } }, spec: { containers, ...pod } } }, 'apps/v1');
}

export const aService = (name: string, spec: object = {}): any =>
  anObject('Service', name, { selector: { app: name }, ports: [{ name: 'web', port: 80, targetPort: 'http' }], ...spec });

export const aClaim = (name: string, storage = '10Gi', spec: object = {}): any =>
  anObject('PersistentVolumeClaim', name, { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, ...spec });

export const aStore = (image: string, replicas: number, pod?: object): any =>
  aWorkload('a', { kind: 'StatefulSet', replicas, pod, container: { image }, volumeClaimTemplates: [aClaim('data')] });

export const mounting = (claimName: string): object => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] });

export const apart = (topologyKey: string, app = 'a'): object =>
  ({ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: { matchLabels: { app } } }] } } });

export const spread = (maxSkew: number, whenUnsatisfiable = 'DoNotSchedule'): object =>
  ({ topologySpreadConstraints: [{ maxSkew, whenUnsatisfiable, topologyKey: ZONE, labelSelector: { matchLabels: { app: 'a' } } }] });

export const run = (command: string, objects: object[], ...options: string[]): ReturnType<typeof invoke> =>
  invoke(command, folderWith({ 'app.json': objects }), ...options);
