import type { Resources } from '../../pod';

/** When PgBouncer gives a server connection to another client (`pool_mode`). */
export enum PoolMode {
  /** When the client disconnects. Session state works, but most startup parameters, such as `statement_timeout`, are refused. */
  SESSION = 'session',
  /** After each transaction. Session state such as `SET`, `LISTEN` and advisory locks doesn't work. */
  TRANSACTION = 'transaction',
}

/** PgBouncer in front of the primary. Despite its name, it is also the `pooler` of a `ReplicatedDatabase`, which needs no operator. */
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
   * Settings of pgbouncer.ini: `{ max_client_conn: '1000', default_pool_size: '10' }`.
   *
   * @default - with CloudNativePG, PgBouncer's defaults. Otherwise 2,500 clients for each pod, and pools that fit `max_connections`
   * @see https://www.pgbouncer.org/config.html
   */
  readonly parameters?: { [name: string]: string };

  /**
   * The image of PgBouncer. A `ReplicatedDatabase` needs version 1.24 or newer, `bash` and `psql`.
   * Without `awk`, a client that is lost during a reply keeps its server connection until TCP gives up.
   *
   * @default 'ghcr.io/cloudnative-pg/pgbouncer:1.26.2'
   */
  readonly image?: string;

  /**
   * Requests and limits of each pod.
   *
   * @default - 100m CPU, at most 1; 256 MiB memory
   */
  readonly resources?: Resources;
}
