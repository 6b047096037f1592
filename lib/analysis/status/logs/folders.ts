import { posix } from 'path';
import { parseQuantity } from '../../objects';
import type { Solution } from '../diagnosis';
import { mounted } from '../pods/claims';
import type { ContainerContext } from '../pods/pod-state';
import { asBuilt, literal, setProp, sizeCode } from '../solutions';

/** Node.js reports a recursive `mkdir` on a read-only file system as ENOENT. */
export const READ_ONLY = /read-only file ?system|\bEROFS\b|ENOENT: no such file or directory, mkdir/i;
const PATH = /(?<=^|[\s'"`‘(=[])(?:unix:)?(\/[\w.@+-]+(?:\/[\w.@+-]+)*)(?![\w./@+-]|:\d|: line \d|: \d+:)|(?<=['"‘])(\/[\w.@+/ -]+?)\/?(?=['"’])/g;
/** Folders whose content a volume must not hide. */
const OF_IMAGE = /^\/$|^\/(etc|bin|sbin|lib|usr\/(local\/)?(bin|sbin|lib|etc))(\/|$)|^\/(app|opt|srv|usr|var|var\/lib|home|usr\/src\/\w+|opt\/[^/]+)$/;
/** A program that writes to one entry of such a folder usually writes to others. */
const OWN_FOLDER = /^\/var\/(cache|log|lib)\/[^/.]+(?=\/|$)/;
const TEMPORARY = /cache|te?mp|\blogs?\b|\brun\b|\bpids?\b|\block\b|nginx/i;

/** Returns the solutions for a line that reports a read-only file system. */
export function writableFolder(context: ContainerContext, line: string): Solution[] {
  const path = pathIn(line, READ_ONLY);
  const mount = mountOf(context, path);
  if (mount?.readOnly) {
    return [{ prop: 'files', advice: `${mount.mountPath} is mounted read-only: mount it elsewhere, and copy it to a volume in an init container` }];
  }
  if (mount || !context.container.securityContext?.readOnlyRootFilesystem) {
    return [];
  }
  const wholeImage = asBuilt(context, `it writes to ${path ?? 'its own files'}`);
  const parent = path && (/mkdir|create (the )?director|makedirs/i.test(line) || posix.dirname(path) === '/' ? path : posix.dirname(path));
  const folder = path && (OWN_FOLDER.exec(path)?.[0] ?? parent);
  if (!folder || OF_IMAGE.test(folder) || /^\/[^/]+\.\w+$/.test(folder) || /ch(own|mod)|changing (owner|perm)/.test(line)) {
    return [wholeImage];
  }
  const volume = (code: string, advice: string): Solution => setProp(context, 'volumes', `{ ${literal(folder)}: ${code} }`, advice);
  const scratch = volume('Volume.scratch(Size.mebibytes(256))', 'mount an empty folder, whose files are deleted with the pod');
  if (TEMPORARY.test(folder)) {
    return [scratch, wholeImage];
  }
  const claim = context.workload.kind === 'StatefulSet'
    ? volume('Volume.perPod(Size.gibibytes(10))', 'keep the files in a claim')
    : volume(`Volume.claim(new PersistentFolder(chart, '${context.container.name}-data', { size: Size.gibibytes(10) }))`,
        'keep the files in a claim, with replicas: 1 and rollout: Rollout.recreate()');
  return [claim, scratch];
}

/** Returns the solutions for a line that reports a full file system. */
export function fullFolder(context: ContainerContext, line: string): Solution[] {
  const path = pathIn(line, /no space|ENOSPC/i);
  const volume = context.pod.spec.volumes?.find(({ name }: any) => name === mountOf(context, path)?.name);
  if (volume?.emptyDir?.medium === 'Memory') {
    return [mounted(context, volume, `Volume.memory(${sizeCode(2 * (parseQuantity(volume.emptyDir.sizeLimit) ?? 1))})`, 'give the folder more room')];
  }
  if (path?.startsWith('/dev/shm')) {
    return [setProp(context, 'volumes', '{ \'/dev/shm\': Volume.memory(Size.mebibytes(128)) }', 'give /dev/shm more than its 64 MiB')];
  }
  return volume?.persistentVolumeClaim ? [{ advice: `expand the claim ${volume.persistentVolumeClaim.claimName}` }] : [];
}

/** Returns the absolute path that is nearest to the error. Others are usually those of scripts. */
function pathIn(line: string, error: RegExp): string | undefined {
  const { index: start, 0: { length } } = error.exec(line)!;
  const distance = ({ index, 0: path }: RegExpMatchArray): number => Math.max(index! - start - length, start - index! - path.length);
  const [nearest] = [...line.matchAll(PATH)].sort((a, b) => distance(a) - distance(b));
  return nearest && posix.normalize(nearest[1] ?? nearest[2]);
}

function mountOf({ container }: ContainerContext, path: string | undefined): any {
  return (container.volumeMounts ?? [])
    .filter(({ mountPath }: any) => `${path}/`.startsWith(`${mountPath}/`))
    .sort((a: any, b: any) => b.mountPath.length - a.mountPath.length)[0];
}
