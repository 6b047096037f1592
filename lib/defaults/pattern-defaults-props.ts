import type { Ordering } from '../app/migration';
import type { ClusterBackup } from '../backup';
import type { ApiServer } from '../pod/network';
import type { ImagePull, Resources, Scheduling, Security } from '../pod';
import type { StorageClass } from '../pod/storage';
import type { Metrics } from '../workload';
import type { ClusterProfile } from './cluster-profile';
import type { Stage } from './stage';

/** Default CPU, memory and ephemeral-storage requests and limits, by kind of container. */
export interface ResourceDefaults {
  /**
   * The main containers of apps, workers, jobs and migrations.
   *
   * @default - 100m CPU with a limit of 1; 256 MiB memory
   */
  readonly programs?: Resources;

  /**
   * nginx in a StaticSite.
   *
   * @default - 20m CPU with a limit of 500m; 64 MiB memory
   */
  readonly sites?: Resources;

  /**
   * Init containers and sidecars.
   *
   * @default - 20m CPU with a limit of 500m; 64 MiB memory
   */
  readonly helpers?: Resources;

  /**
   * Members of databases and brokers.
   *
   * @default - 500m CPU with a limit of 2; 1 GiB memory
   */
  readonly members?: Resources;

  /**
   * The containers that the library adds: controllers, Jobs that generate Secrets, and the gates of migrations. At least 32 MiB of memory.
   * Those of MySQL keep at least 256 MiB.
   *
   * @default - 20m or 50m CPU with a limit of 500m; 64 or 96 MiB memory
   */
  readonly tools?: Resources;
}

/** Defaults for all constructs of the library in a scope. The props of a construct take precedence. */
export interface PatternDefaultsProps {
  /**
   * Backups to an object store for all databases, brokers, key-value stores except caches, each `StatefulApp` and each `FolderBackup`, and with a
   * `passphrase` for the Secrets of `AppSecret.existing()`. A construct's own `backup` with the same `store` overrides single fields, and one with
   * another store all of them. It can't have a `path`, or fields that only some engines support.
   *
   * @default - no backups
   */
  readonly backup?: ClusterBackup;

  /**
   * Prometheus scraping and alerts for all databases, brokers and key-value stores, and for the backups of volumes. Apps aren't scraped.
   *
   * @default - no metrics
   */
  readonly metrics?: Metrics;

  /**
   * The environment: development, staging or production. It sets the default number of replicas and members, and whether a single pod has a
   * PodDisruptionBudget.
   *
   * @default - no stage: two replicas, three members, and PodDisruptionBudgets
   */
  readonly stage?: Stage;

  /**
   * Registry mirrors, by the registry that they replace: `{ 'docker.io': 'registry.example.com/docker-hub' }`. Path, tag and digest are kept. Applies
   * to all images: those in props, and those that the library adds.
   *
   * @default - images are pulled from their own registries
   */
  readonly registryMirrors?: { [registry: string]: string };

  /**
   * Replaces the Python image in all pods, with `python3` 3.9 or newer, `sh`, `find`, `grep` and `test`. A change restarts these pods, and runs
   * each `Migration` with a gate again, unless it has its own `toolsImage`.
   *
   * @default - the official Python image
   */
  readonly toolsImage?: string;

  /**
   * How the kubelet pulls images: `imagePullPolicy` and `imagePullSecrets`.
   *
   * @default - `IfNotPresent`, without pull secrets
   */
  readonly imagePull?: ImagePull;

  /**
   * Additional labels of all objects and pods. They aren't part of selectors.
   *
   * @default - none
   */
  readonly labels?: { [label: string]: string };

  /**
   * The keys of labels that all pods must have, from props or from defaults. They add to the required labels of enclosing scopes.
   *
   * @default - none
   */
  readonly requiredLabels?: string[];

  /**
   * Scheduling of the pods: `nodeSelector`, zones, `tolerations`, pod anti-affinity, `topologySpreadConstraints` and `priorityClassName`.
   *
   * @default - any Linux node, spread evenly over zones and nodes
   */
  readonly scheduling?: Scheduling;

  /**
   * Default CPU, memory and ephemeral-storage requests and limits, by kind of container.
   *
   * @default - see `ResourceDefaults`
   */
  readonly resources?: ResourceDefaults;

  /**
   * Named presets of requests and limits. Any `resources` prop can refer to one: `resources: { size: 'large' }`.
   *
   * @default - none
   */
  readonly sizes?: { [size: string]: Resources };

  /**
   * The `securityContext` of pods, including the library's controllers and Jobs: `user`, `group` and `supplementalGroups`. Members of databases and
   * brokers get only `supplementalGroups`, because their data belongs to the user of their image.
   *
   * @default - user and group 10001; for the controller and the Job of a database, those of their image
   */
  readonly security?: Security;

  /**
   * The StorageClass of volumes. It is immutable in existing StatefulSets and PersistentVolumeClaims.
   *
   * @default StorageClass.clusterDefault()
   */
  readonly storageClass?: StorageClass;

  /**
   * The addresses of the API server, for the NetworkPolicies of pods that call it.
   *
   * @default - any address, on ports 443 and 6443; with Cilium, only its entity `kube-apiserver`
   */
  readonly apiServer?: ApiServer;

  /**
   * The mechanism that orders migrations and rollouts.
   *
   * @default Ordering.gate()
   */
  readonly ordering?: Ordering;

  /**
   * Whether the ConfigMaps with the library's programs are written to a file of their own for each chart, such as
   * `zz-shop-programs.k8s.yaml`. Apply it with the chart's file. A change restarts no pod.
   *
   * @default true
   */
  readonly separatePrograms?: boolean;

  /**
   * The kind of cluster: OpenShift, EKS, GKE, AKS, k3s, kind, or your own facts. It replaces the profile of an enclosing scope completely.
   *
   * @default ClusterProfile.of()
   */
  readonly cluster?: ClusterProfile;

  /**
   * Whether warnings are errors: the synthesis fails with all warnings of the scope that aren't acknowledged. Advisory
   * warnings, which are guesses, are only printed.
   *
   * @default true
   */
  readonly strict?: boolean;
}
