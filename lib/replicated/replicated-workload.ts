import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import type { ClusterBackup, RecoveryTarget, RestoreSource } from '../backup';
import type { Credentials } from '../config';
import { Check, checkScope, quote } from '../core';
import type { Durability, Engine } from '../engines';
import type { ConnectOptions, Connection, IConnectable, NetworkPolicy } from '../network';
import type { Architecture, HostSpread, ImagePull, ImagePullPolicy, Metadata, Resources, Scheduling, Security } from '../pod';
import { MemberStorage, Metrics, StatefulWorkload, connectionTo, quorum } from '../workload';
import { emitBackups, emitSnapshotBackup } from './backup-job';
import { Cluster, resolveCluster } from './cluster';
import { kindOf } from './cluster-kind';
import { Controller } from './controller';
import { addressOf, emitEndpoint } from './endpoint';
import { Members } from './members';
import { brokenByPatch, brokenRules } from './rules';
import { generateSecrets } from './secrets';

/** The props that databases and brokers have in common. */
export interface ReplicatedWorkloadProps {
  /** The engine and its version: from `DatabaseEngine` or `BrokerEngine`, or your own subclass of `Engine`. */
  readonly engine: Engine;

  /** The PersistentVolumeClaim of each member (`volumeClaimTemplates`). */
  readonly storage: MemberStorage;

  /**
   * The name of the StatefulSet, and the prefix of all other names: at most 40 characters. The claims are named after it, so a new name creates a
   * new, empty cluster.
   *
   * @default - the construct's id
   */
  readonly name?: string;

  /**
   * The number of members (`replicas`): 1, 3, 5 or 7. High availability and failover need a quorum, so at least 3. An even number would tolerate
   * no more failures than one member less.
   *
   * @default 3
   */
  readonly members?: number;

  /**
   * Whether acknowledged writes survive a failover: synchronous or asynchronous replication.
   *
   * @default - the strongest that the engine supports with this number of members: Durability.ZERO_LOSS with 3 or more
   */
  readonly durability?: Durability;

  /**
   * Scheduled backups to an object store such as S3, with log archiving for point-in-time recovery (PITR), and a weekly restore test.
   *
   * @default - no backups
   */
  readonly backup?: ClusterBackup;

  /**
   * The backups to restore or clone from. It applies only when a new cluster is bootstrapped, and never replaces existing data.
   *
   * @default - the cluster starts empty
   */
  readonly restoreFrom?: RestoreSource;

  /**
   * Whether automatic deletions of data require manual confirmation, as when a replica that can't follow the primary any more is reinitialised. The
   * controller then waits, and names the command that confirms it. The page "Data deletion" of the docs lists all deletions.
   *
   * @default false
   */
  readonly confirmDataDeletion?: boolean;

  /**
   * The source of the passwords of the system users, such as the superuser. The engine's page in the docs lists the keys that an existing Secret
   * needs. If you switch a running cluster to another Secret, that Secret must hold the current passwords.
   *
   * @default Credentials.generated()
   */
  readonly systemCredentials?: Credentials;

  /**
   * Lets Prometheus scrape the members (PodMonitor), with alerting rules (PrometheusRule). The engine sets the port, the path and its own alerts.
   *
   * @default - metrics aren't scraped
   */
  readonly metrics?: Metrics;

  /**
   * CPU and memory requests and limits of each member. The engine derives its memory settings from them.
   *
   * @default - 500m CPU, at most 2; 1 GiB memory
   */
  readonly resources?: Resources;

  /**
   * Requests and limits of the controller, if the engine has one: at least 32 MiB of memory.
   *
   * @default - 20m CPU, at most 500m; 96 MiB memory
   */
  readonly controllerResources?: Resources;

  /**
   * Requests and limits of the Job that generates the Secrets, which runs for seconds: at least 32 MiB of memory.
   *
   * @default - 50m CPU, at most 500m; 64 MiB memory
   */
  readonly credentialsResources?: Resources;

