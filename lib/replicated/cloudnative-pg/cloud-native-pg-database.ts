import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { OperatorPods, ServerPods } from '../operators';
import type { RecoveryTarget, RestoreSource } from '../../backup';
import { Check, Labels, checkScope } from '../../core';
import { REQUESTED_CERTIFICATE } from '../../engines';
import { clientSpec } from '../../engines/postgresql';
import { Connection, NetworkPolicy, Peer } from '../../pod/network';
import { DatabaseConnections, IDatabase, SOURCE_SERVER, claimAlerts, databasesOf, emitServerCertificate, loginConnection, throughPooler } from '..';
import { PoolMode } from '../pooler';
import { alerts, panels } from './alerts';
import { emitBackups, storesOf } from './backups';
import { bootstrapFields } from './bootstrap';
import { CLUSTER_LABEL, PORT, PRODUCT, WATCHED } from './cloudnative-pg';
import { emitCluster, identityOf } from './cluster-resource';
import { emitDatabases, generateRoleSecrets } from './databases';
import { keepDependencies } from './kept-objects';
import { emitPooler } from './pooler';
import type { CloudNativePgDatabaseProps } from './props';
import { Settings, labelsFor, resolveOperatorSettings } from './settings';
import { redirectingHosts } from './store-regions';

/** The port of the instance manager, which the operator and the other instances check. */
const STATUS_PORT = 8000;
const METRICS = { name: 'metrics', port: 9187 };

/**
 * PostgreSQL run by the CloudNativePG operator (CNPG), with the props and the connections of a `ReplicatedDatabase`. The operator must be installed.
 *
 *     new CloudNativePgDatabase(chart, 'invoices', {
 *       engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17 }),
 *       storage: { size: Size.gibibytes(50) },
 *     });
 *
 * The Secret `<name>-app` belongs to the database with the cluster's name, or else to the first of `databases`. That must remain the same database,
 * with the same owner. To replace a running `ReplicatedDatabase`, use another name and `importFrom`.
 */
export class CloudNativePgDatabase extends Construct implements IDatabase {
  /** The name of the `Cluster`. */
  public readonly name: string;
  /** The `Cluster`, which is the default child. Deleting it deletes the volumes. */
  public readonly cluster: ApiObject;
  /** The `Database` objects, by the names of the databases. */
  public readonly databaseResources: { [database: string]: ApiObject };
  /** The `Pooler` of `pooler`. */
  public readonly pooler?: ApiObject;
  /** The Certificate of `ServerTls.certManager()`. */
  public readonly serverCertificate?: ApiObject;
  /** The `ScheduledBackup` of `backup`. */
  public readonly scheduledBackup?: ApiObject;
  /** The `ObjectStore` of `backup`. */
  public readonly objectStore?: ApiObject;
  /** The `ObjectStore` of `restoreFrom`. */
  public readonly sourceObjectStore?: ApiObject;
  /** The NetworkPolicy of the instances, for ingress and egress. */
  public readonly networkPolicy: NetworkPolicy;
  /** The NetworkPolicy of the pooler's pods. */
  public readonly poolerNetworkPolicy?: NetworkPolicy;

  private readonly settings: Settings;
  private readonly direct: DatabaseConnections;
  private readonly throughPooler?: DatabaseConnections;

  public constructor(scope: Construct, id: string, given: CloudNativePgDatabaseProps) {
    super(checkScope(scope, id), id);
    const settings = resolveOperatorSettings(this, id, given, new.target !== CloudNativePgDatabase);
    const { name, props, isHibernated } = settings;
    this.settings = settings;
    const requested = REQUESTED_CERTIFICATE.get(this);
    const services = ['rw', 'ro', 'r', 'pooler-rw'].map((suffix) => `${name}-${suffix}`);
    this.serverCertificate = requested && emitServerCertificate(this, requested, settings.labels, services, WATCHED);
    const instances = this.isolateInstances();
    const { labels, networkPolicy } = instances;
    // EKS opens a Service only for labels of its selector, and those of `-rw` and `-ro` lack `podRole`
    const ofServices = labelsFor(this, settings, 'database', { [CLUSTER_LABEL]: name });
    const primary = { networkPolicy, peer: Peer.pods(ofServices.selector) };
    const jobs = this.isolateJobs(primary);
    const [backups, cluster, pooler] = new Check(this).all(
      () => emitBackups(this, settings),
      () => emitCluster(this, settings, labels, bootstrapFields(this, settings, jobs)),
      () => props.pooler === undefined ? undefined : emitPooler(this, settings, props.pooler, primary),
      () => generateRoleSecrets(this, settings),
      () => props.metrics?._emitForMembers(this, { name, labels, ports: [METRICS], networkPolicy, isHibernated },
        { port: METRICS.name, alerts: alerts(settings), panels: panels(settings) }, claimAlerts(this, name)),
    );
    this.databaseResources = emitDatabases(this, settings);
    keepDependencies(this, settings, [...Object.values(backups), instances, jobs]);

    this.name = name;
    this.cluster = cluster;
    this.pooler = pooler?.resource;
    this.scheduledBackup = backups.scheduledBackup;
    this.objectStore = backups.objectStore;
    this.sourceObjectStore = backups.sourceObjectStore;
    this.networkPolicy = networkPolicy;
    this.poolerNetworkPolicy = pooler?.pods.networkPolicy;
    this.direct = this.connectionsTo(`${name}-rw`, ofServices, networkPolicy, false);
    this.throughPooler = pooler && this.connectionsTo(pooler.resource.name, pooler.pods.labels, pooler.pods.networkPolicy, true);
    SOURCE_SERVER.set(this, {
      name,
      engine: props.engine,
      storage: settings.storage,
      databases: databasesOf(settings.logins),
      hasBackup: props.backup !== undefined,
      hasMetrics: props.metrics !== undefined,
      direct: (database) => this.database(database),
    });
  }

