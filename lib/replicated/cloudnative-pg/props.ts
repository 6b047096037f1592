import type { Peer } from '../../pod/network';
import type { Resources } from '../../pod';
import type { ReplicatedDatabase, ReplicatedDatabaseProps } from '..';

/** The props of a `CloudNativePgDatabase`. The page "CloudNativePG" of the docs lists the inherited props that the operator can't implement. */
export interface CloudNativePgDatabaseProps extends ReplicatedDatabaseProps {
  /**
   * A PostgreSQL image for CloudNativePG (`imageName`). Its tag must begin with the major version of the engine.
   *
   * @default - `ghcr.io/cloudnative-pg/postgresql:<version>-standard-trixie`, which has pgvector and pgAudit
   * @see https://cloudnative-pg.io/docs/devel/container_images
   */
  readonly imageName?: string;

  /**
   * The pods of the operator. The NetworkPolicy allows them to read the status of the instances, which a failover depends on.
   *
   * @default Peer.pods({ 'app.kubernetes.io/name': 'cloudnative-pg' }, 'cnpg-system')
   */
  readonly operatorPods?: Peer;

  /**
   * Connection pooling by PgBouncer (`Pooler`), for clients that connect to `pooled()` or `pooledUser()`.
   *
   * @default - no pooler
   */
  readonly pooler?: CloudNativePgPooler;

  /**
   * A PostgreSQL cluster whose databases and roles are copied at the bootstrap (`bootstrap.initdb.import`). Later writes aren't copied.
   *
   * @default - nothing is imported
   * @see https://cloudnative-pg.io/docs/devel/database_import
   */
  readonly importFrom?: ReplicatedDatabase;
}

/** When PgBouncer gives a server connection to another client (`pool_mode`). */
export enum PoolMode {
  /** When the client disconnects. All features of PostgreSQL work. */
  SESSION = 'session',
  /** After each transaction. Session state such as `SET`, `LISTEN` and advisory locks doesn't work. */
  TRANSACTION = 'transaction',
}

/** PgBouncer in front of the primary. @see https://cloudnative-pg.io/docs/devel/connection_pooling */
export interface CloudNativePgPooler {
  /**
   * The number of pods (`instances`). Each has its own pools.
   *
   * @default - 2, or the number that the stage sets for apps
   */
  readonly replicas?: number;

  /**
   * When a server connection is reused.
   *
   * @default PoolMode.SESSION
   */
  readonly poolMode?: PoolMode;

  /**
   * Settings of pgbouncer.ini: `{ max_client_conn: '1000', default_pool_size: '10' }`. The operator's webhook rejects unknown names.
   *
   * @default - none
   */
  readonly parameters?: { [name: string]: string };

  /**
   * The image of PgBouncer.
   *
   * @default 'ghcr.io/cloudnative-pg/pgbouncer:1.26.1'
   */
  readonly image?: string;

  /**
   * Requests and limits of each pod.
   *
   * @default - 100m CPU, at most 1; 256 MiB memory
   */
  readonly resources?: Resources;
}
