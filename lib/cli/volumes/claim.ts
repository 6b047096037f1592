import { KubeObject, claimsOf, componentOf, podSpecOf, podTemplateOf, volumeOfClaim } from '../../analysis/objects';
import { hasEnded } from '../progress/diagnosis';
import type { Session } from '../cluster';
import type { Server } from '../databases';
import { Command, InputError, Invocation } from '../terminal';

const RESOURCES = ['PersistentVolumeClaim', 'Deployment.apps', 'StatefulSet.apps', 'CronJob.batch', 'Job.batch', 'Pod'];
/** Only their servers read the volumes of databases, brokers and stores. */
const APPS = ['web', 'worker', 'job', 'stateful'];

/** A `PersistentFolder`, or the volume of a member of a `StatefulApp`. */
export interface Claim {
  readonly session: Session;
  readonly name: string;
  readonly isShared: boolean;
  /** The apps and jobs that mount it. */
  readonly users: KubeObject[];
  /** The pods that have it now. */
  readonly pods: KubeObject[];
}

/** The option for the pod that mounts a volume. */
export const IMAGE_OPTION: Command['options'] = {
  image: { value: 'IMAGE', description: 'For a volume, the image with python3 that reads or writes it' },
};

/** Returns the claim with a name that no server has. If there is none, it throws the error about the server. */
export async function claimInstead(error: Error, name: string | undefined, session: Session): Promise<Claim> {
  const isAsked = name !== undefined && error instanceof InputError;
  const objects = isAsked ? await session.cluster.list(RESOURCES, session.namespace).catch(() => []) : [];
  const claim = objects.find(({ kind, metadata }) => kind === 'PersistentVolumeClaim' && metadata.name === name);
  if (name === undefined || claim === undefined) {
    throw error;
  }
  const users = objects.filter((one) => one.kind !== 'Pod' && APPS.includes(componentOf(one)!) && podTemplateOf(one)
    && volumeOfClaim(one, podSpecOf(one), name) !== undefined);
  if (users.length === 0) {
    throw new InputError(`no app or job mounts the claim ${name}, so the owner of its files is unknown: `
      + 'deploy one that does. For a database, give its name instead');
  }
  const pods = objects.filter((one) => one.kind === 'Pod' && !hasEnded(one) && claimsOf(one.spec).includes(name));
  return { session, name, users, pods, isShared: claim.spec.accessModes.includes('ReadWriteMany') };
}

/** Rejects the options that have no effect for a volume, or for a server. */
export function checkOptions(target: Claim | Server, { options, passed = [] }: Invocation): void {
  const isVolume = 'users' in target;
  const [given] = [...(isVolume ? ['database'] : ['path', 'image']).filter((name) => options[name] !== undefined)
    .map((name) => `--${name}`), ...isVolume ? passed : []];
  if (given !== undefined) {
    const hint = isVolume && passed.length > 0 ? ', and name a file with --path' : '';
    throw new InputError(`${target.name} is a ${isVolume ? 'volume' : 'server'}, got '${given}': leave it out${hint}`);
  }
}
