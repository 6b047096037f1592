import { Size } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { BackupStoreType, ClusterBackup, StoreAccess, overlap, warnOfUnencryptedBackup } from '../../backup';
import { Check } from '../../core';
import { ContainerKind, ResolvedResources, renderResources, resolveResources } from '../../pod';
import { ReplicatedDatabase, checkTogether } from '..';
import { cronFieldsOf, intervalOf } from '../../workload';
import { CNPG } from './cloudnative-pg';
import { BarmanStore, PLUGIN, RegionSettings, barmanStore } from './object-store';
import type { Settings } from './settings';
import { emitRegionSecret, needsRegionSecret, regionVariables } from './store-regions';

export interface BackupObjects {
  readonly objectStore?: ApiObject;
  readonly scheduledBackup?: ApiObject;
  readonly sourceObjectStore?: ApiObject;
}

const SIDECAR: ContainerKind = { kind: 'tools', cpu: '100m', cpuLimit: '2', memory: Size.mebibytes(512) };
const COMPRESSED = { wal: { compression: 'gzip' }, data: { compression: 'gzip' } };
const NO_PASSPHRASE = 'doesn\'t encrypt backups before the upload: leave it out, and use the encryption of the store';

export const backupStoreName = ({ name }: Settings): string => `${name}-backup`;
export const sourceStoreName = ({ name }: Settings): string => `${name}-source`;
const regionSecretOf = (store: string): string => `${store}-region`;
export const regionSecretNames = (settings: Settings): string[] =>
  [backupStoreName(settings), sourceStoreName(settings)].map(regionSecretOf);
export const storesOf = ({ backup, restoreFrom }: Settings): StoreAccess[] => [backup, restoreFrom].flatMap((one) => one?.access ?? []);

/** Creates the objects of the Barman Cloud plugin for `backup` and `restoreFrom`. */
export function emitBackups(scope: Construct, settings: Settings): BackupObjects {
  const { name, labels, backup, restoreFrom, props } = settings;
  if (storesOf(settings).length === 0) {
    return {};
  }
  const check = new Check(scope);
  const [own, source, resources] = check.all(
    () => backup && barmanStore(check, 'backup.store', backup.props.store, backup.access.location,
      regionOf(scope, settings, backup.access, backupStoreName(settings))),
    () => restoreFrom && barmanStore(check, 'restoreFrom.store', props.restoreFrom!.store, restoreFrom.access.location,
      regionOf(scope, settings, restoreFrom.access, sourceStoreName(settings))),
    () => renderResources(sidecarResources(scope, props.backup)),
    () => backup && checkBackup(check, backup.props),
    () => restoreFrom && CNPG.checkSupport(check, 'restoreFrom.', props.restoreFrom!, {
      store: true, path: true, target: true, backup: true, standby: true, passphrase: NO_PASSPHRASE,
    }),
    () => backup && restoreFrom && checkTogether(check, backup.access, restoreFrom.access),
  );
  warnOfReadableSecrets(check, storesOf(settings));
  warnOfUnencryptedBackup(scope, backup,
    'CloudNativePG has no passphrase, so limit the access to the bucket and accept this, or use ReplicatedDatabase');
  scope.node.addValidation({ validate: () => formatConflicts(scope, settings) });
  const emitStore = (id: string, store: string, { configuration, env }: BarmanStore, retentionPolicy?: string) => CNPG.emit(scope, id, 'ObjectStore', {
    name: store,
    labels,
    spec: { configuration: { ...configuration, ...COMPRESSED }, retentionPolicy, instanceSidecarConfiguration: { env, resources } },
  });
  return {
    objectStore: own && emitStore('ObjectStore', backupStoreName(settings), own, `${backup!.retentionDays}d`),
    sourceObjectStore: source && emitStore('SourceObjectStore', sourceStoreName(settings), source),
    scheduledBackup: backup && CNPG.emit(scope, 'ScheduledBackup', 'ScheduledBackup', { name, labels, spec: scheduleSpec(settings) }),
  };
}

function regionOf(scope: Construct, settings: Settings, store: StoreAccess, name: string): RegionSettings {
  const [stores, secret] = [storesOf(settings), regionSecretOf(name)];
  return {
    env: regionVariables(store, stores),
    region: needsRegionSecret(store, stores)
      ? emitRegionSecret(scope, `Secret-${secret}`, secret, settings.labels, store.location.region!)
      : undefined,
  };
}

/** Only a store of S3 has a field for a Secret beside an identity: see `needsRegionSecret`. */
function warnOfReadableSecrets(check: Check, stores: StoreAccess[]): void {
  if (stores.every(({ identity, location }) => identity !== undefined && location.type !== BackupStoreType.S3)) {
    check.warn('secrets-readable',
      'its store has an account instead of credentials, so the Barman Cloud plugin lets the instances read all Secrets '
      + 'of the namespace: give the store credentials, or keep other Secrets out of the namespace');
  }
}

function scheduleSpec({ name, backup, restoreFrom, isHibernated }: Settings): object {
  return {
    cluster: { name },
    schedule: withSeconds(backup!.schedule),
    suspend: backup!.suspend || isHibernated || restoreFrom?.facts.standby === true,
    immediate: true,
    backupOwnerReference: 'self',
    method: 'plugin',
    pluginConfiguration: { name: PLUGIN },
  };
}

/** The operator's schedules begin with the second. Its parser knows `@every` too. */
function withSeconds(schedule: string): string {
  return intervalOf(schedule) === undefined ? ['0', ...cronFieldsOf(schedule)].join(' ') : schedule;
}

function sidecarResources(scope: Construct, backup?: ClusterBackup): ResolvedResources {
  const given = new Check(scope).optionalProps('backup.resources', backup?.resources);
  // PatternDefaults sizes tools for small programs, so the memory that Barman needs takes precedence
  const { memory = given.size === undefined ? SIDECAR.memory : undefined } = given;
  return resolveResources(scope, { ...given, memory }, SIDECAR, { prop: 'backup.resources' });
}

function checkBackup(check: Check, backup: ClusterBackup): void {
  const onlyFull = 'takes only full backups: leave it out';
  CNPG.checkSupport(check, 'backup.', backup, {
    store: true, path: true, schedule: true, suspend: true, resources: true, autoRecover: true,
    retention: backup.retention?.count === undefined || 'keeps backups by age, not by count: use only retention.days',
    timeZone: ['Etc/UTC', 'UTC'].includes(backup.timeZone!) || 'has no time zones: leave it out, and give the schedule in UTC',
    drill: backup.drill?.enabled === false || 'has no restore drill: leave it out',
    differentialSchedule: onlyFull,
    incrementalSchedule: onlyFull,
    passphrase: NO_PASSPHRASE,
  });
}

/** Barman and the backup tools of `ReplicatedDatabase` can't read each other's files. */
function formatConflicts(scope: Construct, settings: Settings): string[] {
  const others = scope.node.root.node.findAll().filter((construct) => construct instanceof ReplicatedDatabase);
  return storesOf(settings).flatMap(({ location }) => others
    .filter(({ _cluster: { backup, restoreFrom } }) => [backup, restoreFrom].some((one) => one && overlap(one.access.location, location)))
    .map(({ node }) => `the path '${location.path}' in the store is also used by ${node.path}, whose backups have another format: use another path, and move data by importFrom or pg_dump`));
}
