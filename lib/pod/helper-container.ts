import { Duration, Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Configuration, EnvFrom, FileSource, MountedFile, PlainText, Variable, renderEnvFrom } from './config';
import { Check, Labels, checkReason, quote } from '../core';
import { HelperOptions, checkCommand, checkWorkingDir } from './container';
import { checkProbes } from './health';
import { ImagePullPolicy } from './image-pull';
import { resolveLifecycle } from './lifecycle';
import { fileMounts } from './mounted-files';
import { Volumes } from './pod-volumes';
import { ContainerPort, Port, resolvePorts } from './port';
import { Probe } from './probe';
import { AS_BUILT_LIMITS, ContainerKind, Resources, resolveResources } from './resources';
import { checkSecurity } from './security';
import { Capability, Security, renderContainerSecurity } from './security-options';
import { Volume } from './volume';

/** An init container (`initContainers`) or a native sidecar. It has the same restricted `securityContext` as the main container. */
export interface HelperContainer {
  /** The name of the container. */
  readonly name: string;

  /**
   * The image, with a tag or a digest.
   *
   * @default - the image of the main container
   */
  readonly image?: string;

  /**
   * The executable and its arguments. Replaces the entry point of the image.
   *
   * @default - the image's entry point
   */
  readonly command?: string[];

  /**
   * The arguments of the image's entry point, or of `command`.
   *
   * @default - the `CMD` of the image, or none with `command`
   */
  readonly args?: string[];

  /**
   * Environment variables with literal values. Not for secrets.
   *
   * @default - none
   */
  readonly env?: { [name: string]: string };

  /**
   * Environment variables from Secrets, pod fields and connections (`valueFrom`).
   *
   * @default - none
   */
  readonly variables?: { [name: string]: Variable };

  /**
   * Files that are mounted only in this container, by path. A change of their content restarts the pods.
   *
   * @default - none
   */
  readonly files?: { [path: string]: FileSource };

  /**
   * Whether the container also gets the variables, files, volumes and connections of the main container. `/tmp` is shared in any case,
   * unless `volumes` has one.
   *
   * @default - true without `image`, false with it
   */
  readonly sharesAll?: boolean;

  /**
   * Volumes by mount path (`volumeMounts`). To share a directory with the main container, give both the same `Volume`.
   *
   * @default - none
   */
  readonly volumes?: { [path: string]: Volume };

  /**
   * The ports that a sidecar listens on. They are added to the Service.
   *
   * @default - none
   */
  readonly ports?: Port[];

  /**
   * CPU, memory and ephemeral-storage requests and limits.
   *
   * @default - 20m CPU, at most 500m; 64 MiB memory. An init container with the image of an app has the app's memory limit
   */
  readonly resources?: Resources;

  /**
   * Startup probe of a sidecar. The main container starts when it has succeeded.
   *
   * @default - no probe: the sidecar counts as started when its process runs
   */
  readonly startup?: Probe;

  /**
   * Readiness probe of a sidecar. While it fails, the whole pod gets no requests.
   *
   * @default - no probe: the sidecar is always ready
   */
  readonly readiness?: Probe;

  /**
   * Liveness probe of a sidecar. When it fails, the sidecar is restarted.
   *
   * @default - no probe
   */
  readonly liveness?: Probe;

  /**
   * The reason why the container must write to its own image, for linters and auditors. It sets `readOnlyRootFilesystem: false`.
   *
   * @default - the root file system is read-only
   */
  readonly writableRoot?: string;

  /**
   * The reason why the container runs as its image was built, also as root: see `asBuilt` of `Security`.
   *
   * @default - that of the main container if it has the same image, else the container is restricted
   */
  readonly asBuilt?: string;

  /**
   * Secrets and ConfigMaps whose keys all become environment variables.
   *
   * @default - none
   */
  readonly envFrom?: EnvFrom[];

  /**
   * The working directory.
   *
   * @default - that of the main container without `image`, else the image's `WORKDIR`
   */
  readonly workingDir?: string;

  /**
   * When the kubelet pulls the image of this container.
   *
   * @default - that of the pod
   */
  readonly imagePullPolicy?: ImagePullPolicy;

  /**
   * The numeric user ID that the container runs as (`runAsUser`).
   *
   * @default - that of the pod
   */
  readonly user?: number;

  /**
   * The numeric group ID that the container runs as (`runAsGroup`).
   *
   * @default - that of the pod
   */
  readonly group?: number;

  /**
   * Linux capabilities (`capabilities.add`).
   *
   * @default - those of the main container without `image`, else none
   */
  readonly capabilities?: Capability[];

