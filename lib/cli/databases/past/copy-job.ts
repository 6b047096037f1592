import { randomBytes } from 'crypto';
import { EnvVar, KubeObject, podSpecOf, podTemplateOf } from '../../../analysis/objects';
import { COPY_OF, COPY_TIME, TASK_LABEL } from '../../progress/diagnosis';
import { entryPoints, withImports } from '../../../pod/config';
import { jobOfTask } from '../../cluster';

/** The annotation of a copy's pod with its time as it was typed. */
export const TYPED = 'cdk8s-patterns/typed-time';
const DRILL = '/etc/backup-job/drill.py';
/** The limit for a copy that a client never leaves. */
const MAX_SECONDS = 24 * 3600;
/** The time for which a copy that has ended keeps its log, and with it its volume. */
const LOG_SECONDS = 60;

/** A database at a time. */
export interface CopyProps {
  readonly name: string;
  readonly engine: string;
  readonly time: string;
  readonly typed: string;
  /** The time zone of MySQL, which its backups don't have. */
  readonly timeZone: string;
}

/** What a container needs so that the client of `shell` works as in a member. */
function clientSettings({ engine, time }: CopyProps): { env: EnvVar[]; folders: string[] } {
  return engine === 'mysql'
    ? { env: [{ name: 'MYSQL_PS1', value: `\\d at ${time}> ` }], folders: ['/run/mysqld'] }
    : { env: [{ name: 'PGHOST', value: '/tmp' }, { name: 'PSQLRC', value: '/tmp/psqlrc' }], folders: [] };
}

/** Whether a CronJob is a drill that restores from a store. One of volume snapshots has another program. */
export function restoresFromStore(drill: KubeObject): boolean {
  return podSpecOf(drill).containers[0].command?.includes(DRILL) === true;
}

/**
 * Returns the Job of a copy, and the ConfigMap with the programs of this package. The pod is the drill's, with
 * its policies, its cloud identity and its volume. It has no password of the database and no token of the API server.
 */
export function copyObjects(drill: KubeObject, props: CopyProps): { job: KubeObject; programs: KubeObject } {
  const { namespace } = drill.metadata;
  const { metadata = {}, spec } = podTemplateOf(drill)!;
  const [original] = spec.containers;
  const name = `copy-${props.name.slice(0, 40)}-${randomBytes(3).toString('hex')}`;
  const { env, folders } = clientSettings(props);
  const isPassword = ({ valueFrom }: any): boolean => valueFrom?.secretKeyRef?.name === `${props.name}-system`;
  const container = {
    ...original,
    name: props.engine,
    command: [
      ...original.command!.map((word) => word === DRILL ? DRILL.replace('drill', 'past') : word),
      ...props.engine === 'mysql' ? [props.timeZone] : [],
      props.time,
    ],
    env: [...(original.env ?? []).filter((variable) => !isPassword(variable)), ...env],
    volumeMounts: [...original.volumeMounts!, ...folders.map((mountPath) => ({ name: 'socket', mountPath }))],
  };
  const volumes = [
    ...spec.volumes!.filter((volume) => volume.name !== 'programs'),
    { name: 'programs', configMap: { name } },
    ...folders.map(() => ({ name: 'socket', emptyDir: { sizeLimit: '1Mi' } })),
  ];
  const pod = {
    annotations: { ...metadata.annotations, [COPY_TIME]: props.time, [TYPED]: props.typed },
    spec: { ...spec, automountServiceAccountToken: false, containers: [container], volumes },
  };
  const job = jobOfTask(namespace!, { ...metadata.labels, [COPY_OF]: props.name, [TASK_LABEL]: name }, pod,
    MAX_SECONDS);
  return {
    job: { ...job, spec: { ...job.spec, ttlSecondsAfterFinished: LOG_SECONDS } },
    programs: {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name, namespace, labels: job.metadata.labels },
      data: withImports(entryPoints(`${props.engine}/past`, 'past')),
    },
  };
}
