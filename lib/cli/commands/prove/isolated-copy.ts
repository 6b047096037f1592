import { KubeObject, containersOf, podTemplateOf, reportsName, withOrigin } from '../../../analysis/objects';
import { Instance, WANT, editFile, labelOf, productOf, referencesOf } from '../../databases';
import { InputError } from '../../terminal';

/** Changes of the copy. */
export interface CopyOptions {
  readonly namespace: string;
  readonly storageClass?: string;
  /** Replaces the image of the server. */
  readonly image?: string;
}

const WORKLOADS = ['Job', 'StatefulSet', 'Deployment'];
/** The kinds that are copied besides ConfigMaps, in the order of their creation. All have a namespace, and none is reachable from outside. */
const KINDS = ['ServiceAccount', 'Role', 'RoleBinding', 'NetworkPolicy', 'CiliumNetworkPolicy', 'Service', 'PodDisruptionBudget', ...WORKLOADS];
const LOCAL_VOLUMES = ['configMap', 'downwardAPI', 'emptyDir', 'image', 'projected', 'secret'];
/** The parts of pods, and of the controller's configuration, that use a backup store. */
const BACKUP = {
  volume: 'backup', sidecar: 'archiver', variables: ['BACKUP_AGENT', 'RESTORE'], config: ['backupStatus', 'usesBackups', 'restoreFrom'],
};
/** Other annotations of pods can give a cloud identity, a fixed address, or the name of the original in a service registry. */
const POD_ANNOTATIONS = /^cdk8s-patterns\/|\b(istio|linkerd)\.io\/|^karpenter\.sh\/|^container\.apparmor\.|^(cluster-autoscaler|kubectl)\.kubernetes\.io\//;

/** Returns a copy of an instance for another namespace: without backups, restores, imports, cloud identities, alerts and external addresses. */
export function isolatedCopy(all: KubeObject[], members: KubeObject, options: CopyOptions): Instance {
  const { name, namespace } = members.metadata;
  const product = productOf(members)!;
  const neighbours = all.filter(({ metadata }) => metadata.namespace === namespace);
  const components = [labelOf(members, 'component'), 'controller', 'credentials'];
  const own = neighbours.filter((object) => labelOf(object, 'instance') === name && components.includes(labelOf(object, 'component')));
  const objects = KINDS.flatMap((kind) => own.filter((object) => object.kind === kind)).map((object) => moved(object, options.namespace));
  objects.forEach((object) => isolate(object, options));

  const pods = objects.flatMap((object) => podTemplateOf(object)?.spec ?? []);
  const { image } = members.spec.template.spec.containers[0];
  pods.flatMap(containersOf).filter((container) => container.image === image).forEach((container) => container.image = options.image ?? image);
  const used = pods.flatMap(referencesOf).filter(({ type }) => type === 'ConfigMap').map((reference) => reference.name);
  const configMaps = neighbours.filter(({ kind, metadata }) => kind === 'ConfigMap' && [...used, reportsName(name)].includes(metadata.name))
    .map((object) => moved(object, options.namespace));
  for (const { data = {} } of configMaps) {
    editFile(data, WANT, (want) => [...BACKUP.config, 'imported'].forEach((key) => delete want[key]));
    product.isolate?.(data);
  }
  return { name, product, objects: [...configMaps, ...objects] };
}

/** Returns a deep copy in another namespace. Drops the annotations of other tools, such as cloud identities and external DNS names. */
export function moved(object: KubeObject, namespace: string): KubeObject {
  const { name, labels, annotations = {}, namespace: source } = object.metadata;
  const own = Object.fromEntries(Object.entries(annotations).filter(([key]) => key.startsWith('cdk8s-patterns/')));
  const copy = withOrigin({ ...object, metadata: { name, namespace, labels, annotations: own }, status: undefined });
  return JSON.parse(JSON.stringify(copy).split(`.${source}.svc`).join(`.${namespace}.svc`));
}

function isolate(object: KubeObject, { namespace, storageClass }: CopyOptions): void {
  const { kind, spec, subjects = [] } = object;
  subjects.filter((subject: any) => subject.namespace).forEach((subject: any) => subject.namespace = namespace);
  if (kind === 'Service') {
    const { selector, publishNotReadyAddresses, ipFamilyPolicy, trafficDistribution } = spec;
    const ports = spec.ports?.map((port: object) => ({ ...port, nodePort: undefined }));
    const clusterIP = spec.clusterIP === 'None' ? 'None' : undefined;
    Object.assign(object, { spec: { selector, publishNotReadyAddresses, ipFamilyPolicy, trafficDistribution, ports, clusterIP } });
  }
  // without the fields that could bind or clone an existing volume
  for (const template of spec?.volumeClaimTemplates ?? []) {
    const { accessModes, resources, volumeMode, storageClassName } = template.spec;
    template.spec = { accessModes, resources, volumeMode, storageClassName: storageClass ?? storageClassName };
    // provisioners for NFS can take the folder from an annotation
    delete template.metadata.annotations;
  }
  if (WORKLOADS.includes(kind)) {
    refuseSharedResources(object);
    isolatePod(spec.template);
  }
}

function refuseSharedResources(workload: KubeObject): void {
  const pod = workload.spec.template.spec;
  const shared = [
    ...['hostIPC', 'hostNetwork', 'hostPID'].filter((field) => pod[field]),
    ...containersOf(pod).flatMap(({ ports = [] }) => ports).filter(({ hostPort }) => hostPort).map(({ hostPort }) => `hostPort ${hostPort}`),
    ...(pod.volumes ?? []).filter((volume: any) => !LOCAL_VOLUMES.some((type) => type in volume)).map(({ name }: any) => `the volume '${name}'`),
  ];
  if (shared.length > 0) {
    throw new InputError(`${workload.kind} ${workload.metadata.name} uses ${shared.join(' and ')}, which a copy could share with the original: synthesise the manifests without it`);
  }
}

function isolatePod({ metadata, spec }: any): void {
  const without = (items: any[] | undefined, ...names: string[]) => items?.filter(({ name }) => !names.includes(name));
  // with a priority, the copy could preempt pods of other namespaces
  delete spec.priorityClassName;
  delete metadata.labels['azure.workload.identity/use'];
  metadata.annotations &&= Object.fromEntries(Object.entries(metadata.annotations).filter(([key]) => POD_ANNOTATIONS.test(key)));
  spec.volumes = without(spec.volumes, BACKUP.volume);
  spec.initContainers = without(spec.initContainers, BACKUP.sidecar);
  spec.containers = without(spec.containers, BACKUP.sidecar);
  for (const container of containersOf(spec)) {
    container.volumeMounts = without(container.volumeMounts, BACKUP.volume);
    container.env = without(container.env, ...BACKUP.variables);
  }
}
