import type { Peer } from '../../pod/network';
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
   * A PostgreSQL cluster whose databases and roles are copied at the bootstrap (`bootstrap.initdb.import`). Later writes aren't copied.
   *
   * @default - nothing is imported
   * @see https://cloudnative-pg.io/docs/devel/database_import
   */
  readonly importFrom?: ReplicatedDatabase;
}
