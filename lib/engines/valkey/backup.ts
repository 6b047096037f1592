import { ClusterFacts, ServerTls } from '..';
import { BackupJobSpec, BackupSpec, RecoveryTargetType, clientSupport } from '../../backup';
import { AppSecret, FileSource, Variable, entryPoints, optionalModules, scriptsIn } from '../../pod/config';
import { AGENT, SERVER } from './containers';
import type { ValkeyImage } from './image';

/** The properties of the members that the Jobs need too. */
interface MemberProps {
  readonly image: ValkeyImage;
  /** The system Secret. */
  readonly secret: AppSecret;
  readonly tls?: ServerTls;
  /** The number of logical databases. */
  readonly databases: number;
}

const JOB_PATH = '/etc/backup-job';

/**
 * Returns the Jobs that back up a replica's RDB file and test its restore. The agent of the first primary restores it.
 */
export function backupSpec({ memory }: ClusterFacts, { image, secret, tls, databases }: MemberProps): BackupSpec {
  const job = (task: string): BackupJobSpec => ({
    command: ['python3', `${JOB_PATH}/jobs.py`, task],
    programs: { ...entryPoints('valkey/backup', 'jobs'), ...scriptsIn(`${__dirname}/programs/backup`) },
    ports: [AGENT.name],
  });
  const server = {
    name: 'valkey', image: image.options.image, sharesAll: true,
    command: ['sh', `${JOB_PATH}/drill.sh`, '--databases', String(databases)],
    resources: { cpu: '100m', cpuLimit: '2', memory },
  };
  return {
    ...clientSupport(),
    recoveryTargets: [RecoveryTargetType.TIME],
    autoRecover: true,
    namedBackups: true,
    listing: true,
    membersUseStore: true,
    backupJob: {
      ...job('backup'),
      ports: [AGENT.name, SERVER.name],
      variables: { BACKUP_PASSWORD: Variable.secret(secret, 'backup-password') },
      ...tls?.secret && {
        env: { AUTHORITY_FILE: ServerTls.AUTHORITY },
        files: { [ServerTls.AUTHORITY]: FileSource.secret(tls.secret, 'ca.crt') },
      },
    },
    drillJob: { ...job('drill'), user: image.user, scratch: true, sidecars: [server] },
  };
}

/**
 * Returns the additional programs and permissions of the agent, and the programs that report a changed `restoreFrom`.
 */
export function restoreSupport({ name, backup, restoreFrom }: ClusterFacts) {
  const usesStore = backup !== undefined || restoreFrom !== undefined;
  return {
    files: usesStore ? optionalModules('valkey/backup', 'restore') : {},
    rights: usesStore ? [{ resource: 'configmaps', verbs: ['get', 'patch'], names: [`${name}-backup-status`] }] : [],
    controllerPrograms: restoreFrom && optionalModules('backup', 'path_history'),
  };
}
