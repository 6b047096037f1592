import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { CloudNativePgDatabase, CloudNativePgDatabaseProps, DatabaseEngine, Engine, PostgresVersion, PostgresqlEngineProps } from '../../lib';

export const postgresqlWith = (props: Partial<PostgresqlEngineProps>): Engine => DatabaseEngine.postgresql({ version: PostgresVersion.V17, ...props });

/** A CloudNativePG cluster with the required props, and additional ones. */
export function anOperatorDatabase(scope: Construct, props: Partial<CloudNativePgDatabaseProps> = {}, id = 'orders'): CloudNativePgDatabase {
  return new CloudNativePgDatabase(scope, id, { engine: postgresqlWith({}), storage: { size: Size.gibibytes(50) }, ...props });
}
