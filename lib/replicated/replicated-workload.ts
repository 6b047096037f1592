import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import type { RecoveryTarget, RestoreSource } from '../backup';
import { Check, checkScope, quote } from '../core';
import { EndpointSpec, REQUESTED_CERTIFICATE } from '../engines';
import type { ConnectOptions, Connection, IConnectable, NetworkPolicy } from '../pod/network';
import { ExpansionController, StatefulWorkload, connectionTo, quorum } from '../workload';
import { emitBackups, emitSnapshotBackup } from './backup-job';
import { certificateDuty, certifiedServices, emitServerCertificate, scrapeTls } from './certificate';
import { claimAlerts } from './claim-alerts';
import { Cluster, toolPodOptions } from './cluster';
import { kindOf } from './cluster-kind';
import { Controller } from './controller';
import { additionalConnection, addressOf, emitEndpoint, emitMemberServices } from './endpoint';
import { loginCalled, onlyLogin } from './login';
import { Members } from './members';
import type { ReplicatedWorkloadProps } from './replicated-workload-props';
import { resolveCluster } from './resolve-cluster';
import { brokenByPatch, brokenRules } from './rules';
import { generateSecrets } from './secrets';

/**
 * The base of `ReplicatedDatabase`, `MessageBroker` and `KeyValueStore`: creates the StatefulSet, Services, Secrets and controller from the spec
 * of an engine.
 */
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
  public readonly podDisruptionBudget?: ApiObject;
  /** The NetworkPolicy of the members, for ingress and egress. */
  public readonly networkPolicy: NetworkPolicy;
  /** The Certificate of `ServerTls.certManager()`. */
  public readonly serverCertificate?: ApiObject;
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
  public readonly _cluster: Cluster;

  private readonly workload: StatefulWorkload;
  private readonly services: Map<string, ApiObject>;

  /** `component`: the kind of cluster, which the subclasses of the library pass. */
  public constructor(scope: Construct, id: string, given: ReplicatedWorkloadProps, component?: string) {
    super(checkScope(scope, id), id);
    // only the classes of the library extend this one directly
    const isSubclass = Object.getPrototypeOf(new.target) !== ReplicatedWorkload;
    const cluster = resolveCluster(this, id, given, kindOf(new Check(this), component), isSubclass);
    const { name, labels, spec, isHibernated } = cluster;
    const requested = REQUESTED_CERTIFICATE.get(this);
    this.serverCertificate = requested && emitServerCertificate(this, requested, labels, certifiedServices(cluster));
    const members = new Members(this, cluster);
    const { workload, workload: { statefulSet, networkPolicy } } = members;
    this.services = new Map(spec.endpoints.map((endpoint) => [endpoint.suffix, emitEndpoint(this, cluster, endpoint)]));
    emitMemberServices(this, cluster);
    const ofClaims = cluster.storage.isEphemeral ? [] : claimAlerts(this, `${cluster.storage.claim.name}-${name}`);
    const scraped = { name, labels, ports: spec.ports, networkPolicy, isHibernated };
    cluster.metrics?._emitForMembers(this, scraped, { ...spec.metrics!, tls: scrapeTls(this, cluster) }, ofClaims);
    const secrets = generateSecrets(this, cluster);
    const certificate = certificateDuty(this, cluster);
    const controller = spec.controller && new Controller(this, 'Controller', cluster, members, secrets, certificate);
    if (workload.expansion && !controller) {
      const options = { pod: toolPodOptions(cluster), metadata: cluster.metadata, isStopped: isHibernated };
      new ExpansionController(this, 'Expansion', { expansion: workload.expansion, statefulSet, replicas: true, ...options });
    }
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
    this.podDisruptionBudget = workload.disruptionBudget;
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
   * Returns a connection to an additional endpoint of the engine: `operator.connectTo(events.additionalEndpoint('management'))`. Its binding is
   * called `<name>-<suffix>`. It has the first port and no credentials, unless the engine has a login for the endpoint.
   *
   * @throws when the engine has no endpoint with this suffix, or when it is the endpoint of clients
   */
  public additionalEndpoint(suffix: string): Connection {
    const { networkPolicy, _cluster: { labels, logins } } = this;
    const endpoint = additionalEndpointOf(this, suffix);
    if (endpoint.login !== undefined) {
      const login = onlyLogin(new Check(this), logins, (name) => `additionalEndpointAs('${suffix}', ${name})`);
      return additionalConnection(this, this._cluster, networkPolicy, endpoint, login);
    }
    const { service, ports: [port] } = addressOf(this._cluster, endpoint);
    return connectionTo(this, { name: service, service, labels, port, servicePort: port.port, appProtocol: port.appProtocol, networkPolicy });
  }

  /**
   * Returns a connection to an additional endpoint with a login, as one of several accounts. Its binding is called `<name>-<account>-<suffix>`.
   *
   * @throws when the engine has no such endpoint, or no account has this name
   */
  public additionalEndpointAs(suffix: string, account: string): Connection {
    const [check, endpoint] = [new Check(this), additionalEndpointOf(this, suffix)];
    check.that(endpoint.login !== undefined, `the endpoint '${suffix}' has no login: use additionalEndpoint('${suffix}')`);
    const login = loginCalled(check, this._cluster.logins, account);
    return additionalConnection(this, this._cluster, this.networkPolicy, endpoint, login);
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

function additionalEndpointOf(workload: ReplicatedWorkload, suffix: string): EndpointSpec {
  const { engine: { product }, spec: { endpoints: [, ...additional] } } = workload._cluster;
  const endpoint = additional.find((one) => one.suffix === suffix);
  const hint = additional.length === 0 ? 'use endpoint' : `use one of ${additional.map((one) => one.suffix).join(', ')}`;
  new Check(workload).that(endpoint !== undefined, () => `${product} has no additional endpoint ${quote(suffix)}: ${hint}`);
  return endpoint!;
}
