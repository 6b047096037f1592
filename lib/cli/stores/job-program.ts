import { randomBytes } from 'crypto';
import { KubeObject, backedUpSecrets, podSpecOf } from '../../analysis/objects';
import { Lister, PodObjects, listingObjects } from './listing-pod';
import { Location, STORE_VOLUME } from './location';

/** The limit for a pod whose command was killed. */
export const IDLE_SECONDS = 12 * 3600;

/** Returns the program of a backup Job, without its data, its scratch volume, and CAs of members that may be gone. */
export function programOf(cronJob: KubeObject): Pick<Lister, 'command' | 'resources' | 'mounts' | 'volumes'> {
  const { containers, volumes: all = [] } = podSpecOf(cronJob);
  const [{ command = [], args = [], resources, volumeMounts = [] }] = containers;
  const isData = ({ ephemeral, persistentVolumeClaim, secret }: any): boolean => ephemeral ?? persistentVolumeClaim
    ?? (secret?.secretName.endsWith('-generated-ca') || backedUpSecrets(cronJob).includes(secret?.secretName));
  const needed = all.filter((volume) => !isData(volume));
  const mounts = volumeMounts.filter((mount) => needed.some(({ name }) => name === mount.name));
  const volumes = all.filter(({ name }) => mounts.some((mount) => mount.name === name));
  return { command: [...command, ...args], resources, mounts, volumes };
}

/** Returns the pod of a workload, and its container with the store. */
export function hostIn(workload: KubeObject): Pick<Lister, 'pod' | 'host'> {
  const pod = podSpecOf(workload);
  const host = pod.containers.find(({ volumeMounts = [] }) => volumeMounts.some(({ name }) => name === STORE_VOLUME));
  return { pod, host };
}

/** Returns an idle pod that reaches the repositories of restic, and the command that reads from them in it. */
export function resticReader(location: Location): { objects: PodObjects; command: string[] } {
  const program = programOf(location.cronJob!);
  const lister = { ...hostIn(location.cronJob!), ...program, objects: location.neighbours };
  const name = `${location.name}-read-${randomBytes(3).toString('hex')}`;
  const objects = listingObjects(location, lister, name, IDLE_SECONDS, ['idle']);
  return { objects, command: [...program.command, 'dump'] };
}
