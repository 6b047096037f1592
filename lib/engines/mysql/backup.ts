import { Size } from 'cdk8s';
import { ClusterFacts, EnginePrograms, programsIn, secretVariables } from '..';
import { BackupJobSpec, BackupSpec, BackupStoreType, RecoveryTargetType } from '../../backup';
import type { AppSecret, Files } from '../../pod/config';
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
    command: [...INTERPRETER, `/etc/backup-job/${program}`],
    programs: withImports(['full_backup.py', 'drill.py'], { ...EnginePrograms._ofControllers(), ...available(), ...programsIn(__dirname, 'shared') }),
    scratch: true,
    memory: JOB_MEMORY,
    rights: [{ resource: 'configmaps', verbs: ['get'], names: [marker] }],
  });
  return {
    storeTypes: [BackupStoreType.S3],
    continuous: true,
    autoRecover: true,
    namedBackups: true,
    listing: true,
    membersUseStore: true,
    recoveryTargets: [RecoveryTargetType.TIME, RecoveryTargetType.TRANSACTION],
    backupJob: { ...job('full_backup.py'), ports: [port], variables: secretVariables(passwords, passwordKeys(['actor', 'replication'])) },
    drillJob: job('drill.py'),
  };
}

/** Returns the additional programs of members that archive or restore. */
export function backupProgramsOfMembers({ backup, restoreFrom }: ClusterFacts): Files {
  return withImports([...backup ? ['archiver.py'] : [], ...backup ?? restoreFrom ? ['backup_restore.py'] : []], available());
}

export function checkRecoveryTarget(check: Check, { restoreFrom }: ClusterFacts): void {
  check.that(restoreFrom?.targetType !== RecoveryTargetType.TRANSACTION || GTID.test(restoreFrom.target!),
    `restoreFrom.target must be one GTID in MySQL, got ${quote(restoreFrom?.target)}: use one such as '3e11fa47-71ca-11e1-9e33-c80aa9429562:23'`);
}

function available(): Files {
  return { ...EnginePrograms.ofBackups(), ...programsIn(__dirname, 'backup') };
}

/** Returns the programs with these names, and those among `programs` that they import. */
function withImports(names: string[], programs: Files): Files {
  const found = new Set(names);
  for (const name of found) {
    [...programs[name].matchAll(/^(?:from|import) (\w+)/gm)].map(([, module]) => `${module}.py`).filter((file) => file in programs)
      .forEach((file) => found.add(file));
  }
  return Object.fromEntries([...found].sort().map((name) => [name, programs[name]]));
}
