import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { FIRST_DATABASE } from '../analysis/objects';
import { Check } from '../core';
import type { Connection, NetworkPolicy } from '../pod/network';
import type { DataImport } from './data-import';
import type { Database } from './database';
import { DatabaseConnections, throughPooler, warnAboutDefaultDatabase } from './database-connections';
import type { IDatabase } from './database-interface';
import { clientConnection } from './endpoint';
import { Importer } from './import/importer';
import { SOURCE_SERVER, declaredServer } from './import/source-server';
import { PooledEndpoint, emitPooledEndpoint } from './pooled-endpoint';
import type { CloudNativePgPooler } from './pooler';
import { ReplicatedWorkload } from './replicated-workload';
import type { ReplicatedWorkloadProps } from './replicated-workload-props';

/** The props of a `ReplicatedDatabase`. */
export interface ReplicatedDatabaseProps extends ReplicatedWorkloadProps {
  /**
   * The databases in the cluster, with their owners and users.
   *
   * @default - one, with the name of the cluster, and '_' instead of '-'
   */
  readonly databases?: Database[];

  /**
   * Connection pooling by PgBouncer, for clients that connect to `pooled()` or `pooledUser()`. Only for PostgreSQL.
   *
   * @default - no pooler
   */
  readonly pooler?: CloudNativePgPooler;

  /**
   * Fills new databases from other PostgreSQL servers: a major upgrade, or a migration from RDS, a Helm chart or an operator. Clients can't connect
   * to them before the cut-over. An existing database is never overwritten.
   *
   * @default - nothing is imported
   */
  readonly dataImport?: DataImport;
}

/**
 * A highly available database cluster with replication and automatic failover. It recovers from any failure that leaves the data intact.
 *
 *     new ReplicatedDatabase(chart, 'invoices', {
 *       engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17 }),
 *       storage: { size: Size.gibibytes(50) },
 *     });
 */
export class ReplicatedDatabase extends ReplicatedWorkload implements IDatabase {
  /** The Deployment `<name>-pooler` of `pooler`. */
  public readonly poolerDeployment?: ApiObject;
  /** The Service `<name>-pooler`. */
  public readonly poolerService?: ApiObject;
  /** The NetworkPolicy of the pooler's pods. */
  public readonly poolerNetworkPolicy?: NetworkPolicy;

  private readonly pooledEndpoint?: PooledEndpoint;

  public constructor(scope: Construct, id: string, given: ReplicatedDatabaseProps) {
    super(scope, id, given, 'database');
    warnAboutDefaultDatabase(new Check(this), this._cluster, given);
    if (given.databases !== undefined && given.databases.length > 1) {
      this.statefulSet.metadata.addAnnotation(FIRST_DATABASE, given.databases[0].name);
    }
    this.pooledEndpoint = emitPooledEndpoint(this, this._cluster, this.networkPolicy);
    const pooler = this.pooledEndpoint?.pooler;
    this.poolerDeployment = pooler?.workload.deployment;
    this.poolerService = pooler?.service;
    this.poolerNetworkPolicy = pooler?.workload.networkPolicy;
    offerAsSource(this);
    emitImport(this);
  }

  /** The Service `<name>-primary`, for writes. It follows the primary after a failover. Throws if the engine has no single primary. */
  public get primaryService(): ApiObject {
    return this.service('primary');
  }

  /** The Service `<name>-replicas`: read replicas, which may lag behind. Throws if the engine has no single primary. */
  public get replicasService(): ApiObject {
    return this.service('replicas');
  }

  /** The connection to the only database, as its owner. With several databases, use `database(name)`. */
  public get endpoint(): Connection {
    return connectionsOf(this).only();
  }

  /**
   * Returns the connection to one of the databases, as its owner.
   *
   * @throws when no database has this name
   */
  public database(name: string): Connection {
    return connectionsOf(this).database(name);
  }

  /**
   * The connection as one of the additional `users` of a database: `reports.connectTo(orders.user('reporting'))`. Its binding is called
   * `<name>-<user>`.
   *
   * @throws when no database has an additional user with this name
   */
  public user(name: string): Connection {
    return connectionsOf(this).user(name);
  }

  /**
   * Like `database()`, through PgBouncer.
   *
   * @throws when there is no `pooler`, or no database has this name
   */
  public pooled(name: string): Connection {
    return throughPooler(this, this.pooledEndpoint?.connections).database(name);
  }

  /**
   * Like `user()`, through PgBouncer.
   *
   * @throws when there is no `pooler`, no database has an additional user with this name, or it is a replication user
   */
  public pooledUser(name: string): Connection {
    return throughPooler(this, this.pooledEndpoint?.connections).user(name);
  }
}

function offerAsSource(database: ReplicatedDatabase): void {
  const cluster = database._cluster;
  if (cluster.engine._postgres) {
    SOURCE_SERVER.set(database, { ...declaredServer(cluster), cluster, direct: (name) => database.database(name) });
  }
}

function emitImport(database: ReplicatedDatabase): void {
  const { _cluster: cluster, _cluster: { dataImport } } = database;
  if (dataImport !== undefined) {
    new Importer(database, 'Import', cluster, database.networkPolicy);
    // the primary runs the subscriptions
    (dataImport.offline ? [] : dataImport.sources).forEach(({ connection }) => database.connectTo(connection, { networkOnly: true }));
  }
}

function connectionsOf(database: ReplicatedDatabase): DatabaseConnections {
  const { _cluster: cluster, networkPolicy } = database;
  return new DatabaseConnections(database, cluster, (login, aliasFolder) => clientConnection(database, cluster, networkPolicy, login, aliasFolder));
}
