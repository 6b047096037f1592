import { Size } from 'cdk8s';
import { ClusterFacts } from '..';
import { BackupJobSpec, BackupSpec, RecoveryTargetType, clientSupport } from '../../backup';
import { AppSecret, FileSource, Variable, entryPoints } from '../../pod/config';
import { HelperContainer, Volume } from '../../pod';
import { CONFIG_PATH, DATA_PATH, PATH, distribution } from './config';
import type { RabbitmqImage } from './image';
import { MANAGEMENT_TLS } from './management-ui';
import { enabledPlugins } from './plugins';
import { ADMINISTRATOR } from './system-users';

/** The properties of the members that the drill's server needs too. */
interface MemberProps {
  readonly image: RabbitmqImage;
  readonly plugins: string[];
  /** The system Secret. */
  readonly secret: AppSecret;
  /** The mount of the CAs, if the members have TLS. */
  readonly authority?: { [path: string]: FileSource };
}

/** Enough for definitions and empty queues. */
const SCRATCH_SIZE = Size.gibibytes(1);

/** Returns the Jobs that back up the definitions and test their restore. The controller restores them. */
export function backupSpec(cluster: ClusterFacts, member: MemberProps): BackupSpec {
  return {
    ...clientSupport(),
    recoveryTargets: [RecoveryTargetType.TIME],
    autoRecover: true,
    namedBackups: true,
    listing: true,
    controllerUsesStore: true,
    backupJob: job('backup', member),
    drillJob: { ...job('drill', member), user: member.image.user, sidecars: [scratchServer(cluster, member)] },
  };
}

function job(task: string, { secret, authority }: MemberProps): BackupJobSpec {
  return {
    command: ['python3', '/etc/backup-job/jobs.py', task],
    programs: entryPoints('rabbitmq/backup', 'jobs'),
    ports: ['management'],
    ...authority && { ports: ['management', 'management-tls'], env: MANAGEMENT_TLS, files: authority },
    variables: { ADMINISTRATOR_PASSWORD: Variable.secret(secret, ADMINISTRATOR) },
  };
}

/** A single empty server with the image, plugins and memory of the members. */
function scratchServer({ memory }: ClusterFacts, { image, plugins, secret }: MemberProps): HelperContainer {
  return {
    name: 'rabbitmq',
    image: image.options.image,
    // as in start.sh, the limit of open files determines how much memory the Erlang VM allocates
    command: ['bash', '-c', 'ulimit -n 65536; exec rabbitmq-server'],
    env: {
      PATH,
      HOME: DATA_PATH,
      RABBITMQ_NODENAME: 'rabbit@localhost',
      RABBITMQ_MNESIA_BASE: `${DATA_PATH}/server`,
      RABBITMQ_LOGS: '-',
      RABBITMQ_ENABLED_PLUGINS_FILE: `${CONFIG_PATH}/enabled_plugins`,
      RABBITMQ_DEFAULT_USER: ADMINISTRATOR,
      ...distribution(false).env,
    },
    variables: { RABBITMQ_DEFAULT_PASS: Variable.secret(secret, ADMINISTRATOR) },
    files: { [`${CONFIG_PATH}/enabled_plugins`]: FileSource.text(enabledPlugins(plugins)) },
    volumes: { [DATA_PATH]: Volume.scratch(SCRATCH_SIZE) },
    resources: { cpu: '100m', cpuLimit: '2', memory },
  };
}