  /** The connection to the only database, as its owner. With several databases, use `database(name)`. */
  public get endpoint(): Connection {
    return this.direct.only();
  }

  /**
   * Returns the connection to one of the databases, as its owner.
   *
   * @throws when no database has this name
   */
  public database(name: string): Connection {
    return this.direct.database(name);
  }

  /**
   * Returns the connection as one of the additional `users` of a database.
   *
   * @throws when no database has an additional user with this name
   */
  public user(name: string): Connection {
    return this.direct.user(name);
  }

  /**
   * Like `database()`, through PgBouncer. The binding has no `uri`, because that of the Secret bypasses the pooler.
   *
   * @throws when there is no `pooler`, or no database has this name
   */
  public pooled(name: string): Connection {
    return throughPooler(this, this.throughPooler).database(name);
  }

  /**
   * Like `user()`, through PgBouncer. The binding has no `uri`.
   *
   * @throws when there is no `pooler`, or no database has an additional user with this name
   */
  public pooledUser(name: string): Connection {
    return throughPooler(this, this.throughPooler).user(name);
  }

  /**
   * Returns the backups of this cluster as `restoreFrom` of another `CloudNativePgDatabase`.
   *
   * @throws when the cluster has no `backup`
   */
  public restoreSource(target?: RecoveryTarget): RestoreSource {
    new Check(this).that(this.settings.backup !== undefined, 'it has no backups to restore from: set its prop backup');
    const { store, path } = this.settings.backup!.props;
    return { store, path, target };
  }

  private isolateInstances(): OperatorPods {
    const { settings, settings: { name, operatorPods } } = this;
    const instances = new OperatorPods(this, 'Instances', name, labelsFor(this, settings, 'database', { [CLUSTER_LABEL]: name, 'cnpg.io/podRole': 'instance' }));
    instances.allowTo(instances, [PORT, STATUS_PORT]);
    instances.networkPolicy.allowFrom(operatorPods, [STATUS_PORT]);
    return instances;
  }

  /** The Jobs that bootstrap and clone instances share no label of their own, so this policy selects the instances too. Both use the stores. */
  private isolateJobs(primary: ServerPods): OperatorPods {
    const { settings, settings: { name } } = this;
    const labels = labelsFor(this, settings, 'database', { [CLUSTER_LABEL]: name, 'app.kubernetes.io/component': 'database' });
    const jobs = new OperatorPods(this, 'Jobs', `${name}-instances-and-jobs`, labels, identityOf(settings));
    jobs.allowTo(primary, [PORT]);
    const stores = storesOf(settings);
    [...stores.flatMap(({ connections }) => connections), ...redirectingHosts(this, stores)].forEach((one) => jobs.reach(one._ofStore));
    return jobs;
  }

  private connectionsTo(service: string, labels: Labels, networkPolicy: NetworkPolicy, isPooler: boolean): DatabaseConnections {
    const { name, settings } = this;
    const { clientJdbc, clientEntries } = clientSpec(settings.server.tls);
    const server = {
      name, product: PRODUCT, service, ports: [PORT], labels, networkPolicy, isPooler, withoutUri: isPooler, clientJdbc, clientEntries,
      // the operator's servers always offer TLS
      sslmode: 'require',
      failsOver: settings.members > 1,
      poolsTransactions: isPooler && settings.props.pooler?.poolMode === PoolMode.TRANSACTION,
    };
    return new DatabaseConnections(this, settings, (login, aliasFolder) => loginConnection(this, server, login, aliasFolder));
  }
}