  /**
   * The name of the init container that must complete before this sidecar starts, because it prepares files that the sidecar needs.
   *
   * @default - the sidecar starts before all init containers
   */
  readonly startAfter?: string;

  /**
   * A command for the `postStart` hook of a sidecar.
   *
   * @default - no hook
   */
  readonly postStart?: string[];

  /**
   * A command for the `preStop` hook of a sidecar. It runs as soon as the pod is terminating, while the main container still runs.
   *
   * @default - no hook
   */
  readonly preStopCommand?: string[];
}

/** The sidecars and init containers of a pod. */
interface Helpers {
  readonly sidecars?: HelperContainer[];
  readonly init?: HelperContainer[];
}

/** The settings that sidecars and init containers inherit from the main container. */
export interface MainContainer {
  readonly scope: Construct;
  readonly name: string;
  readonly labels: Labels;
  readonly image: string;
  readonly env: k8s.EnvVar[];
  readonly files: MountedFile[];
  /** Whether the names of ConfigMaps have no digest. */
  readonly hasFixedNames?: boolean;
  readonly mounts: Volumes['mounts'];
  readonly envFrom?: k8s.EnvFromSource[];
  /** Its ports that the probes of sidecars may use. */
  readonly sharedPorts?: ContainerPort[];
  /** The settings that belong to its image. */
  readonly ofImage?: Pick<HelperContainer, 'workingDir' | 'capabilities'>;
  /** Its `security`. Only apps and jobs have it, and only their containers can run as they were built. */
  readonly security?: Security;
}

/** A sidecar or init container that has been checked, with its variables and files. */
export interface ResolvedHelper {
  readonly options: HelperOptions;
  readonly configuration: Configuration;
}

/** Enough for a proxy or a log shipper. */
const HELPER: ContainerKind = { kind: 'helpers', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(64) };

/** Checks the sidecars and init containers, and applies the defaults. `prefix`: of their names in error messages. */
export function resolveHelpers(prefix: string, { sidecars, init }: Helpers, main: MainContainer, plain: PlainText): ResolvedHelper[] {
  const check = new Check(main.scope);
  const files = [...main.files];
  const resolve = (prop: string, helpers: HelperContainer[], role: 'init' | 'sidecar'): ResolvedHelper[] => {
    check.list(prop, helpers, () => undefined);
    return check.each([...helpers.entries()], ([i, helper]) => {
      const resolved = resolveHelper(`${prop}[${i}]`, helper, role, { ...main, files }, plain);
      files.push(...resolved.configuration.files);
      return resolved;
    });
  };
  const [first, second] = check.all(() => resolve(`${prefix}sidecars`, sidecars ?? [], 'sidecar'), () => resolve(`${prefix}init`, init ?? [], 'init'));
  const names = (init ?? []).map(({ name }) => name);
  sidecars?.forEach(({ startAfter }, i) => check.that(startAfter === undefined || names.includes(startAfter),
    () => `${prefix}sidecars[${i}].startAfter must be the name of an init container (${names.join(', ') || 'there are none'}), got ${quote(startAfter)}: use one of them, or leave it out`));
  return [...first, ...second];
}

/** Gives an init container the memory limit of the app whose image it runs. They never run together, so the pod needs no more. */
export function withMemoryOf(main: Pick<HelperOptions, 'image' | 'resources'>, helper: HelperOptions): HelperOptions {
  const { role, image, resources } = helper;
  const { memory } = main.resources;
  if (role !== 'init' || image !== main.image || resources.isMemoryChosen || memory.toKibibytes() <= resources.memory.toKibibytes()) {
    return helper;
  }
  return { ...helper, resources: { ...resources, memory, memoryRequest: resources.memoryRequest ?? resources.memory } };
}

