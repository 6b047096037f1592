import { KubeObject, isMap, podTemplateOf, typeOf } from '../../analysis/objects';

/** The structure of the fields that the commands read: a map, a list of one shape, or the name of a JSON type. */
type Shape = string | Shape[] | { [field: string]: Shape };

const METADATA = { name: 'string', generateName: 'string', namespace: 'string', labels: {}, annotations: {} };
const SELECTOR = { matchLabels: {}, matchExpressions: [{ values: ['string'] }] };
const RESOURCES = { requests: {}, limits: {} };
const PROBE = { httpGet: {}, grpc: {} };
const CONTAINER = {
  name: 'string', image: 'string', ports: [{}], env: [{ name: 'string', valueFrom: {} }], envFrom: [{}], resources: RESOURCES,
  volumeMounts: [{ name: 'string', mountPath: 'string', subPath: 'string' }], livenessProbe: PROBE, readinessProbe: PROBE, startupProbe: PROBE,
};
const FILES = { configMap: { items: [{}] }, secret: { items: [{}] }, downwardAPI: { items: [{}] } };
const POD = {
  metadata: METADATA,
  spec: {
    containers: [CONTAINER], initContainers: [CONTAINER], volumes: [{ ...FILES, projected: { sources: [FILES] } }], imagePullSecrets: [{}],
    topologySpreadConstraints: [{}], tolerations: [{}],
  },
};
const CLAIM = { metadata: METADATA, spec: { accessModes: ['string'], resources: RESOURCES } };
const WORKLOAD = { spec: { replicas: 'number', selector: SELECTOR, template: {}, strategy: {}, updateStrategy: {}, volumeClaimTemplates: [CLAIM] } };
const PEERS = [{ podSelector: SELECTOR, namespaceSelector: SELECTOR, ipBlock: { cidr: 'string', except: ['string'] } }];
const ROUTE = { spec: { hostnames: ['string'], parentRefs: [{}], rules: [{ backendRefs: [{}] }] } };
const SHAPES = new Map(Object.entries<Shape>({
  ConfigMap: { data: {}, binaryData: {} },
  CronJob: { spec: { jobTemplate: WORKLOAD } },
  CustomResourceDefinition: { spec: { versions: [{}] } },
  DaemonSet: WORKLOAD,
  Deployment: WORKLOAD,
  Gateway: { spec: { listeners: [{}] } },
  GRPCRoute: ROUTE,
  HTTPRoute: ROUTE,
  Ingress: { spec: { rules: [{ host: 'string', http: { paths: [{ path: 'string' }] } }], tls: [{ hosts: ['string'] }] } },
  Job: WORKLOAD,
  NetworkPolicy: { spec: { podSelector: SELECTOR, policyTypes: ['string'], ingress: [{ from: PEERS, ports: [{}] }], egress: [{ to: PEERS, ports: [{}] }] } },
  PersistentVolumeClaim: CLAIM,
  PodDisruptionBudget: { spec: { selector: SELECTOR } },
  Secret: { data: {}, stringData: {} },
  Service: { spec: { selector: {}, ports: [{ port: 'number' }] } },
  StatefulSet: WORKLOAD,
}));

/** Returns the first field with a wrong type, such as a map instead of a list, and fills empty items of lists. */
export function shapeProblem(object: KubeObject): string | undefined {
  return problem(object.metadata, METADATA, 'metadata') ?? problem(object, SHAPES.get(typeOf(object)) ?? {}, '')
    ?? problem(podTemplateOf(object), POD, object.kind === 'Pod' ? '' : 'template');
}

const jsonType = (value: unknown) => Array.isArray(value) ? 'list' : isMap(value) ? 'map' : typeof value;

function problem(value: any, shape: Shape, path: string): string | undefined {
  if (value === undefined || value === null) {
    return undefined;
  }
  const expected = typeof shape === 'string' ? shape : jsonType(shape);
  if (jsonType(value) !== expected) {
    return `${path} must be a ${expected}, got a ${jsonType(value)}`;
  }
  if (Array.isArray(shape)) {
    // the API server reads an empty item as one without fields, which is a rule for all traffic in a NetworkPolicy
    value.forEach((item: unknown, i: number) => {
      value[i] = item ?? (shape[0] === 'string' ? '' : {});
    });
    return value.map((item: unknown, i: number) => problem(item, shape[0], `${path}[${i}]`)).find(Boolean);
  }
  return Object.entries(typeof shape === 'string' ? {} : shape).map(([field, inner]) => problem(value[field], inner, path ? `${path}.${field}` : field)).find(Boolean);
}
