// `dump` and `load` for the files of a volume, as a tar stream.
import { posix } from 'path';
import type { Readable, Writable } from 'stream';
import type { KubeObject } from '../../analysis/objects';
import { constructName } from '../progress/diagnosis';
import { listed } from '../../analysis/updates';
import { confirmEmptying, isDisposable } from '../cluster';
import { Container, clusterOf, parseTime, runFed, stream } from '../databases';
import { CONTAINER, PodObjects, STORE_RESOURCES, TemporaryPod, configsIn, findLocation, resticReader } from '../stores';
import { untilInterrupted } from '../system';
import { InputError, Invocation, stopAt } from '../terminal';
import type { Claim } from './claim';

/** The harm of replacing files under an app that must be alone on them. */
export const FILES_IN_USE = 'files-in-use';
/** The pod needs the programs of the library, which most commands don't load. */
const loadVolumePod = (): Promise<typeof import('./volume-pod')> => import('./volume-pod');

/** Writes the files of a volume or of its backup to a stream, or to the file of that name. */
export async function dumpFiles(claim: Claim, output: string | Writable, invocation: Invocation): Promise<void> {
  const { options, warn } = invocation;
  const path = pathOf(options.path);
  const { objects, command } = options.at === undefined
    ? await presentReader(claim, path, options.image)
    : await pastReader(claim, path, parseTime(options.at, Date.now()));
  await inPod(claim, objects, invocation, (container) => stream(container, placeOf(claim), command, output, warn));
}

/** Adds the files of a tar stream to a volume. */
export async function loadFiles(claim: Claim, input: Readable, invocation: Invocation): Promise<void> {
  const [{ session, name, users, pods }, { options, warn }] = [claim, invocation];
  if (options.replace) {
    const alone = users.filter(({ kind, spec }) => kind === 'StatefulSet' || spec.strategy?.type === 'Recreate');
    stopAt(invocation, alone.length === 0 || pods.length === 0 || isDisposable(session) ? [] : [{
      id: FILES_IN_USE,
      message: `${listed(alone.map(constructName))} must be alone on the files of ${name}, and runs: `
        + 'scale it to zero first',
    }]);
    await confirmEmptying(session, invocation, `overwrites files of ${name}`);
  }
  const { FILES, PROGRAMS, volumePod } = await loadVolumePod();
  const command = ['python3', `${PROGRAMS}/unpack.py`, FILES, options.replace ? 'replace' : ''];
  const { code, inputError } = await inPod(claim, volumePod(claim, true, options.image), invocation, (container) => {
    warn(`loading into ${placeOf(claim)}`);
    return runFed(container, command, { input, output: 'ignore', onErrorLine: warn });
  }).finally(() => input.destroy());
  if (code !== 0) {
    throw new InputError(inputError ? `the input can't be read: ${inputError.message}`
      : code === undefined ? 'the connection to the pod was lost: repeat the command' : 'the load has failed');
  }
}

interface Reader {
  readonly objects: PodObjects;
  readonly command: string[];
}

async function presentReader(claim: Claim, path: string, image?: string): Promise<Reader> {
  const { FILES, PROGRAMS, volumePod } = await loadVolumePod();
  return { objects: volumePod(claim, false, image), command: ['python3', `${PROGRAMS}/pack.py`, FILES, path] };
}

async function pastReader({ name, session: { cluster, namespace } }: Claim, path: string, at: string): Promise<Reader> {
  const objects: KubeObject[] = await cluster.list(STORE_RESOURCES, namespace);
  const found = configsIn(objects).find(({ config }) => config.pods && config.groups.flat().includes(name));
  if (found === undefined) {
    throw new InputError(`--at needs backups in an object store, and ${name} has none: add a FolderBackup, or backup`);
  }
  const reader = resticReader(findLocation(objects, `the namespace ${namespace}`, found.name));
  return { ...reader, command: [...reader.command, name, at, `/${path}`] };
}

function inPod<T>(
  { session }: Claim, objects: PodObjects, invocation: Invocation, use: (container: Container) => Promise<T>,
): Promise<T> {
  return untilInterrupted(invocation, ({ signal }) => new TemporaryPod(session, objects)
    .whileRunning(signal, invocation.warn, (pod) => use({ session, pod, engine: CONTAINER })));
}

/** Returns a path in the volume without a slash at either end. */
function pathOf(given = ''): string {
  const path = posix.normalize(`./${given}/`).slice(0, -1);
  if (path.split('/')[0] === '..') {
    throw new InputError(`--path must be inside of the volume, got '${given}': use one such as avatars/7.png`);
  }
  return path === '.' ? '' : path;
}

function placeOf({ name, session }: Claim): string {
  return `the volume ${name} in the namespace ${session.namespace} of ${clusterOf(session)}`;
}