  /**
   * Scheduling of the members, the controller and the Job: `nodeSelector`, `tolerations`, `priorityClassName`. `zones` and `hostSpread` (pod
   * anti-affinity) apply only to the members.
   *
   * @default - any Linux nodes, one for each member (HostSpread.REQUIRED), spread evenly over all zones
   */
  readonly scheduling?: Scheduling;

  /**
   * `imagePullPolicy` and `imagePullSecrets` of the members, the controller and the Job.
   *
   * @default - ImagePullPolicy.IF_NOT_PRESENT, without credentials
   */
  readonly imagePull?: ImagePull;

  /**
   * Labels of the cluster's objects and pods, and annotations of the members' pods.
   *
   * @default - only the recommended labels
   */
  readonly metadata?: Metadata;

  /**
   * The `securityContext` of the members: `supplementalGroups` and `writableRoot`. `user` and `group` own the data, so they are set with the engine's
   * image, and other values are refused here.
   *
   * @default - the user of the engine's image, with a read-only root file system
   */
  readonly security?: Security;

  /**
   * Whether each member needs a node of its own.
   *
   * @default - see `scheduling`
   * @deprecated use `scheduling.hostSpread`
   */
  readonly hostSpread?: HostSpread;

  /**
   * The zones that members may run in.
   *
   * @default - see `scheduling`
   * @deprecated use `scheduling.zones`
   */
  readonly zones?: string[];

  /**
   * The CPU architecture that the image is built for.
   *
   * @default - see `scheduling`
   * @deprecated use `scheduling.architecture`
   */
  readonly architecture?: Architecture;

  /**
   * When the kubelet pulls the image.
   *
   * @default - see `imagePull`
   * @deprecated use `imagePull.policy`
   */
  readonly imagePullPolicy?: ImagePullPolicy;

  /**
   * The application that the cluster is part of.
   *
   * @default - see `metadata`
   * @deprecated use `metadata.partOf`
   */
  readonly partOf?: string;
}

/** The base of `ReplicatedDatabase` and `MessageBroker`: creates the StatefulSet, Services, Secrets and controller from the spec of an engine. */
export abstract class ReplicatedWorkload extends Construct implements IConnectable {
  /** The name of the StatefulSet. */
  public readonly name: string;
  /** The StatefulSet. It is the default child, which `ApiObject.of(database)` returns. */
  public readonly statefulSet: ApiObject;
  /** The headless Service `<name>-headless`, which gives each member a DNS name. */
  public readonly headlessService: ApiObject;
  /** The ServiceAccount of the members. */
  public readonly serviceAccount: ApiObject;
  /** The PodDisruptionBudget: one eviction at a time. A single member in `Stage.DEVELOPMENT` has none. */
  public readonly disruptionBudget: ApiObject;
  /** The NetworkPolicy of the members, for ingress and egress. */
  public readonly networkPolicy: NetworkPolicy;
  /** The CronJobs of `backup`, by the suffix of their names: `backup`, `backup-diff`, `backup-incr`, `drill`. */
  public readonly cronJobs: { [suffix: string]: ApiObject };
  /** The number of members that form a majority. */
  public readonly quorum: number;
  /** The names of the members' pods. */
  public readonly memberNames: string[];
  /** The connection that `connectTo` uses, if the cluster has only one database or account. */
  public abstract readonly endpoint: Connection;

  /**
   * @internal
   */
  protected readonly _cluster: Cluster;

  private readonly workload: StatefulWorkload;
  private readonly services: Map<string, ApiObject>;