function resolveHelper(prop: string, given: HelperContainer, role: 'init' | 'sidecar', main: MainContainer, plain: PlainText): ResolvedHelper {
  const check = new Check(main.scope);
  const helper = inheritAsBuilt(check.props(prop, given), main);
  const limits = helper.asBuilt === undefined ? undefined : AS_BUILT_LIMITS;
  const { name, image = main.image, command, args, sharesAll = helper.image === undefined, volumes = {}, ports = [], writableRoot } = helper;
  check.given(`${prop}.name`, name, 'name the container');
  const [resolved, resources, envFrom, process] = check.all(
    () => resolvePorts(check, `${prop}.ports`, ports),
    () => resolveResources(main.scope, helper.resources, HELPER, { prop: `${prop}.resources`, limits }),
    () => renderEnvFrom(main.scope, `${prop}.envFrom`, helper.envFrom),
    () => resolveProcess(prop, helper, main, plain),
    () => check.dnsLabel(`${prop}.name`, name),
    () => helper.image === undefined || check.image(`${prop}.image`, image),
    () => check.boolean(`${prop}.sharesAll`, sharesAll),
    () => checkCommand(check, plain, prop, command, args),
    () => checkReason(check, `${prop}.writableRoot`, writableRoot),
  );
  const { startup, readiness, liveness } = helper;
  if (role === 'init') {
    rejectSidecarProps(check, prop, helper);
  }
  // a probe finds a port of another container only by its number
  const sidecarPorts = main.sharedPorts?.map((port) => ({ ...port, isOfSidecar: true }));
  checkProbes(check, plain, `${prop}.`, { startup, readiness, liveness }, [...resolved, ...sidecarPorts ?? []], name);
  const configMap = { id: `Files-${name}`, name: `${main.name}-${name}-files`, labels: main.labels, hasFixedName: main.hasFixedNames, otherFiles: main.files };
  const configuration = new Configuration(main.scope, configMap, helper, plain, `${prop}.`);
  const { env, files } = configuration;
  const mounts = [...main.mounts(`${prop}.volumes`, volumes, { name, role }), ...fileMounts(files)];
  const twice = mounts.find(({ path }, i) => mounts.findIndex((other) => other.path === path) !== i);
  check.that(twice === undefined, `${prop} has a volume and a file at ${quote(twice?.path)}: give one of them another path`);
  const options: HelperOptions = {
    role, sharesAll, name, image, command, args, writableRoot, startup, readiness, liveness, mounts, resources, sidecarPorts,
    envFrom: [...sharesAll ? main.envFrom ?? [] : [], ...envFrom],
    ports: resolved.length > 0 ? resolved : undefined,
    env: sharesAll ? [...main.env.filter((own) => !env.some((other) => other.name === own.name)), ...env] : env,
    ...process,
  };
  return { options, configuration };
}

/** A container with the image of the main container runs like it. */
function inheritAsBuilt(helper: HelperContainer, { image, security = {} }: MainContainer): HelperContainer {
  const { asBuilt = security.asBuilt, user = security.user, group = security.group } = helper;
  return security.asBuilt !== undefined && (helper.image ?? image) === image ? { ...helper, asBuilt, user, group } : helper;
}

/** Checks how the process of the container is started and stopped. */
function resolveProcess(prop: string, helper: HelperContainer, main: MainContainer, plain: PlainText): Partial<HelperOptions> {
  const check = new Check(main.scope);
  const { imagePullPolicy, user, group, capabilities: added, startAfter, postStart, preStopCommand, asBuilt } = helper;
  const [{ preStop }] = check.all(
    () => resolveLifecycle(check, prop, { postStart, preStopCommand }, Duration.seconds(0)),
    () => (user ?? group ?? added ?? asBuilt) === undefined || checkSecurity(check, prop, { user, group, capabilities: added, asBuilt }, true),
    () => check.that(asBuilt === undefined || main.security !== undefined,
      () => `${prop}.asBuilt is only for apps and jobs, got ${quote(asBuilt)}: leave it out`),
    () => checkWorkingDir(check, `${prop}.workingDir`, helper.workingDir),
    () => check.oneOf(`${prop}.imagePullPolicy`, imagePullPolicy, Object.values(ImagePullPolicy)),
  );
  plain.command(`${prop}.postStart`, 'postStart', postStart ?? []);
  plain.command(`${prop}.preStopCommand`, 'preStopCommand', preStopCommand ?? []);
  const inherited = helper.image === undefined ? main.ofImage : undefined;
  const { workingDir = inherited?.workingDir, capabilities = inherited?.capabilities } = helper;
  const securityContext = { runAsUser: user, runAsGroup: group, ...renderContainerSecurity({ capabilities, asBuilt, user, group }) };
  return { workingDir, imagePullPolicy, startAfter, postStart, preStop, securityContext, asBuilt };
}

/** An init container has no probes, ports and hooks. */
function rejectSidecarProps(check: Check, prop: string, helper: HelperContainer): void {
  const field = (['ports', 'startup', 'readiness', 'liveness', 'startAfter', 'postStart', 'preStopCommand'] as const).find((name) => helper[name] !== undefined);
  check.that(field === undefined, `${prop} has ${field}, but an init container exits before the main container starts: leave it out, or make the container a sidecar`);
}
