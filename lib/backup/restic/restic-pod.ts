// The parts of a pod whose Python programs run restic.
import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { INSTALL_RESTIC } from '../../analysis/objects';
import { Check } from '../../core';
import { ContainerKind, HelperOptions, PodTemplate, ResolvedResources, Resources, resolveResources } from '../../pod';
import type { IConnectable } from '../../pod/network';
import type { Permission, ResolvedAccount } from '../../workload';
import type { BackupLocation } from '../backup-facts';
import { BACKUP_PATH, StoreAccess } from '../store-access';
import { BackupStoreType } from '../store-props';

/** Its makers' image. It has no Python, so an init container copies the program, which is linked statically. */
export const RESTIC_IMAGE = 'docker.io/restic/restic:0.20.0';

/** As in repository.py. */
const FOLDER = '/restic';
const JOB: ContainerKind = { kind: 'tools', cpu: '100m', cpuLimit: '2', memory: Size.mebibytes(256) };
/** Enough for a million files: docs/reference/measurements.md. */
const MEMORY: Resources = { memory: Size.gibibytes(1), memoryRequest: Size.mebibytes(256) };
/** The cache has the index and the folders of the snapshots, and no contents of files. */
const DISK: Resources = { ephemeralStorage: Size.gibibytes(4), ephemeralStorageRequest: Size.mebibytes(512) };
const SMALL: ContainerKind = { kind: 'tools', cpu: '20m', cpuLimit: '1', memory: Size.mebibytes(64) };
/** Each start of restic derives its key with up to 60 MiB. */
const KEY_MEMORY = Size.mebibytes(192);

/** Returns the resources of a backup or a restore. `PatternDefaults` sizes tools for smaller programs. */
export function resticResources(scope: Construct, prop: string, value: Resources | undefined): ResolvedResources {
  const given = new Check(scope).optionalProps(prop, value);
  const { size, memory, memoryRequest, ephemeralStorage, ephemeralStorageRequest } = given;
  const stated = Object.fromEntries(Object.entries(given).filter(([, one]) => one !== undefined));
  return resolveResources(scope, {
    ...(size ?? memory ?? memoryRequest) === undefined && MEMORY,
    ...(size ?? ephemeralStorage ?? ephemeralStorageRequest) === undefined && DISK,
    ...stated,
  }, JOB, { prop, neededMemory: KEY_MEMORY });
}

/** Returns the resources of a pod that gives restic only a few small files. */
export function smallResticResources(scope: Construct): ResolvedResources {
  const resources = resolveResources(scope, undefined, SMALL, { prop: 'resources of restic' });
  const isEnough = resources.memory.toKibibytes() >= KEY_MEMORY.toKibibytes();
  const { memory, memoryRequest = memory } = resources;
  return isEnough ? resources : { ...resources, memory: KEY_MEMORY, memoryRequest };
}

/** Returns why restic can't reach a store, if it can't. */
export function endpointProblem(location: BackupLocation): string | undefined {
  const { type, host, port, tls, storageAccount, endpoint } = location;
  const isOfCloud = type === BackupStoreType.GCS
    ? host === 'storage.googleapis.com' : host.startsWith(`${storageAccount}.blob.`);
  return type === BackupStoreType.S3 || (isOfCloud && tls && port === 443) ? undefined
    : `backup.store has the endpoint ${endpoint}, and restic reaches BackupStore.${type}() only at that of its cloud`;
}

/** Returns the ServiceAccount of pods with these permissions that use a store. */
export function accountFor({ identity }: StoreAccess, permissions: Permission[]): ResolvedAccount {
  return { annotations: {}, ...identity, permissions, callsApiServer: true };
}

/** Returns the init container. With the resources of the main container, it adds nothing to those of the pod. */
export function installRestic(resources: ResolvedResources): HelperOptions {
  return {
    name: INSTALL_RESTIC, role: 'first', sharesAll: false, image: RESTIC_IMAGE, resources,
    command: ['cp', '/usr/bin/restic', `${FOLDER}/restic`],
    mounts: [{ volume: 'restic', path: FOLDER }],
  };
}

/** Mounts restic, the ConfigMap `config` and the keys of a store, and allows egress to it. */
export function connectRestic(
  workload: { pod: PodTemplate; connectTo(target: IConnectable): void }, config: string, access: StoreAccess,
): void {
  const projected = { sources: [{ configMap: { name: config } }, ...access.sources], defaultMode: 0o440 };
  workload.pod.addVolume({ name: 'restic', emptyDir: {} }, { volume: 'restic', path: FOLDER });
  workload.pod.addVolume({ name: 'backup', projected }, { volume: 'backup', path: BACKUP_PATH, readOnly: true });
  access.connections.forEach((connection) => workload.connectTo(connection._ofStore));
}
