import { AppConfig, EnvFrom, FileSource, Variable } from '../pod/config';
import type { HelperContainer, ImagePull, Lifecycle, Metadata, PodDns, Resources, Scheduling, Security, Volume } from '../pod';
import type { Account } from '../workload';

/** The container and pod settings that apps, workers and jobs have in common. */
export interface ProgramProps {
  /** The image, with a tag or a digest. */
  readonly image: string;

  /**
   * The name of the workload, and the prefix of the names of its other objects. Changing it creates a new workload.
   *
   * @default - the construct's id
   */
  readonly name?: string;

  /**
   * The `command` of the container, which replaces the image's `ENTRYPOINT`.
   *
   * @default - the image's entry point
   */
  readonly command?: string[];

  /**
   * The arguments of the image's entry point, or of `command`.
   *
   * @default - the image's `CMD`; none with `command`
   */
  readonly args?: string[];

  /**
   * Environment variables with plain values, not secrets. `$(NAME)` refers to any other variable of the container, and `$$(NAME)`
   * is that text itself. All other dollars are literal. With the default user, `HOME` is `/tmp`.
   *
   * @default - none
   */
  readonly env?: { [name: string]: string };

  /**
   * Environment variables from other sources: a key of a Secret (`secretKeyRef`), the downward API (`fieldRef`), or a template that combines them.
   *
   * @default - none
   */
  readonly variables?: { [name: string]: Variable };

  /**
   * Files to mount from a ConfigMap or a Secret, by path in the container: strings, local files or keys of Secrets. A change of a string or a local
   * file restarts the pods.
   *
   * @default - none
   */
  readonly files?: { [path: string]: FileSource };

  /**
   * Environment variables and files that several workloads share.
   *
   * @default - none
   */
  readonly config?: AppConfig[];

  /**
   * Variables, options and files that look like secrets but aren't, each with a reason: `{ MAX_TOKENS: 'a number' }`. For a whole file or
   * directory, use its path in the container. For an unnamed value in a command or a probe, use the key `command`, `args`, `startup`,
   * `readiness` or `liveness`.
   *
   * @default - none
   */
  readonly noSecrets?: { [name: string]: string };

  /**
   * CPU, memory and ephemeral-storage requests and limits of the main container.
   *
   * @default - 100m CPU with a limit of 1; 256 MiB memory
   */
  readonly resources?: Resources;

  /**
   * Volumes by mount path (`volumeMounts`), such as an `emptyDir` or a PersistentVolumeClaim. `/tmp` is an `emptyDir` of 64 MiB unless it is set
   * here.
   *
   * @default - only /tmp
   */
  readonly volumes?: { [path: string]: Volume };

  /**
   * The `securityContext`: `runAsUser`, `runAsGroup`, `fsGroup`, `supplementalGroups` and `readOnlyRootFilesystem`.
   *
   * @default - user and group 10001, and a read-only root file system
   */
  readonly security?: Security;

  /**
   * Scheduling of the pods: `nodeSelector`, `tolerations`, node affinity, pod anti-affinity, topology spread and `priorityClassName`.
   *
   * @default - any Linux node, spread evenly over zones and nodes
   */
  readonly scheduling?: Scheduling;

  /**
   * DNS settings of the pods: `dnsConfig` and `hostAliases`.
   *
   * @default - the DNS settings of the cluster
   */
  readonly dns?: PodDns;

  /**
   * The ServiceAccount of the pods, with its RBAC permissions and cloud workload identity.
   *
   * @default - a new ServiceAccount without permissions and without a mounted token
   */
  readonly account?: Account;

  /**
   * How the kubelet pulls images: `imagePullPolicy` and `imagePullSecrets`.
   *
   * @default - `IfNotPresent`, without pull secrets
   */
  readonly imagePull?: ImagePull;

  /**
   * Init containers (`initContainers`), which run to completion in order before the main container starts. They must be idempotent.
   *
   * @default - none
   */
  readonly init?: HelperContainer[];

  /**
   * Native sidecar containers. They start before the init containers unless they have `startAfter`, and stop after the main container.
   *
   * @default - none
   */
  readonly sidecars?: HelperContainer[];

  /**
   * Graceful shutdown and lifecycle hooks: `preStop`, `postStart` and `terminationGracePeriodSeconds`.
   *
   * @default - SIGTERM, and SIGKILL 25 seconds later. Pods behind a Service first continue to serve for 10 seconds
   */
  readonly lifecycle?: Lifecycle;

  /**
   * Additional labels, and annotations of the objects and the pods.
   *
   * @default - the recommended labels
   */
  readonly metadata?: Metadata;

  /**
   * Secrets and ConfigMaps whose keys all become environment variables. `env`, `variables` and later entries take precedence.
   *
   * @default - none
   */
  readonly envFrom?: EnvFrom[];

  /**
   * The working directory of the main container.
   *
   * @default - the image's `WORKDIR`
   */
  readonly workingDir?: string;

  /**
   * Whether the standard input stays open, for containers with a console.
   *
   * @default false
   */
  readonly stdin?: boolean;

  /**
   * Whether the main container gets a terminal.
   *
   * @default false
   */
  readonly tty?: boolean;

  /**
   * Whether the containers of a pod see each other's processes, so that a sidecar can send signals to the main container.
   *
   * @default false
   */
  readonly shareProcessNamespace?: boolean;

  /**
   * The types of pod conditions that a controller must set before a pod is ready.
   *
   * @default - none
   */
  readonly readinessGates?: string[];
}
