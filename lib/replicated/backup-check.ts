import { BackupJobSpec, BackupSpec, BackupStoreType, RecoveryTargetType, StoreAccess, overlap } from '../backup';
import { Check, quote } from '../core';
import { checkCommand } from '../pod';
import type { Cluster } from './cluster';
import { checkFiles } from './spec-check';

const FLAGS = [
  'cloudIdentity', 'differential', 'incremental', 'continuous', 'standby', 'autoRecover', 'namedBackups', 'listing',
  'membersUseStore', 'controllerUsesStore',
] as const;

/** Checks the engine's `backup`, and refuses the parts of the props `backup` and `restoreFrom` that the engine doesn't support. */
export function checkBackupSupport(check: Check, cluster: Cluster): void {
  const { backup, restoreFrom, engine: { product }, spec: { backup: spec } } = cluster;
  if (spec === undefined) {
    check.each(Object.entries({ backup, restoreFrom }), ([prop, value]) =>
      check.that(value === undefined, `${product} doesn't support backups: leave ${prop} out`));
    return;
  }
  checkBackupSpec(check, cluster, spec);
  check.all(
    () => backup && checkStore(check, 'backup.store', product, spec, backup.access),
    () => restoreFrom && checkStore(check, 'restoreFrom.store', product, spec, restoreFrom.access),
    () => checkFeatures(check, cluster, spec),
    () => backup && restoreFrom && checkTogether(check, backup.access, restoreFrom.access, spec.autoRecover),
    () => check.that(!backup?.facts.autoRecover || !restoreFrom?.facts.standby,
      'backup.autoRecover is true, and a standby takes its data only from restoreFrom: set it when you promote the cluster'),
  );
}

function checkStore(check: Check, prop: string, product: string, spec: BackupSpec, { location: { type }, identity }: StoreAccess): void {
  check.that(spec.storeTypes.includes(type),
    `${prop} is BackupStore.${type}(), which ${product} doesn't support: use ${spec.storeTypes.map((one) => `BackupStore.${one}()`).join(' or ')}`);
  check.that(identity === undefined || spec.cloudIdentity === true,
    `${product} doesn't support cloud identities: use credentials instead of ${prop}.account`);
}

function checkFeatures(check: Check, { backup, restoreFrom, engine: { product } }: Cluster, spec: BackupSpec): void {
  const { differentialSchedule, incrementalSchedule, drill, scratchStorage, autoRecover } = backup?.props ?? {};
  const { standby, targetType = RecoveryTargetType.LATEST } = restoreFrom?.facts ?? {};
  const hasDrill = backup?.drillSchedule !== undefined;
  const features: [prop: string, isGiven: unknown, isSupported: unknown, feature: string][] = [
    ['backup.differentialSchedule', differentialSchedule, spec.differential, 'differential backups'],
    ['backup.incrementalSchedule', incrementalSchedule, spec.incremental, 'incremental backups'],
    ['backup.drill', hasDrill && drill, spec.drillJob, 'restore drills'],
    ['backup.scratchStorage', scratchStorage, spec.backupJob.scratch || (hasDrill && spec.drillJob?.scratch), 'scratch storage for its Jobs'],
    ['backup.autoRecover', autoRecover, spec.autoRecover, 'automatic recovery from its own path'],
    ['restoreFrom.backup', restoreFrom?.facts.backup, spec.namedBackups, 'the choice of a backup by its name'],
    ['restoreFrom.standby', standby, spec.standby, 'standby clusters'],
    ['restoreFrom.target', targetType !== RecoveryTargetType.LATEST, spec.recoveryTargets?.includes(targetType), `recovery to a ${targetType}`],
  ];
  check.each(features, ([prop, isGiven, isSupported, feature]) =>
    check.that(!isGiven || Boolean(isSupported), `${product} doesn't support ${feature}: leave ${prop} out`));
}

/** Checks the store of a cluster's backups against the store that it is restored from. */
export function checkTogether(check: Check, own: StoreAccess, source: StoreAccess, canAutoRecover = false): void {
  const [path, sourcePath] = [own.location.path, source.location.path];
  const inPlace = canAutoRecover && path === sourcePath ? ', or replace restoreFrom by backup.autoRecover to continue from the latest state' : '';
  check.that(!overlap(own.location, source.location),
    `backup.path '${path}' overlaps restoreFrom.path '${sourcePath}', so the cluster would write into the backups of its source: `
    + `set another backup.path${inPlace}`);
  check.that(own.identity === undefined || source.identity === undefined || JSON.stringify(own.identity) === JSON.stringify(source.identity),
    'backup.store and restoreFrom.store have different accounts, and a pod has only one identity: use the same account, or credentials for one store');
}

function checkBackupSpec(check: Check, cluster: Cluster, given: BackupSpec): void {
  const spec = check.props('engine.backup', given);
  const listOf = (prop: string, list: unknown, values: string[]) => check.list(`engine.backup.${prop}`, list, (item, one) => {
    check.given(item, one, `use one of ${values.join(', ')}`);
    check.oneOf(item, one, values);
  });
  listOf('storeTypes', spec.storeTypes, Object.values(BackupStoreType));
  check.that(spec.storeTypes.length > 0, 'engine.backup.storeTypes is empty: name one, or leave backup out');
  listOf('recoveryTargets', spec.recoveryTargets ?? [], Object.values(RecoveryTargetType));
  check.each(FLAGS, (flag) => check.boolean(`engine.backup.${flag}`, spec[flag] ?? false));
  check.that(!spec.controllerUsesStore || cluster.spec.controller !== undefined, 'engine.backup.controllerUsesStore is true, and the engine has no controller: leave it out');
  checkJob(check, cluster, 'engine.backup.backupJob', spec.backupJob);
  if (spec.drillJob !== undefined) {
    checkJob(check, cluster, 'engine.backup.drillJob', spec.drillJob);
  }
}

function checkJob(check: Check, { plain, tools, spec }: Cluster, prop: string, given: BackupJobSpec): void {
  const { command, programs, image = tools.image, user = tools.user, ports = [], scratch = false, memory } = check.props(prop, given);
  const known = spec.ports.map(({ name }) => name);
  check.all(
    () => check.given(`${prop}.command`, command, 'name the program'),
    () => checkCommand(check, plain, prop, command, undefined),
    () => programs === undefined || checkFiles(check, plain, `${prop}.programs`, programs),
    () => check.image(`${prop}.image`, image),
    () => check.user(`${prop}.user`, user),
    () => check.list(`${prop}.ports`, ports, (item, name) =>
      check.that(known.includes(name), `${item} must be the name of one of the engine's ports (${known.join(', ')}), got ${quote(name)}`)),
    () => check.boolean(`${prop}.scratch`, scratch),
    () => memory === undefined || check.size(`${prop}.memory`, memory),
  );
}
