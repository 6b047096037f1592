import { randomUUID } from 'crypto';
import { existsSync, statSync } from 'fs';
import { dirname, resolve } from 'path';
import { TARGETS_FILE } from '../cluster';
import { git } from '../system';
import { commitCalled, committedAt } from './git';
import type { Deploy, Provenance, Revision } from './history';
import { imagesIn } from './images';
import type { ReleaseContext } from './context';
import { PIPE } from './source';

const WHOAMI_SECONDS = 20;

/** Returns the entry of this run in the history. What can't be found out is left out. */
export async function deployOf({ kubectl, charts, manifests, input, options }: ReleaseContext): Promise<Deploy> {
  const whoami = ['auth', 'whoami', '--output=jsonpath={.status.userInfo.username}'];
  const user = kubectl.run(whoami, { seconds: WHOAMI_SECONDS })
    .then((name) => name.trim() || undefined, () => undefined);
  return {
    id: randomUUID(),
    time: new Date(Date.now()).toISOString(),
    user: await user,
    ...input.provenance(),
    charts: charts.map(({ name }) => name),
    images: imagesIn(manifests),
    flags: [
      ...options.namespace ? [`--namespace=${options.namespace}`] : [],
      ...options.serverSide ? ['--server-side'] : [],
    ],
    result: 'unfinished',
  };
}

/** Returns the provenance of files. */
export function provenanceOf(args: string[]): Provenance {
  const sources = (args.length > 0 ? args : ['dist']).map(placeOf);
  const revisions = sources.map(({ revision }) => revision);
  const hasManifests = revisions.every((one) => one?.hasManifests && one.commit === revisions[0]?.commit);
  return { sources: sources.map(({ path }) => path), revision: revisions[0] && { ...revisions[0], hasManifests } };
}

function placeOf(source: string): { path: string; revision?: Revision } {
  if (PIPE.test(source)) {
    return { path: '-', revision: checkedOut('.') };
  }
  if (existsSync(source)) {
    const path = resolve(source);
    return { path: source, revision: checkedOut(statSync(path).isDirectory() ? path : dirname(path), path) };
  }
  const [name, path = 'dist'] = source.split(/:(.*)/s);
  const commit = commitCalled('.', name);
  return { path, revision: commit ? { commit, hasManifests: true } : undefined };
}

/** Returns the revision of the working tree around a folder. */
export function checkedOut(folder: string, manifests?: string): Revision | undefined {
  const commit = git(folder, 'rev-parse', '--verify', 'HEAD');
  if (!commit) {
    return undefined;
  }
  const hasManifests = manifests !== undefined && Boolean(git(folder, 'ls-files', '--', manifests))
    && git(folder, 'status', '--porcelain', '--ignored', '--', manifests) === '';
  // the first deploy records its target, which no manifest depends on
  const paths = [':/', `:(top,exclude)*${TARGETS_FILE}`];
  const changes = git(folder, 'status', '--porcelain', '--untracked-files=no', '--', ...paths);
  return { commit, time: committedAt(folder), hasManifests, isModified: Boolean(changes) };
}
