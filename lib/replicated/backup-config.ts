import type { Construct } from 'constructs';
import { BACKUP_PATH, StoreAccess, longestInterval } from '../backup';
import { emitFiles } from '../pod/config';
import { Kube, emit } from '../core/manifest';
import { BuiltInEngine } from '../engines';
import type { IConnectable } from '../pod/network';
import type { PodTemplate } from '../pod';
import { Permission, ResolvedAccount, memberHosts } from '../workload';
import type { Cluster } from './cluster';

const configName = ({ name }: Cluster): string => `${name}-backup-config`;
export const statusName = ({ name }: Cluster): string => `${name}-backup-status`;

/** Returns the stores of `backup` and `restoreFrom`, if the engine uses them in the members or in the controller. */
export function storesOf({ backup, restoreFrom, spec }: Cluster, user: 'membersUseStore' | 'controllerUsesStore'): StoreAccess[] {
  return spec.backup?.[user] ? [backup, restoreFrom].flatMap((one) => one?.access ?? []) : [];
}

/** Whether the CronJobs are suspended. A standby has nothing of its own to back up. */
export function isSuspended({ backup, restoreFrom, isHibernated }: Cluster): boolean {
  return backup!.suspend || isHibernated || restoreFrom?.facts.standby === true;
}

/** Whether a ReplicaSet starts the first backup. A custom engine's Job and a snapshot need a CronJob for that. */
export function hasBackupPod({ backup, engine }: Cluster): boolean {
  return backup !== undefined && engine instanceof BuiltInEngine;
}

/** Returns the content of `config.json`, which the backup programs read. */
function backupConfig(scope: Construct, cluster: Cluster): object {
  const { name, members, backup, restoreFrom } = cluster;
  return {
    name,
    hosts: memberHosts(scope, name, members),
    backup: backup?.facts,
    // of the newest full backup, for drills of engines without a log
    maximumAgeSeconds: backup && longestInterval(backup.schedule) + backup.deadlineSeconds,
    restoreFrom: restoreFrom?.facts,
  };
}

/** Creates the ConfigMaps of the configuration and the status. They have fixed names, so that a new schedule or retention restarts no member. */
export function emitBackupConfig(scope: Construct, cluster: Cluster): void {
  emitFiles(scope, 'Config', configName(cluster), cluster.labels, { 'config.json': `${JSON.stringify(backupConfig(scope, cluster), undefined, 2)}\n` });
  // without `data`, so that an apply keeps the results that the programs have written
  emit(scope, 'Status', Kube.ConfigMap, { metadata: { name: statusName(cluster), labels: cluster.labels.all }, props: {}, fields: ['data'] });
}

/** Returns the permission that a program needs to report the status of backups. */
export function reportsStatus(cluster: Cluster): Permission {
  return { apiGroup: '', resource: 'configmaps', verbs: ['patch'], names: [statusName(cluster)] };
}

/** The programs of a custom engine that use a store may rely on these. A built-in engine declares what it needs. */
function customPermissions(cluster: Cluster): Permission[] {
  return cluster.engine instanceof BuiltInEngine ? [] : [
    { ...reportsStatus(cluster), verbs: ['get', 'patch'] },
    // the roles of the members
    { apiGroup: '', resource: 'pods', verbs: ['list'] },
  ];
}

/** Returns the ServiceAccount of pods with these permissions that use these stores, if any. */
export function accountWith(cluster: Cluster, own: Permission[], stores: StoreAccess[]): ResolvedAccount {
  const permissions = [...own, ...stores.length > 0 ? customPermissions(cluster) : []];
  const identity = stores.find((store) => store.identity !== undefined)?.identity;
  return { annotations: {}, ...identity, permissions, callsApiServer: permissions.length > 0 };
}

/** Mounts the configuration and the keys of the stores, if any, and allows egress to them. */
export function connectStores(cluster: Cluster, workload: { pod: PodTemplate; connectTo(target: IConnectable): void }, stores: StoreAccess[]): void {
  if (stores.length > 0) {
    const sources = [{ configMap: { name: configName(cluster) } }, ...stores.flatMap((store) => store.sources)];
    workload.pod.addVolume({ name: 'backup', projected: { sources, defaultMode: 0o440 } }, { volume: 'backup', path: BACKUP_PATH, readOnly: true });
    stores.flatMap(({ connections }) => connections).forEach((connection) => workload.connectTo(connection._ofStore));
  }
}
