import { Slot } from '../../core';
import type { Engine } from '../../engines';
import type { Connection } from '../../pod/network';
import type { ResolvedStorage } from '../../workload';
import type { Cluster } from '../cluster';
import { Login, isAdditionalUser } from '../login';

/** What a database declares, with or without an operator. */
export interface DeclaredServer {
  readonly name: string;
  readonly engine: Engine;
  readonly storage: ResolvedStorage;
  readonly databases: string[];
  readonly hasBackup: boolean;
  readonly hasMetrics: boolean;
}

/** A database of this library, as the source of an import. */
export interface SourceServer extends DeclaredServer {
  /** Undefined with an operator, whose superuser has no password. */
  readonly cluster?: Cluster;
  /** Returns the connection of the owner, without the pooler, which passes neither replication connections nor startup options. */
  direct(database: string): Connection;
}

/** For the construct that a connection names as its `server`. */
export const SOURCE_SERVER = new Slot<SourceServer>('source-server');

export function declaredServer({ name, engine, storage, backup, snapshots, metrics, logins }: Cluster): DeclaredServer {
  const databases = databasesOf(logins);
  return { name, engine, storage, databases, hasBackup: (backup ?? snapshots.backup) !== undefined, hasMetrics: metrics !== undefined };
}

export function databasesOf(logins: Login[]): string[] {
  return logins.filter((login) => !isAdditionalUser(login)).map(({ name }) => name);
}
