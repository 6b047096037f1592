import { ClusterFacts, EngineSpec, Parameters, secretVariables } from '..';
import { BackupJobSpec, BackupStoreType, RecoveryTargetType } from '../../backup';
import { AppSecret, FileSource, PodField, Variable, entryPoints, optionalModules } from '../../pod/config';
import { Check, quote } from '../../core';
import { CONFIG_PATH, PRODUCT } from './config';
import { checkIdentifier } from './identifier';
import { INTERPRETER } from './image';
import { passwordKeys } from './system-users';

interface BackupOptions {
  /** The directory of PostgreSQL's programs. */
  readonly programs: string;
  readonly passwords: AppSecret;
  /** What the Jobs verify the members by. */
  readonly files: { [path: string]: FileSource };
}

/** The TLS server from which backup Jobs read a member's files. */
const PGBACKREST = { name: 'pgbackrest', port: 8432 };

export function checkBackups(check: Check, { backup, restoreFrom }: ClusterFacts, parameters: Parameters): void {
  for (const name of backup ? ['archive_command', 'archive_library', 'archive_mode'] : []) {
    check.that(parameters[name] === undefined, `parameters: ${name} is set by backup, got ${quote(parameters[name])}: leave it out`);
  }
  for (const [prop, facts] of Object.entries({ backup, restoreFrom })) {
    check.that(facts?.location.type !== BackupStoreType.AZURE || facts.location.credentialsFolder !== undefined,
      `${prop}.store: PostgreSQL's backups don't support Azure Workload Identity: give credentials instead of an account`);
    const location = facts?.location;
    if (location?.type === BackupStoreType.S3 && !location.pathStyle && location.bucket.includes('.')) {
      throw check.error(
        `${prop}.store: pgBackRest refuses the bucket ${quote(location.bucket)} in a host name, because it `
        + 'has a dot: leave pathStyle out');
    }
  }
  const { targetType, target = '' } = restoreFrom ?? {};
  check.that(targetType !== RecoveryTargetType.TRANSACTION || /^[1-9]\d{0,18}$/.test(target),
    `restoreFrom.target must be a transaction ID of PostgreSQL, got ${quote(target)}: use a result of pg_current_xact_id()`);
  if (targetType === RecoveryTargetType.RESTORE_POINT) {
    checkIdentifier(check, 'restoreFrom.target', target);
  }
}

/** Returns the parameters of continuous archiving. The controller sets `archive_timeout`. */
export function archiveParameters({ backup }: ClusterFacts): Parameters {
  return backup ? { archive_mode: 'always', archive_command: `python3 ${CONFIG_PATH}/pgbackrest_push.py %p` } : {};
}

/** Returns the condition of the readiness probe that a restored database has the declared passwords (restore_watch.py). */
export function readinessTag({ backup, restoreFrom }: ClusterFacts): string {
  return backup || restoreFrom ? '&tag_provisioned=true' : '';
}

/** Adds pgBackRest to a cluster with `backup` or `restoreFrom`. */
export function withBackups({ name, backup, restoreFrom }: ClusterFacts, options: BackupOptions, spec: EngineSpec): EngineSpec {
  if (backup === undefined && restoreFrom === undefined) {
    return spec;
  }
  return {
    ...spec,
    ...(backup && {
      ports: [...spec.ports, PGBACKREST],
      env: { ...spec.env, BACKUP_AGENT: 'true' },
      variables: { ...spec.variables, POD_IP: Variable.podField(PodField.IP) },
      // a member records its restore
      rights: [...spec.rights ?? [], { resource: 'configmaps', verbs: ['patch'], names: [`${name}-backup-status`] }],
    }),
    folder: { ...spec.folder!, files: { ...spec.folder!.files, ...memberPrograms() } },
    backup: {
      storeTypes: [BackupStoreType.S3, BackupStoreType.GCS, BackupStoreType.AZURE],
      recoveryTargets: [RecoveryTargetType.TIME, RecoveryTargetType.TRANSACTION, RecoveryTargetType.RESTORE_POINT, RecoveryTargetType.BACKUP_END],
      cloudIdentity: true,
      differential: true,
      incremental: true,
      continuous: true,
      standby: true,
      autoRecover: true,
      namedBackups: true,
      listing: true,
      membersUseStore: true,
      backupJob: { ...job('backup', options), ports: backup && [PRODUCT, PGBACKREST.name] },
      drillJob: { ...job('drill', options), ports: [PRODUCT], scratch: true },
    },
  };
}

function memberPrograms(): { [file: string]: string } {
  return {
    ...entryPoints('postgresql/backup', 'archive_get'),
    ...entryPoints('postgresql/backup/member', 'keep_lease', 'pgbackrest_push', 'restore'),
    ...optionalModules('postgresql/backup/member', 'backup_agent', 'old_volume'),
  };
}

function job(program: string, { programs, passwords, files }: BackupOptions): BackupJobSpec {
  return {
    command: [...INTERPRETER, `/etc/backup-job/${program}.py`, programs],
    programs: { ...entryPoints('postgresql/backup/job', program), ...entryPoints('postgresql/backup', 'archive_get') },
    variables: secretVariables(passwords, passwordKeys(['SUPERUSER'])),
    files,
  };
}
