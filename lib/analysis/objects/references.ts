import { Target, dependenciesOf, mapsIn } from './dependencies';
import { KubeObject, isMap, typeOf } from './kube-object';
import { generatedSecretNames } from './library-objects';
import { ObjectSet, idFor, idOf, namespaceOf } from './object-set';
import { containersOf, podSpecOf, podTemplateOf } from './pod-template';

/** The route kinds of the Gateway API. */
export const ROUTES = ['GRPCRoute', 'HTTPRoute', 'TCPRoute', 'TLSRoute', 'UDPRoute'];

/** A reference from one object to another. */
export interface Reference extends Target {
  readonly from: KubeObject;
  /** The identity of the target. */
  readonly id: string;
}

export { mapsIn };

const part = (kind: string, name: unknown) => name === undefined ? undefined : `${kind} ${name}`;

/** Returns the references of all objects, by the identity of their targets. */
export function referencesIn(objects: ObjectSet): Map<string, Reference[]> {
  const references = new Map<string, Reference[]>();
  for (const from of objects.all) {
    for (const target of [...targetsOf(from), ...dependenciesOf(from)].filter(({ name }) => name !== undefined)) {
      const id = idFor(target.type, target.namespace ?? namespaceOf(from), target.name);
      references.set(id, references.get(id) ?? []).get(id)!.push({ ...target, from, id });
    }
  }
  return references;
}

function targetsOf(object: KubeObject): Target[] {
  const [{ spec }, type] = [object, typeOf(object)];
  if (type === 'Ingress') {
    const backends = [spec.defaultBackend, ...mapsIn(spec.rules).flatMap(({ http }) => mapsIn(http?.paths)).map(({ backend }) => backend)];
    return [
      ...backends.flatMap((backend) => backend?.service ?? []).map(({ name, port }) => ({ type: 'Service', name, part: part('port', port?.name ?? port?.number) })),
      ...mapsIn(spec.tls).map(({ secretName }) => ({ type: 'Secret', name: secretName })),
    ];
  }
  if (ROUTES.includes(type)) {
    return [
      ...mapsIn(spec.parentRefs).map(({ kind = 'Gateway', name, namespace, sectionName }) =>
        ({ type: kind, name, namespace, part: part(kind === 'Service' ? 'port' : 'listener', sectionName) })),
      ...mapsIn(spec.rules).flatMap(({ backendRefs }) => mapsIn(backendRefs))
        .map(({ kind = 'Service', name, namespace, port }) => ({ type: kind, name, namespace, part: part('port', port) })),
    ];
  }
  return [
    ...type === 'StatefulSet' ? [{ type: 'Service', name: spec.serviceName }] : [],
    ...[spec.scaleTargetRef, object.roleRef].filter(isMap).map(({ kind = 'Deployment', name }) => ({ type: kind, name })),
    ...podTemplateOf(object) ? targetsOfPod(podSpecOf(object)) : [],
  ];
}

/** Returns the objects that the `spec` of a pod refers to. */
export function targetsOfPod(pod: any): Target[] {
  const inContainers = (field: string) => containersOf(pod).flatMap((container) => container[field] ?? []);
  const config = (configMap: any, secret: any, read: Target['read']): Target[] => {
    const { secretName, name = secretName, key, items = [{ key }], optional } = configMap ?? secret ?? {};
    return mapsIn(items).map((item) => ({ type: configMap ? 'ConfigMap' : 'Secret', name, part: part('key', item.key), optional, read }));
  };
  const files = (volume: any) => inContainers('volumeMounts').filter(({ name }) => name === volume.name).flatMap(({ subPath }) =>
    (volume.projected?.sources ?? [volume]).flatMap(({ configMap, secret }: any) => config(configMap, secret, subPath ? 'at-start' : 'continuously'))
      .map((target: Target) => subPath && !target.part ? { ...target, part: part('key', subPath), optional: target.optional || !!volume.projected } : target));
  return [
    ...inContainers('env').flatMap(({ valueFrom }) => config(valueFrom?.configMapKeyRef, valueFrom?.secretKeyRef, 'at-start')),
    ...inContainers('envFrom').flatMap(({ configMapRef, secretRef }) => config(configMapRef, secretRef, 'at-start')),
    ...mapsIn(pod.volumes).flatMap((volume) => [...files(volume), { type: 'PersistentVolumeClaim', name: volume.persistentVolumeClaim?.claimName }]),
    ...mapsIn(pod.imagePullSecrets).map(({ name }) => ({ type: 'Secret', name })),
    { type: 'ServiceAccount', name: pod.serviceAccountName },
    { type: 'PriorityClass', name: pod.priorityClassName },
    { type: 'RuntimeClass', name: pod.runtimeClassName },
  ];
}

/** An object that others can refer to, or the object from which a controller creates it. */
export interface Provider {
  readonly object: KubeObject;
  /** Undefined if the manifests don't show them. */
  readonly parts?: string[];
}

const keys = (...maps: unknown[]) => maps.flatMap((map) => Object.keys(map ?? {})).map((key) => `key ${key}`);

/** Returns the keys of a ConfigMap or Secret, in the form of `Reference.part`. */
export const keysOf = ({ data, binaryData, stringData }: KubeObject): string[] => keys(data, binaryData, stringData);

/** Returns the targets that exist, by their identity. */
export function providersIn(objects: ObjectSet): Map<string, Provider> {
  return new Map([
    ...objects.all.map((object): [string, Provider] => [idOf(object), { object, parts: partsOf(object) }]),
    ...objects.all.flatMap((object) =>
      secretsFrom(object).map(({ name, parts }): [string, Provider] => [idFor('Secret', namespaceOf(object), name), { object, parts }])),
  ]);
}

function partsOf(object: KubeObject): string[] | undefined {
  switch (typeOf(object)) {
    case 'ConfigMap':
    case 'Secret':
      return keysOf(object);
    case 'Service':
      return mapsIn(object.spec.ports).flatMap(({ port, name = port }) => [`port ${port}`, `port ${name}`]);
    case 'Gateway':
      return mapsIn(object.spec.listeners).map(({ name }) => `listener ${name}`);
    default:
      return undefined;
  }
}

function secretsFrom(object: KubeObject): { name: string; parts?: string[] }[] {
  const { spec, metadata } = object;
  switch (typeOf(object)) {
    case 'SealedSecret.bitnami.com':
      return [{ name: metadata.name, parts: keys(spec.encryptedData, spec.template?.data) }];
    case 'ExternalSecret.external-secrets.io': {
      const isComputed = spec.dataFrom || spec.target?.template?.data || spec.target?.template?.templateFrom;
      return [{ name: spec.target?.name ?? metadata.name, parts: isComputed ? undefined : mapsIn(spec.data).map(({ secretKey }) => `key ${secretKey}`) }];
    }
    case 'Certificate.cert-manager.io':
      return [{ name: spec.secretName }];
    case 'ConfigMap':
      return generatedSecretNames(object).map((name) => ({ name }));
    default:
      return [];
  }
}
