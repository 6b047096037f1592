import type { Duration } from 'cdk8s';
import type { BackupSpec } from '../backup';
import type { AppSecret, FileSource, Variable } from '../pod/config';
import type { Exemption } from '../core';
import type { IConnectable } from '../pod/network';
import type { HelperContainer, Probe, Volume } from '../pod';
import type { Alert, Panel, Right, ToolsImage } from '../workload';
import type { KeyValueSupport, UserSupport } from './client-account';
import type { ControllerSpec } from './controller-spec';
import type { EndpointSpec, MemberPort } from './endpoint-spec';

/** Configuration files and programs that the engine generates, mounted from ConfigMaps as one folder. */
export interface MemberFolder {
  /** The name of the pods' volume. The names of the ConfigMaps begin with `<cluster>-<name>`. */
  readonly name: string;

  /** The mount path. */
  readonly path: string;

  /** The content of each file, by file name. A running member keeps the content that it started with, except for `reloadable` files. */
  readonly files: { [file: string]: string };

  /**
   * The files that the server reloads at run time. A change reaches running members within about a minute, and restarts none of them. Put the
   * settings in these files that need a restart into `restartFor`.
   *
   * @default - none: a change of any file restarts the members
   */
  readonly reloadable?: string[];
}

/** A volume of a member other than its data: an `emptyDir`, or a shared claim. */
export interface MemberVolume {
  /** The name of the pods' volume. */
  readonly name: string;

  /** The mount path. */
  readonly path: string;

  /** The volume. An init container or a sidecar with the same `Volume` sees the same files. */
  readonly volume: Volume;
}

/** The metrics endpoint of each member, which Prometheus scrapes if the cluster has `metrics`. */
export interface MemberMetrics {
  /** The name of the port. */
  readonly port: string;

  /**
   * The path.
   *
   * @default '/metrics'
   */
  readonly path?: string;

  /**
   * Alerting rules, in addition to those of the user. `{selector}` in `expr` is replaced by a label selector for the metrics of this cluster.
   * More matchers can follow: `{selector,state="idle"}`.
   *
   * @default - none
   */
  readonly alerts?: Alert[];

  /**
   * The panels of the optional Grafana dashboard. Queries can use `{selector}`, as alerts do.
   *
   * @default - there is no dashboard
   */
  readonly panels?: Panel[];

  /**
   * Python programs for metrics that the members don't export, by file name. They join those of the controller, whose sidecar runs `exporter.py`
   * with the path of the controller's configuration and a port. Each metric that it serves there names its member in the label `pod`.
   *
   * @default - only the members are scraped
   */
  readonly exporter?: { [file: string]: string };
}

/** The result of `Engine.bind()`: the containers, files, ports and Services of a cluster. */
export interface EngineSpec {
  /** The members' image, with a tag or a digest. */
  readonly image: string;

  /** The numeric user and group ID of the members, which owns their data (`runAsUser`, `fsGroup`). */
  readonly user: number;

  /**
   * The name that the user must have in `/etc/passwd`. If the platform assigns user IDs, an init container writes this file for members, the
   * controller and backup Jobs. It runs `sh` and `id` of their image.
   *
   * @default - the programs work with an ID that has no name
   */
  readonly userName?: string;

  /**
   * Whether the members opt out of a service mesh, because they don't work behind its proxy, which accepts every connection.
   *
   * @default false
   */
  readonly outsideMesh?: boolean;

  /** The program and its arguments. The entry point of the image isn't used. */
  readonly command: string[];

  /**
   * More arguments.
   *
   * @default - none
   */
  readonly args?: string[];

  /**
   * Environment variables. They must not contain secrets. `$(NAME)` is replaced by the value of another variable.
   *
   * @default - none
   */
  readonly env?: { [name: string]: string };

  /**
   * Environment variables from a key of a Secret or a field of the pod (`valueFrom`).
   *
   * @default - none
   */
  readonly variables?: { [name: string]: Variable };

  /**
   * Settings and variables that look like secrets, each with the reason why it isn't one.
   *
   * @default - none
   */
  readonly noSecrets?: { [name: string]: string };

  /**
   * Configuration files and programs that the engine generates.
   *
   * @default - none
   */
  readonly folder?: MemberFolder;

  /**
   * Additional files by mount path, such as Secrets or local files. A change of their content in the manifest restarts the members.
   *
   * @default - none
   */
  readonly files?: { [path: string]: FileSource };

  /**
   * Any string. When it changes, the members are restarted by a rolling update.
   *
   * @default - none
   */
  readonly restartFor?: string;

  /**
   * Additional volumes. `/tmp` is an `emptyDir` of 64 MiB, unless it is listed here.
   *
   * @default - only /tmp
   */
  readonly volumes?: MemberVolume[];

  /** The mount path of the member's PersistentVolumeClaim. It belongs to root, so keep the data in a subfolder. */
  readonly dataPath: string;

  /** The ports that members listen on. */
  readonly ports: MemberPort[];

  /** The Services. `connectTo` uses the first. */
  readonly endpoints: EndpointSpec[];

