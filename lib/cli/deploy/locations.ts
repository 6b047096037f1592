import { existsSync, realpathSync } from 'fs';
import { basename, dirname, join, relative, resolve, sep } from 'path';
import { outputOf } from '../program';

/** Returns where a path is, in the form of `Source`. The path needn't exist: it may be one of a git revision. */
export function locationOf(path: string): string {
  const absolute = withoutLinks(resolve(path));
  let folder = absolute;
  while (!existsSync(join(folder, '.git')) && dirname(folder) !== folder) {
    folder = dirname(folder);
  }
  const repository = existsSync(join(folder, '.git')) ? repositoryAt(folder) : undefined;
  return repository ? within(`git:${repository}`, folder, absolute) : absolute.split(sep).join('/');
}

/** Returns the location of a file, given that of a folder around it. */
export function within(location: string, folder: string, file: string): string {
  return [location, ...relative(folder, file).split(sep).filter(Boolean)].join('/');
}

function withoutLinks(path: string): string {
  return existsSync(path) || dirname(path) === path
    ? realpathSync(path) : join(withoutLinks(dirname(path)), basename(path));
}

/** Returns the last part of the origin's URL, which has no credentials, and is the same for mirrors and forks. */
function repositoryAt(folder: string): string | undefined {
  try {
    const url = outputOf('git', ['-C', folder, 'config', 'remote.origin.url']).toString().trim();
    return /([\w.-]+?)(\/?\.git)?\/?$/.exec(url)?.[1];
  } catch {
    return undefined;
  }
}
