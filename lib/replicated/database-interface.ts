import type { IConstruct } from 'constructs';
import type { Connection, IConnectable, NetworkPolicy } from '../pod/network';

/** A database cluster as apps use it, whether the library or an operator runs it. */
export interface IDatabase extends IConnectable, IConstruct {
  /** The name of the cluster, and the prefix of the names of its objects. */
  readonly name: string;

  /** The NetworkPolicy of the servers, for ingress and egress. */
  readonly networkPolicy: NetworkPolicy;

  /** Returns the connection to one of the databases, as its owner. */
  database(name: string): Connection;

  /** Returns the connection as one of the additional `users` of a database. */
  user(name: string): Connection;
}
