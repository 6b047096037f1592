import type { IConnectable } from '../pod/network';

/** An import from other PostgreSQL servers, for a migration or a major upgrade (blue/green). */
export interface DataImport {
  /**
   * The source of each imported database, by its name in `databases`: `{ orders: old.database('orders') }`. A `ReplicatedDatabase` is read as
   * its superuser. The user of any other connection needs the privileges of the tables' owners, and `REPLICATION` unless the import is `offline`.
   */
  readonly sources: { [database: string]: IConnectable };

  /**
   * Whether to finish the import: it makes the sources read-only, copies the sequences, compares the last changes, and opens the databases.
   *
   * @default false
   */
  readonly cutOver?: boolean;

  /**
   * Whether to copy everything during the cut-over, with downtime, instead of following the sources by logical replication until then.
   *
   * @default false
   * @see https://www.postgresql.org/docs/current/logical-replication-restrictions.html
   */
  readonly offline?: boolean;
}
