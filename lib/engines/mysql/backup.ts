import { Size } from 'cdk8s';
import { ClusterFacts, secretVariables } from '..';
import { BackupJobSpec, BackupSpec, RecoveryTargetType, clientSupport } from '../../backup';
import { AppSecret, Files, entryPoints, optionalModules } from '../../pod/config';
import { Check, quote } from '../../core';
import { INTERPRETER } from './image';
import { passwordKeys } from './system-users';

/** For a temporary server, mysqlsh, and the buffers of a transfer. */
const JOB_MEMORY = Size.mebibytes(896);
/** @see https://dev.mysql.com/doc/refman/8.4/en/replication-gtids-concepts.html */
const GTID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}(:[a-z_]\w{0,31})?:[1-9]\d{0,18}$/i;

/** Returns the Jobs for full backups and drills. `marker`: the ConfigMap that identifies the group. `port`: the name of the server's port. */
export function backupSpec(passwords: AppSecret, marker: string, port: string): BackupSpec {
  const job = (program: string): BackupJobSpec => ({
    command: [...INTERPRETER, `/etc/backup-job/${program}.py`],
    programs: entryPoints('mysql/backup', program),
    scratch: true,
    memory: JOB_MEMORY,
    rights: [{ resource: 'configmaps', verbs: ['get'], names: [marker] }],
  });
  return {
    ...clientSupport(),
    continuous: true,
    autoRecover: true,
    namedBackups: true,
    listing: true,
    membersUseStore: true,
    recoveryTargets: [RecoveryTargetType.TIME, RecoveryTargetType.TRANSACTION],
    backupJob: { ...job('full_backup'), ports: [port], variables: secretVariables(passwords, passwordKeys(['actor', 'replication'])) },
    drillJob: job('drill'),
  };
}

/** Returns the additional programs of members that archive or restore. */
export function backupProgramsOfMembers({ backup, restoreFrom }: ClusterFacts): Files {
  return {
    ...backup && entryPoints('mysql/backup', 'archiver'),
    ...(backup ?? restoreFrom) && optionalModules('mysql/backup', 'backup_restore'),
  };
}

export function checkRecoveryTarget(check: Check, { restoreFrom }: ClusterFacts): void {
  check.that(restoreFrom?.targetType !== RecoveryTargetType.TRANSACTION || GTID.test(restoreFrom.target!),
    `restoreFrom.target must be one GTID in MySQL, got ${quote(restoreFrom?.target)}: use one such as '3e11fa47-71ca-11e1-9e33-c80aa9429562:23'`);
}
