import { ApiObject, Duration } from 'cdk8s';
import { Construct } from 'constructs';
import { RESERVED_FOR_SNAPSHOT_JOBS, ResolvedVolumeBackup, ResticVolumes, SnapshotJob, addRestoreGate, memberTargets } from '../backup';
import { Check, Labels, attempt, checkScope, quote } from '../core';
import { changeLate } from '../core/manifest';
import { recordReadiness } from './exposure';
import { ConnectOptions, Connection, IConnectable, NetworkPolicy } from '../pod/network';
import { HostSpread, PRE_STOP_SLEEP, ResolvedPort, resolvePorts } from '../pod';
import {
  AdoptedStatefulSet, ExpansionController, StatefulWorkload, connectionTo, disruptionsOf, emitPodService,
  emitVerticalScaling, memberHosts, toServicePort,
} from '../workload';
import { Program } from './program';
import { RollbackController } from './rollback-controller';
import { MAX_MEMBERS, checkStatefulApp } from './stateful-app-check';
import type { StatefulAppProps } from './stateful-app-props';

/** For the suffixes of `<name>-binding-<target>` and of the pods' revision label. */
const RESERVED_FOR_DERIVED_NAMES = 11;
const NO_SLEEP = Duration.seconds(0);

/**
 * A StatefulSet of hardened pods, each with a stable name, a DNS record and its own volumes. Its NetworkPolicy allows only declared connections.
 *
 *     new StatefulApp(chart, 'queue', {
 *       image: 'ghcr.io/acme/queue:2.3.0',
 *       members: 3,
 *       ports: [Port.http('http', 8080), Port.tcp('peers', 7000, { internal: true })],
 *       health: Health.http('/readyz', '/healthz'),
 *       volumes: { '/var/lib/queue': Volume.perPod(Size.gibibytes(10)) },
 *     });
 */
export class StatefulApp extends Construct implements IConnectable {
  /**
   * The DNS names that the members of an app will have, for its own `files` and `env`. `scope` is that of the app.
   * With such a list, a change of `members` restarts all members.
   */
  public static memberHosts(scope: Construct, name: string, members: number): string[] {
    const check = new Check(checkScope(scope, 'StatefulApp.memberHosts()'));
    check.all(() => check.dnsLabel('memberHosts: name', name), () => check.integer('memberHosts: members', members, 1, MAX_MEMBERS));
    return memberHosts(scope, name, members);
  }

  /** The name of the StatefulSet. */
  public readonly name: string;
  /** The StatefulSet. It is the default child, which `ApiObject.of(app)` returns. */
  public readonly statefulSet: ApiObject;
  /** The headless Service `<name>-headless`, or the adopted Service. It gives each member a DNS name, even while the member isn't ready. */
  public readonly headlessService: ApiObject;
  /** The Service of the ready members. Undefined if there is no port for clients. */
  public readonly service?: ApiObject;
  /** The ServiceAccount of the members. Undefined with `Account.existing()`. */
  public readonly serviceAccount?: ApiObject;
  /** The PodDisruptionBudget. Undefined for a single member in `Stage.DEVELOPMENT`. */
  public readonly disruptionBudget?: ApiObject;
  /** The NetworkPolicy of the members, for ingress and egress. */
  public readonly networkPolicy: NetworkPolicy;
  /** The pod names of the members: `<name>-0`, … */
  public readonly memberNames: string[];
  /** The CronJob `<name>-backup`. With an object store, it is that of the first member, and the others repeat it. Undefined without `backup`. */
  public readonly backupCronJob?: ApiObject;

  private readonly check: Check;
  private readonly workload: StatefulWorkload;
  private readonly labels: Labels;
  private readonly serviceName: string;
  /** The ports that aren't internal. */
  private readonly clientPorts: ResolvedPort[];