  /** `component`: `database` or `broker`, which the subclasses of the library pass. */
  public constructor(scope: Construct, id: string, given: ReplicatedWorkloadProps, component?: string) {
    super(checkScope(scope, id), id);
    const cluster = resolveCluster(this, id, given, kindOf(new Check(this), component));
    const { name, labels, spec } = cluster;
    const members = new Members(this, cluster);
    const { workload, workload: { statefulSet, networkPolicy } } = members;
    this.services = new Map(spec.endpoints.map((endpoint) => [endpoint.suffix, emitEndpoint(this, cluster, endpoint)]));
    cluster.metrics?._emitForMembers(this, { name, labels, ports: spec.ports, networkPolicy }, spec.metrics!);
    const secrets = generateSecrets(this, cluster);
    const controller = spec.controller && new Controller(this, 'Controller', cluster, members, secrets);
    this.cronJobs = { ...emitBackups(this, cluster, networkPolicy), ...emitSnapshotBackup(this, cluster) };

    cluster.plain.done();
    const broken = brokenRules(cluster, [...members.account.permissions, ...(controller?.permissions ?? [])]);
    this.node.addValidation({ validate: () => [...broken, ...brokenByPatch(statefulSet, spec)] });

    this._cluster = cluster;
    this.workload = workload;
    this.name = name;
    this.statefulSet = statefulSet;
    this.node.defaultChild = statefulSet;
    this.headlessService = workload.headlessService;
    this.serviceAccount = workload.serviceAccount!;
    this.disruptionBudget = workload.disruptionBudget!;
    this.networkPolicy = networkPolicy;
    this.quorum = quorum(cluster.members);
    this.memberNames = workload.memberNames;
  }

  /** Returns the DNS name of one member, regardless of its role. */
  public member(ordinal: number): string {
    return this.workload.member(ordinal);
  }

  /**
   * Returns the Service `<name>-<suffix>` of an endpoint of the engine.
   *
   * @throws when the engine has no endpoint with this suffix
   */
  public service(suffix: string): ApiObject {
    const service = this.services.get(suffix);
    new Check(this).that(service !== undefined,
      () => `${this._cluster.engine.product} has no Service ${quote(suffix)}: use one of ${[...this.services.keys()].join(', ')}`);
    return service!;
  }

  /**
   * Returns a connection without credentials to the first port of an additional endpoint of the engine:
   * `operator.connectTo(events.additionalEndpoint('management'))`. Its binding is called `<name>-<suffix>`.
   *
   * @throws when the engine has no endpoint with this suffix, or when it is the endpoint of clients
   */
  public additionalEndpoint(suffix: string): Connection {
    const { networkPolicy, _cluster: { engine, labels, spec: { endpoints: [, ...additional] } } } = this;
    const endpoint = additional.find((one) => one.suffix === suffix);
    const wayOut = additional.length === 0 ? 'use endpoint' : `use one of ${additional.map((one) => one.suffix).join(', ')}`;
    new Check(this).that(endpoint !== undefined, () => `${engine.product} has no additional endpoint ${quote(suffix)}: ${wayOut}`);
    const { service, ports: [port] } = addressOf(this._cluster, endpoint);
    return connectionTo(this, { name: service, service, labels, port, servicePort: port.port, appProtocol: port.appProtocol, networkPolicy });
  }

  /**
   * Returns a connection to an additional endpoint of the engine.
   *
   * @deprecated use `additionalEndpoint`
   */
  public furtherEndpoint(suffix: string): Connection {
    return this.additionalEndpoint(suffix);
  }

  /**
   * Returns the backups of this cluster as the source of a clone or a restore: `restoreFrom: orders.restoreSource()`.
   *
   * @throws when the cluster has no `backup`
   */
  public restoreSource(target?: RecoveryTarget): RestoreSource {
    new Check(this).that(this._cluster.snapshots.backup === undefined, 'its backups are volume snapshots, which can\'t be cloned: use an object store');
    new Check(this).that(this._cluster.backup !== undefined, 'it has no backups to restore from: set its prop backup');
    const { store, path, passphrase } = this._cluster.backup!.props;
    return { store, path, passphrase, target };
  }

  /**
   * Connects the members to a service that they use, such as an identity provider or a backup store.
   *
   * @throws when the target is invalid, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
  }
}
