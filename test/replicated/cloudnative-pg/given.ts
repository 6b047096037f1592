import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { CloudNativePgDatabase, CloudNativePgDatabaseProps, DatabaseEngine, Engine, Metrics, PostgresVersion, PostgresqlEngineProps } from '../../../lib';
import { aStore } from '../../backup/given';

export const postgresqlWith = (props: Partial<PostgresqlEngineProps>): Engine =>
  DatabaseEngine.postgresql({ version: PostgresVersion.V17, ...props });

/** A CloudNativePG cluster with the required props, and additional ones. */
export function anOperatorDatabase(scope: Construct, props: Partial<CloudNativePgDatabaseProps> = {}, id = 'orders'): CloudNativePgDatabase {
  return new CloudNativePgDatabase(scope, id, { engine: postgresqlWith({}), storage: { size: Size.gibibytes(50) }, ...props });
}

/** A CloudNativePG cluster with all optional objects. */
export function withAllObjects(scope: Construct): CloudNativePgDatabase {
  return anOperatorDatabase(scope, {
    databases: [{ name: 'orders' }, { name: 'audit' }], pooler: {}, metrics: Metrics.prometheus(),
    backup: { store: aStore() }, restoreFrom: { store: aStore(), path: 'eu/orders' },
  });
}
