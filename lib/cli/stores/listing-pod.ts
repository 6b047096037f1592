import { INSTALL_RESTIC, KubeObject, podTemplateOf, selects } from '../../analysis/objects';
import { Location, POLICIES, STORE_VOLUME } from './location';

/** The program that lists a path, with what it needs to run. */
export interface Lister {
  /** The `spec` of a pod whose image can run it. */
  readonly pod: any;
  /** The container of that pod with the image and its user. */
  readonly host: any;
  readonly command: string[];
  readonly resources: object;
  readonly mounts: any[];
  readonly volumes: any[];
  /** The candidates for the ConfigMaps of the volumes. */
  readonly objects: KubeObject[];
}

/** A temporary pod and its objects. None has a namespace. */
export interface PodObjects {
  /** Has the name of the original, which a cloud identity trusts. It is needed only if that is missing. */
  readonly account?: KubeObject;
  readonly pod: KubeObject;
  /** The policies first: the pod starts as soon as it has the ConfigMaps. */
  readonly parts: KubeObject[];
}

/** The label of all objects of a run. Its value is the name of the pod. */
export const RUN = 'cdk8s-patterns/listing';
export const CONTAINER = 'list';
const POD_FIELDS = [
  'dnsConfig', 'dnsPolicy', 'hostAliases', 'hostUsers', 'imagePullSecrets', 'nodeSelector', 'os', 'runtimeClassName',
  'securityContext', 'tolerations',
];
/** The init container and the volume that give a name to an assigned user ID. */
const PASSWD = 'etc-passwd';

/** Returns a pod that can read the store and nothing else: it has no password, no data and no token of the API server. */
export function listingObjects(
  location: Location, lister: Lister, name: string, seconds: number, args = ['list', ...location.prop === 'backup' ? [] : [location.prop]],
): PodObjects {
  const { metadata: { labels: original = {}, annotations } = {}, spec } = podTemplateOf(location.user)!;
  const { serviceAccountName, volumes: own } = spec;
  const labels = { [RUN]: name };
  const named = (list: any[] | undefined, wanted: string) => (list ?? []).filter((item) => item.name === wanted);
  const others = (list: any[]) => list.filter((item) => ![STORE_VOLUME, PASSWD].includes(item.name));
  const volumes = structuredClone([...named(own, STORE_VOLUME), ...named(lister.pod.volumes, PASSWD), ...others(lister.volumes)]);
  const { image, imagePullPolicy, securityContext, env = [], volumeMounts } = lister.host;
  const { resources } = lister;
  const container = {
    name: CONTAINER, image, imagePullPolicy, securityContext, resources,
    command: [...lister.command, ...args],
    // such as a proxy
    env: env.filter(({ valueFrom }: any) => !valueFrom),
    volumeMounts: [...named(lister.mounts, STORE_VOLUME), ...named(volumeMounts, PASSWD), ...others(lister.mounts)],
  };
  const configMaps = copyConfigMaps(volumes, lister.objects, name);
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    // a store in the cluster admits the labels of backup Jobs, and no Service or StatefulSet selects them
    metadata: { name, labels: { ...withoutFolders(original), 'app.kubernetes.io/component': 'backup',
      ...labels }, annotations },
    spec: {
      ...Object.fromEntries(POD_FIELDS.map((field) => [field, lister.pod[field]])),
      affinity: lister.pod.affinity?.nodeAffinity && { nodeAffinity: lister.pod.affinity.nodeAffinity },
      serviceAccountName, automountServiceAccountToken: false, enableServiceLinks: false,
      restartPolicy: 'Never', activeDeadlineSeconds: seconds, terminationGracePeriodSeconds: 1,
      initContainers: [PASSWD, INSTALL_RESTIC].flatMap((one) => named(lister.pod.initContainers, one)).map((init) => ({ ...init, resources })),
      containers: [container],
      volumes,
    },
  };
  const account = location.neighbours.find((object) => object.kind === 'ServiceAccount' && object.metadata.name === serviceAccountName);
  return {
    account: account && { ...account, metadata: { name: serviceAccountName!, labels, annotations: account.metadata.annotations } },
    pod,
    parts: [...copyPolicies(location.neighbours, original, name), ...configMaps],
  };
}

/** The pods of a folder would follow it to its node. */
function withoutFolders(labels: object): object {
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !/^folder\.cdk8s-patterns\/|\/pod-index$/.test(key)));
}

/** Copies the ConfigMaps of volumes, and changes the volumes to the copies. One that isn't in `objects` has to exist. */
function copyConfigMaps(volumes: any[], objects: KubeObject[], run: string): KubeObject[] {
  const references = volumes.flatMap((volume) => volume.projected?.sources ?? volume).flatMap(({ configMap }) => configMap ?? []);
  const originals = [...new Set<string>(references.map(({ name }) => name))]
    .flatMap((name) => objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === name) ?? []);
  return originals.map(({ metadata, data, binaryData }, i) => {
    const name = `${run}-${i}`;
    references.filter((reference) => reference.name === metadata.name).forEach((reference) => reference.name = name);
    return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { [RUN]: run } }, data, binaryData };
  });
}

/** Gives the pod the egress of the pods with `labels`, and no ingress. */
function copyPolicies(objects: KubeObject[], labels: { [key: string]: string }, run: string): KubeObject[] {
  return objects.flatMap(({ apiVersion, kind, spec }) => {
    const field = POLICIES[`${kind}.${apiVersion.split('/')[0]}`];
    return field && spec?.egress && spec[field] && selects(spec[field], labels)
      ? [{ apiVersion, kind, spec: { ...spec, ingress: undefined, [field]: { matchLabels: { [RUN]: run } } } }] : [];
  }).map((policy, i) => ({ ...policy, metadata: { name: `${run}-${i}`, labels: { [RUN]: run } } }));
}
