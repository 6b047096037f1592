import type { k8s } from 'cdk8s-plus-28';
import {
  AWAIT_SERVERS, Container, ObjectSet, PodSpec, claimsOf, containersOf, followsPodsOf, isGate, parseQuantity,
  podTemplateOf,
} from '../../../analysis/objects';
import { addedContainer, mainContainerOf } from '../../progress/diagnosis';
import { InputError } from '../../terminal';
import type { Source } from './source';

const SHARED_MODES = ['ReadWriteMany', 'ReadOnlyMany'];
/** The task isn't repeated, so no autoscaler of nodes may evict it. */
const NO_DISRUPTION = { 'karpenter.sh/do-not-disrupt': 'true' };
/** On GKE Autopilot, this one requests an extended run time, which takes a new node, and excludes Spot. */
const NO_SCALE_DOWN = { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false' };
const SPOT = 'cloud.google.com/gke-spot';
/** The annotations that have a pod scraped, which would fail. */
const SCRAPING = /^prometheus\.io\//;

/** The process of a task. */
export interface Process {
  /** Without any words, it is the command of the workload. */
  readonly command: string[];
  /** The words before the command, which start it. */
  readonly launcher?: string[];
  /** What its standard input is. */
  readonly input: 'terminal' | 'pipe' | 'none';
  readonly memory?: string;
}

/** The parts of a pod template that come from the app. */
export interface TaskPod {
  readonly annotations: { [name: string]: string };
  readonly spec: PodSpec;
}

/** Returns a pod that runs a command with the image, user, variables, files and ServiceAccount of an app. */
export function podOfTask({ version }: Source, process: Process): TaskPod {
  const { metadata, spec } = podTemplateOf(version)!;
  const all = containersOf(spec);
  const main = all.find(({ name }) => name === mainContainerOf(version)!.name)!;
  const omitted = all.filter(isOnlyForApp);
  const initContainers = all.filter((one) => one !== main && !omitted.includes(one)).map((one) => ({
    ...withoutService(one),
    // a second container would keep the pod running
    restartPolicy: spec.containers.includes(one) ? 'Always' : one.restartPolicy,
  }));
  const container = containerOfTask(main, process);
  const mounted = [container, ...initContainers]
    .flatMap(({ volumeMounts = [], volumeDevices = [] }: Container) => [...volumeMounts, ...volumeDevices])
    .map(({ name }) => name);
  const proxies = JSON.stringify(omitted.map(({ command }) => command));
  const annotations = Object.entries<string>(metadata?.annotations ?? {}).filter(([name]) => !SCRAPING.test(name));
  const selectsSpot = JSON.stringify([spec.nodeSelector, spec.affinity]).includes(SPOT);
  const mayBeEvicted = process.input === 'terminal' || selectsSpot;
  return {
    annotations: { ...Object.fromEntries(annotations), ...NO_DISRUPTION, ...!mayBeEvicted && NO_SCALE_DOWN },
    spec: {
      ...spec,
      initContainers,
      containers: [container],
      volumes: spec.volumes?.filter(({ name }) => mounted.includes(name)),
      hostAliases: spec.hostAliases?.filter(({ ip }: k8s.HostAlias) => !proxies.includes(`${ip}:`)),
      restartPolicy: 'Never',
      // process 1 would ignore Ctrl-C and SIGTERM, unless it handles them
      shareProcessNamespace: spec.hostPID ? undefined : true,
      // the app's pods would avoid the node of the task
      affinity: spec.affinity && { ...spec.affinity, podAntiAffinity: undefined },
      topologySpreadConstraints: undefined,
      readinessGates: undefined,
      activeDeadlineSeconds: undefined,
      hostname: undefined,
      subdomain: undefined,
    },
  };
}

/** Rejects a pod with a volume that it would take from the app, or would wait for. */
export function checkVolumes({ name, workload, version }: Source, pod: PodSpec, objects: ObjectSet): void {
  const { namespace } = workload.metadata;
  const unshared = (claim: string, reason: string): InputError => {
    const solution = workload.kind.endsWith('Job')
      ? 'name an app without this volume'
      : `run the command in the app's pod, with kubectl exec -it -n ${namespace} `
        + `${workload.kind.toLowerCase()}/${workload.metadata.name} -- COMMAND`;
    return new InputError(`${name} mounts the volume ${claim}, which ${reason}, `
      + `so a second pod can't share it: ${solution}`);
  };
  const [template] = workload.spec.volumeClaimTemplates ?? [];
  if (template !== undefined) {
    throw unshared(template.metadata.name, 'belongs to one of its pods');
  }
  const usable = [...SHARED_MODES, ...followsPodsOf(podTemplateOf(version)) ? ['ReadWriteOnce'] : []];
  for (const claim of claimsOf(pod)) {
    const found = objects.ofType('PersistentVolumeClaim').find(({ metadata }) => metadata.name === claim);
    const modes: string[] | undefined = found?.spec.accessModes;
    if (modes !== undefined && !modes.some((mode) => usable.includes(mode))) {
      throw unshared(claim, `is ${modes.join(' and ')}`);
    }
  }
}

/** The proxy cuts slow batches, and the tools of a migration would record the task as that migration. */
function isOnlyForApp(container: Container): boolean {
  return addedContainer(container)?.kind !== undefined || container.name === AWAIT_SERVERS;
}

/** Without the gates of migrations, a console also opens while a migration is failing. */
function withoutService(container: Container): Container {
  const env = container.env?.filter((variable) => !isGate(variable));
  // a startup probe may name a port
  const ports = container.startupProbe && container.ports?.map((port) => ({ ...port, hostPort: undefined }));
  return { ...container, env, ports, readinessProbe: undefined, livenessProbe: undefined };
}

function containerOfTask(main: Container, { command, launcher = [], input, memory }: Process): Container {
  // Kubernetes would replace $(NAME)
  const words = [...launcher, ...command].map((word) => word.split('$').join('$$'));
  const own = command.length === 0 ? main : {} as Container;
  return {
    ...withoutService({ ...main, startupProbe: undefined }),
    command: words.length > 0 ? [...words, ...own.command ?? []] : own.command,
    args: own.args,
    lifecycle: undefined,
    resources: memory === undefined ? main.resources : withMemory(main.resources, memory),
    stdin: input !== 'none',
    // a console survives the loss of its connection
    stdinOnce: input === 'pipe',
    tty: input === 'terminal',
  };
}

function withMemory({ requests, limits, ...others }: k8s.ResourceRequirements = {}, memory: string): object {
  return { ...others, requests: { ...requests, memory }, limits: { ...limits, memory } };
}

/** Less is a missing unit, or `m`, which is a thousandth of a byte. */
const MIN_MEMORY = 8 * 1024 ** 2;

/** Checks the option `--memory`. */
export function checkMemory(memory: string | undefined): void {
  if (memory !== undefined && !((parseQuantity(memory) ?? 0) >= MIN_MEMORY)) {
    throw new InputError(`--memory must be a quantity of at least 8Mi, got '${memory}': use one such as 512Mi or 2Gi`);
  }
}
