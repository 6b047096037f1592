import { randomUUID } from 'crypto';
import { existsSync, statSync } from 'fs';
import { dirname, resolve } from 'path';
import { constructName, isOfTeam, mainContainerOf } from '../../analysis/status';
import { outputOf } from '../system';
import type { Invocation } from '../terminal';
import type { Deploy, Revision } from './history';
import type { Site } from './site';
import { PIPE } from './source';

const WHOAMI_SECONDS = 20;

/** Returns the entry of this run in the history. What can't be found out is left out. */
export async function deployOf({ kubectl, charts, manifests }: Site, { args, options }: Invocation): Promise<Deploy> {
  const whoami = ['auth', 'whoami', '--output=jsonpath={.status.userInfo.username}'];
  const user = kubectl.run(whoami, { seconds: WHOAMI_SECONDS })
    .then((name) => name.trim() || undefined, () => undefined);
  const sources = (args.length > 0 ? args : ['dist']).map(placeOf);
  const revisions = sources.map(({ revision }) => revision);
  return {
    id: randomUUID(),
    time: new Date(Date.now()).toISOString(),
    user: await user,
    revision: revisions[0] && {
      ...revisions[0],
      hasManifests: revisions.every((one) => one?.hasManifests && one.commit === revisions[0]!.commit),
    },
    charts: charts.map(({ name }) => name),
    images: manifests.filter(isOfTeam).map((app) => [constructName(app), `${mainContainerOf(app)?.image}`]),
    sources: sources.map(({ path }) => path),
    flags: [
      ...options.namespace ? [`--namespace=${options.namespace}`] : [],
      ...options['server-side'] ? ['--server-side'] : [],
    ],
    result: 'unfinished',
  };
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
  const commit = git('.', 'rev-parse', '--verify', '--end-of-options', `${name}^{commit}`);
  return { path, revision: commit ? { commit, hasManifests: true } : undefined };
}

function checkedOut(folder: string, manifests?: string): Revision | undefined {
  const commit = git(folder, 'rev-parse', '--verify', 'HEAD');
  if (!commit) {
    return undefined;
  }
  const hasManifests = manifests !== undefined && Boolean(git(folder, 'ls-files', '--', manifests))
    && git(folder, 'status', '--porcelain', '--ignored', '--', manifests) === '';
  return { commit, hasManifests, isModified: Boolean(git(folder, 'status', '--porcelain', '--untracked-files=no')) };
}

/** Returns nothing outside of a repository, or without git. */
function git(folder: string, ...args: string[]): string | undefined {
  try {
    return outputOf('git', ['--no-optional-locks', '-C', folder, ...args]).toString().trim();
  } catch {
    return undefined;
  }
}