  /**
   * The names of the ports of an additional Service for each member, at `ClusterFacts.memberServiceHosts`. Its IP address outlives the pod, and
   * points to it before it is ready: for servers that block while they look up a name.
   *
   * @default - members have only the DNS names of the headless Service
   */
  readonly memberServicePorts?: string[];

  /**
   * Startup probe. It must allow for the longest recovery.
   *
   * @default - the check of `liveness`, for up to five minutes
   */
  readonly startup?: Probe;

  /**
   * Readiness probe: whether a member can serve in its current role. Without a controller, a rolling update waits for it after each member.
   *
   * @default - a member is ready when it has started
   */
  readonly readiness?: Probe;

  /**
   * Liveness probe. A member that fails it is restarted, so it must not depend on other members or on a quorum.
   *
   * @default - no probe
   */
  readonly liveness?: Probe;

  /**
   * The `preStop` hook, which can switch over and wait until the other members no longer need this one. It counts towards `terminationGrace`.
   *
   * @default - none
   */
  readonly preStop?: string[];

  /** The time after which a terminating member is killed (`terminationGracePeriodSeconds`). */
  readonly terminationGrace: Duration;

  /**
   * Init containers (`initContainers`), which finish before the server starts.
   *
   * @default - none
   */
  readonly init?: HelperContainer[];

  /**
   * Sidecar containers, which start before the server and stop after it. Their probes can use `ports`. With `sharesAll` and the image of
   * `EnginePrograms.python()`, a sidecar runs Python programs for a server whose image has no Python.
   *
   * @default - none
   */
  readonly sidecars?: HelperContainer[];

  /**
   * Services that members connect to, such as a remote cluster, by lower-case names. The NetworkPolicy allows egress to them. The controller has the
   * current keys of their Secrets as files in `/connections/<name>`, which is empty while a Secret is missing.
   *
   * @default - none
   */
  readonly connections?: { [name: string]: IConnectable };

  /**
   * RBAC permissions of the members. With any permission, they get a ServiceAccount token and egress to the API server.
   *
   * @default - none
   */
  readonly rights?: Right[];

  /**
   * The template of the connection URI: `postgresql://{username}:{password}@{host}:{port}/{database}`. With `{database}`, the engine has databases
   * and owners, and is for `ReplicatedDatabase`. Without it, the engine has accounts, and is for `MessageBroker`. Each user gets a Secret with these
   * values. An engine with `keyValueSupport` can use `{databaseNumber}`.
   *
   * @default - no authentication: every connected client has full access
   */
  readonly clientUri?: string;

  /**
   * Like `clientUri`, with the parameters that verify the server by `ServerTls.clientCaFile`. Bindings have it as `uri`.
   *
   * @default - bindings have `clientUri`
   */
  readonly verifyingClientUri?: string;

  /**
   * The `type` of the clients' binding and Secrets, if clients know the protocol by the name of another product.
   *
   * @default - the product
   */
  readonly clientType?: string;

  /**
   * Entries of the clients' binding in addition to `type`, `provider`, `host`, `port` and the credentials. They must not contain secrets.
   *
   * @default - none
   */
  readonly clientEntries?: { [entry: string]: string };

  /**
   * The Secret whose `ca.crt` clients verify the members by. KEDA needs it to connect to a broker.
   *
   * @default - clients connect without TLS, or trust the certificates of members by other means
   */
  readonly clientCa?: AppSecret;

  /**
   * The template of the JDBC URL, with the placeholders of `clientUri` except for user and password: `jdbc:postgresql://{host}:{port}/{database}`.
   *
   * @default - the binding has no entry `jdbc`
   */
  readonly clientJdbc?: string;

  /**
   * The settings of database users that the engine implements: additional users, connection limits, search paths.
   *
   * @default - none: each database has only its owner
   */
  readonly userSupport?: UserSupport;

  /**
   * The settings of a `KeyValueStore` that the engine implements. With it, the engine is for this construct alone.
   *
   * @default - the engine is for `ReplicatedDatabase` or `MessageBroker`
   */
  readonly keyValueSupport?: KeyValueSupport;

  /**
   * The Prometheus metrics of the members.
   *
   * @default - none: `metrics` are refused
   */
  readonly metrics?: MemberMetrics;

  /**
   * Backups and restores. It is needed only if the cluster has `backup` or `restoreFrom`.
   *
   * @default - none: `backup` and `restoreFrom` are refused
   */
  readonly backup?: BackupSpec;

  /**
   * The names of ConfigMaps that the engine creates at run time. No other construct may use them.
   *
   * @default - none
   */
  readonly reservedConfigMaps?: string[];

  /**
   * Linter exemptions that the engine needs, each with its reason.
   *
   * @default - none
   */
  readonly exemptions?: Exemption[];

  /**
   * The controller: a pod that reconciles the cluster with its props, and replaces members in the order of their roles.
   *
   * @default - none: the StatefulSet replaces members from the highest ordinal down, each when the previous one is ready
   */
  readonly controller?: ControllerSpec;

  /**
   * The image of the controller and of the Job that generates Secrets. Use the members' image if it has Python, which saves a pull.
   *
   * @default - the official image of Python
   */
  readonly tools?: ToolsImage;
}
