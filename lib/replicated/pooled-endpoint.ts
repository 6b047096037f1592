import type { Construct } from 'constructs';
import { Check } from '../core';
import type { NetworkPolicy } from '../pod/network';
import { serviceHost } from '../workload';
import { Cluster, toolPodOptions } from './cluster';
import { DatabaseConnections } from './database-connections';
import { loginConnection, serviceOf } from './endpoint';
import { PoolMode, Pooler, isPoolable } from './pooler';

/** The pooler of a database, and the connections through it. */
export interface PooledEndpoint {
  readonly pooler: Pooler;
  readonly connections: DatabaseConnections;
}

/** Creates the pooler, if the cluster has one. `networkPolicy`: that of the members. */
export function emitPooledEndpoint(scope: Construct, cluster: Cluster, networkPolicy: NetworkPolicy): PooledEndpoint | undefined {
  const { name, labels, metadata, isHibernated, spec, pooler: settings } = cluster;
  if (settings === undefined) {
    return undefined;
  }
  const direct = serviceOf(cluster, networkPolicy, spec.endpoints[0]);
  const pooler = new Pooler(scope, 'Pooler', settings, {
    name, labels, metadata, isHibernated, networkPolicy,
    host: serviceHost(scope, direct.service),
    port: direct.ports[0],
    pod: toolPodOptions(cluster),
  });
  const server = {
    ...direct, service: settings.name, labels: pooler.labels, networkPolicy: pooler.workload.networkPolicy, isPooler: true,
    withoutAffinity: () => pooler.serviceWithoutAffinity(),
  };
  const connections = new DatabaseConnections(scope, cluster, (login, aliasFolder) => {
    new Check(scope).that(isPoolable(login), `'${login.name}' is a replication user, which the pooler doesn't accept: use user('${login.name}')`);
    return loginConnection(scope, { ...server, poolsTransactions: settings.poolMode === PoolMode.TRANSACTION }, login, aliasFolder);
  });
  return { pooler, connections };
}
