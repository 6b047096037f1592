import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import type { OperatorPods } from '../operators';
import { RecoveryTargetType } from '../../backup';
import { Check } from '../../core';
import type { Engine } from '../../engines';
import { PostgresInitdb } from '../../engines/postgresql';
import { Peer } from '../../pod/network';
import { ReplicatedDatabase, isAdditionalUser, warnAboutDefaultDatabase } from '..';
import { backupStoreName, sourceStoreName } from './backups';
import { PORT } from './cloudnative-pg';
import { pluginFor } from './object-store';
import type { Settings } from './settings';

/** The name of the only entry in `externalClusters`. */
const SOURCE = 'source';
const TARGET_FIELDS: { [type: string]: string } = { 'time': 'targetTime', 'transaction': 'targetXID', 'restore-point': 'targetName' };

/** Returns the fields of the `Cluster` that determine its first data. @see https://cloudnative-pg.io/docs/devel/bootstrap */
export function bootstrapFields(scope: Construct, settings: Settings, jobs: OperatorPods): object {
  const { application: { database, username: owner, generated, secretName }, server, restoreFrom, props: { importFrom } } = settings;
  const application = { database, owner, secret: generated ? undefined : { name: secretName } };
  if (settings.backup?.facts.autoRecover) {
    return ownRecoveryFields(new Check(scope), settings, application);
  }
  // a restore doesn't start while its own path has an archive
  new Check(scope).should(settings.backup === undefined || restoreFrom !== undefined, 'starts-empty',
    'after the loss of its namespace, CloudNativePG starts a new cluster without the backups in '
    + `'${settings.backup?.props.path}', and then displaces them: set backup.autoRecover if that path has a backup, `
    + 'and accept this only until the first one');
  const initdb = { ...application, ...initdbFields(server.initdb) };
  if (importFrom === undefined) {
    return restoreFrom === undefined ? { bootstrap: { initdb } } : recoveryFields(new Check(scope), settings, application);
  }
  checkImport(scope, settings, importFrom);
  jobs.allowTo({ networkPolicy: importFrom.networkPolicy, peer: Peer.pods(importFrom._cluster.labels.selector) }, [PORT]);
  return {
    // all databases and roles, so that those that were created manually aren't left behind
    bootstrap: { initdb: { ...initdb, import: { type: 'monolith', databases: ['*'], roles: ['*'], source: { externalCluster: SOURCE } } } },
    externalClusters: [{
      name: SOURCE,
      connectionParameters: { host: importFrom.primaryService.name, user: 'postgres', dbname: 'postgres' },
      password: { name: importFrom._cluster.systemSecret, key: 'superuser-password' },
    }],
  };
}

/** The defaults are those of `ReplicatedDatabase`. The operator's locale `C` knows the case of ASCII letters only. */
function initdbFields(initdb: PostgresInitdb): object {
  const { encoding = 'UTF8', locale = encoding === 'UTF8' ? 'C.UTF-8' : 'C', icuLocale, dataChecksums = true, walSegmentSize } = initdb;
  return {
    encoding, locale, localeCollate: locale, localeCType: locale, localeProvider: icuLocale && 'icu', icuLocale, dataChecksums,
    walSegmentSize: walSegmentSize?.toMebibytes(),
  };
}

function recoveryFields(check: Check, settings: Settings, application: object): object {
  const { location, targetType, target, backup: backupID, standby } = settings.restoreFrom!.facts;
  // the operator needs the ID of a base backup for any other target
  check.that(backupID !== undefined || [RecoveryTargetType.LATEST, RecoveryTargetType.TIME].includes(targetType),
    `restoreFrom.target is a ${targetType}, and CloudNativePG can't find the base backup for it: use RecoveryTarget.time(), or set restoreFrom.backup`);
  warnAboutDefaultDatabase(check, settings, settings.props);
  const end = targetType === RecoveryTargetType.BACKUP_END ? { targetImmediate: true } : target && { [TARGET_FIELDS[targetType]]: target };
  const recoveryTarget = (target ?? backupID) && { backupID, ...end };
  return {
    bootstrap: { recovery: { ...application, source: SOURCE, recoveryTarget } },
    externalClusters: [{ name: SOURCE, plugin: pluginFor(sourceStoreName(settings), location, false) }],
    replica: standby ? { enabled: true, source: SOURCE } : undefined,
  };
}

/** The operator has one bootstrap method, so it can't restore the own path only if that has backups. */
function ownRecoveryFields(check: Check, settings: Settings, application: object): object {
  const { location } = settings.backup!.facts;
  check.each(['restoreFrom', 'importFrom'] as const, (prop) => check.that(settings.props[prop] === undefined,
    `backup.autoRecover and ${prop} are both given, and a cluster has one source: replace ${prop} by autoRecover `
    + 'after the first backup'));
  check.warn('auto-recover-needs-backup',
    `with backup.autoRecover, CloudNativePG starts a new cluster only if '${location.path}' has a backup: `
    + 'set it after the first backup');
  return {
    bootstrap: { recovery: { ...application, source: SOURCE } },
    externalClusters: [{ name: SOURCE, plugin: pluginFor(backupStoreName(settings), location, false) }],
  };
}

function checkImport(scope: Construct, { name, logins, restoreFrom, props, server: { version } }: Settings, source: ReplicatedDatabase): void {
  const check = new Check(scope);
  check.instance('importFrom', source, ReplicatedDatabase, 'new ReplicatedDatabase()');
  const { engine, logins: imported } = source._cluster;
  check.that(engine._postgres !== undefined, `importFrom must run PostgreSQL, got ${engine.product}: leave it out`);
  check.all(
    () => check.that(restoreFrom === undefined, 'importFrom and restoreFrom are both given, and a cluster has one source: leave one of them out'),
    () => check.that(source.name !== name, `importFrom has the same name '${name}', so both would have the same pods and Role: use another name`),
    () => check.that(Chart.of(source).namespace === Chart.of(scope).namespace, 'importFrom is in another namespace, whose Secrets the import can\'t read: put both in one namespace'),
    () => check.that(parseInt(engine.version) <= Number(version.major),
      `importFrom runs PostgreSQL ${engine.version}, which pg_dump of ${version.version} can't read: use the same major version, or a newer one`),
    () => check.each(imported.filter((login) => !isAdditionalUser(login)), ({ database, username }) =>
      check.that(logins.some((login) => !isAdditionalUser(login) && login.database === database && login.username === username),
        `importFrom has the database '${database}' with the owner '${username}', which apps couldn't connect to: declare both in databases`)),
    () => check.each(extensionsOf(engine), (extension) => check.that(extensionsOf(props.engine).includes(extension),
      `importFrom has the extension '${extension}', without which the import fails: add it to extensions of the engine`)),
  );
}

function extensionsOf(engine: Engine): string[] {
  return engine._postgres!().extensions;
}