  public constructor(scope: Construct, id: string, given: StatefulAppProps) {
    super(checkScope(scope, id), id);
    const check = this.check = new Check(this);
    const props = check.constructProps(given, 'StatefulAppProps', new.target !== StatefulApp);
    const { adopt: adopted } = props;
    const mainPorts = attempt(() => resolvePorts(check, 'ports', props.ports ?? []));
    const preStopSleep = mainPorts.ifValid?.some(({ internal }) => !internal) ? PRE_STOP_SLEEP : NO_SLEEP;
    const reserved = props.backup === undefined ? RESERVED_FOR_DERIVED_NAMES : RESERVED_FOR_SNAPSHOT_JOBS;
    const program = new Program(this, id, props, { component: 'stateful', reserved, preStopSleep, hasStableNames: true, adopted });
    const { health, update, backup, backupMetrics, restoreFrom } = checkStatefulApp(this, props, program, mainPorts);
    const ports = [...mainPorts.get(), ...program.helperPorts];
    this.clientPorts = ports.filter(({ internal }) => !internal);
    this.name = program.name;
    this.labels = program.labels;
    this.workload = new StatefulWorkload(this, 'Workload', {
      ...program.workload(mainPorts.get(), health),
      // with a quorum, the loss of a node must cost only one member
      hostSpread: props.quorum ? HostSpread.REQUIRED : HostSpread.PREFERRED,
      members: props.members,
      claims: program.claims,
      retention: { whenDeleted: props.whenDeleted, whenScaled: props.whenScaled },
      memberPorts: ports,
      disruptions: disruptionsOf(this, props.members, props.maxUnavailable),
      podManagementPolicy: props.podManagementPolicy,
      update,
      adopted,
      restoreFrom,
    });
    program.addTo(this.workload);
    this.statefulSet = this.workload.statefulSet;
    this.node.defaultChild = this.statefulSet;
    this.headlessService = this.workload.headlessService;
    this.serviceAccount = this.workload.serviceAccount;
    this.disruptionBudget = this.workload.disruptionBudget;
    this.networkPolicy = this.workload.networkPolicy;
    this.memberNames = this.workload.memberNames;
    this.serviceName = adopted?.hasAddress ? adopted.headlessService : adopted?.service ?? this.name;
    this.service = this.emitService(adopted);
    recordReadiness(this.service, health.readiness, ports);
    emitVerticalScaling(this, this.statefulSet, this.labels, props);
    props.metrics?._emit(this, { name: this.name, labels: this.labels, ports, networkPolicy: this.networkPolicy });
    this.backupCronJob = backup && this.emitBackup({ ...props, metrics: backupMetrics }, program, backup);
    if (update.replaceStuckPods) {
      new RollbackController(this, 'Rollback', this.name, props);
    }
    this.emitExpansionController(props);
  }

  /**
   * The DNS name of one member, through the headless Service.
   *
   * @throws when there is no member with this ordinal
   */
  public member(ordinal: number): string {
    return this.workload.member(ordinal);
  }

  /** The connection to any ready member, on the first port that isn't `internal`. */
  public get endpoint(): Connection {
    this.check.that(this.clientPorts.length > 0, 'it has no port for clients: add one to ports that isn\'t internal');
    return this.connection(this.clientPorts[0], this.name);
  }

  /**
   * Returns the connection to an additional port: `shop.connectTo(queue.port('admin'))`. Its binding is named `<name>-<port>`.
   *
   * @throws when there is no port with this name, or the port is internal
   */
  public port(name: string): Connection {
    const additional = this.clientPorts.slice(1);
    const found = additional.find((port) => port.name === name);
    this.check.that(found !== undefined,
      `port(${quote(name)}): it has ${additional.map((port) => port.name).join(', ') || 'no additional port for clients'}: add it to ports, or use one of these`);
    return this.connection(found!, `${this.name}-${name}`);
  }

  /**
   * Connects the members to a database, an app or an external service. See `StatelessWebApp.connectTo`.
   *
   * @throws when the target isn't connectable, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
  }

  private emitBackup(app: StatefulAppProps, program: Program, { snapshots, bucket }: ResolvedVolumeBackup): ApiObject {
    const [{ name, statefulSet, labels: { selector } }, { members, metadata, imagePull, scheduling, metrics }] = [this, app];
    const targets = memberTargets(name, members, program.claims.map((claim) => claim.name));
    const common = { name, metadata, imagePull, scheduling };
    if (bucket === undefined) {
      return new SnapshotJob(this, 'Backup', { ...common, app, backup: snapshots!, ...targets }).cronJob;
    }
    const groups = targets.groups.map(Object.keys);
    changeLate(statefulSet, (manifest) => addRestoreGate(this, manifest, groups[0]));
    const users = (): ApiObject[] => [statefulSet];
    return new ResticVolumes(this, 'Backup', { ...common, backup: bucket, metrics, groups, users, selector, members: targets.pods }).cronJob;
  }

  private emitExpansionController({ metadata, imagePull: pull, scheduling }: StatefulAppProps): void {
    const { expansion, statefulSet } = this.workload;
    if (expansion) {
      new ExpansionController(this, 'Expansion', { expansion, statefulSet, replicas: false, pod: { pull, scheduling }, metadata });
    }
  }

  private emitService(adopted: AdoptedStatefulSet | undefined): ApiObject | undefined {
    if (adopted?.hasAddress) {
      return this.headlessService;
    }
    const ports = this.clientPorts.map((port) => toServicePort(port, adopted !== undefined));
    return ports.length > 0 ? emitPodService(this, { name: this.serviceName, labels: this.labels }, ports) : undefined;
  }

  private connection(port: ResolvedPort, name: string): Connection {
    const { labels, networkPolicy, serviceName } = this;
    const { servicePort, appProtocol } = port;
    return connectionTo(this, { name, service: serviceName, labels, port, servicePort, appProtocol, networkPolicy });
  }
}
