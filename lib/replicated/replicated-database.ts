import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, quote } from '../core';
import type { Connection } from '../network';
import type { Database } from './database';
import { clientConnection } from './endpoint';
import { Login, inObjectName, isAdditionalUser } from './login';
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
}

/**
 * A highly available database cluster with replication and automatic failover. It recovers from any failure that leaves the data intact.
 *
 *     new ReplicatedDatabase(chart, 'orders', {
 *       engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17 }),
 *       storage: { size: Size.gibibytes(50) },
 *     });
 */
export class ReplicatedDatabase extends ReplicatedWorkload {
  public constructor(scope: Construct, id: string, given: ReplicatedDatabaseProps) {
    super(scope, id, given, 'database');
    const source = this._cluster.restoreFrom?.facts.location.path;
    if (source !== undefined && given.databases === undefined && source.split('/').pop() !== this.name) {
      new Check(this).warn(`it is restored from '${source}', and apps get the default database '${this.owners[0].name}', which may be empty: list the databases of the source in databases`);
    }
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
    const [database, ...others] = this.owners;
    new Check(this).that(others.length === 0,
      () => `it has ${others.length + 1} databases (${this.owners.map(({ name }) => name).join(', ')}): connect to one of them, by database('${database.name}')`);
    return clientConnection(this, this._cluster, this.networkPolicy, database, this.legacyFolder(database.name));
  }

  /**
   * Returns the connection to one of the databases, as its owner.
   *
   * @throws when no database has this name
   */
  public database(name: string): Connection {
    const database = this.owners.find((candidate) => candidate.name === name);
    new Check(this).that(database !== undefined,
      () => `it has no database ${quote(name)}: use one of ${this.owners.map((candidate) => candidate.name).join(', ')}, or declare it`);
    return clientConnection(this, this._cluster, this.networkPolicy, database, this.legacyFolder(name));
  }

  /**
   * The connection as one of the additional `users` of a database: `reports.connectTo(orders.user('reporting'))`. Its binding is called
   * `<name>-<user>`.
   *
   * @throws when no database has an additional user with this name
   */
  public user(name: string): Connection {
    const users = this._cluster.logins.filter(isAdditionalUser);
    const user = users.find((candidate) => candidate.name === name);
    const check = new Check(this);
    const owned = this.owners.find(({ username }) => username === name);
    check.that(owned === undefined, () => `${quote(name)} is the owner of a database, not an additional user: use database('${owned!.name}')`);
    const known = users.length === 0 ? '' : `use one of ${users.map((candidate) => candidate.name).join(', ')}, or `;
    check.that(user !== undefined, () => `it has no user ${quote(name)}: ${known}declare it in users of a database`);
    return clientConnection(this, this._cluster, this.networkPolicy, user);
  }

  private get owners(): Login[] {
    return this._cluster.logins.filter((login) => !isAdditionalUser(login));
  }

  /** The binding folder of the first release, which depended on the number of databases. */
  private legacyFolder(database: string): string {
    return this.owners.length === 1 ? this.name : `${this.name}-${inObjectName(database)}`;
  }
}
