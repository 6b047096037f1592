import { existsSync, realpathSync } from 'fs';
import { basename, dirname, join, relative, resolve, sep } from 'path';
import { git } from '../system';

/** Returns where a path is, in the form of `Source`. The path needn't exist: it may be one of a git revision. */
export function locationOf(path: string): { location: string; account?: string } {
  const absolute = withoutLinks(resolve(path));
  let folder = absolute;
  while (!existsSync(join(folder, '.git')) && dirname(folder) !== folder) {
    folder = dirname(folder);
  }
  const [repository, account] = existsSync(join(folder, '.git')) ? originAt(folder) : [];
  const location = repository ? within(`git:${repository}`, folder, absolute) : absolute.split(sep).join('/');
  return { location, account };
}

/** Returns the location of a file, given that of a folder around it. */
export function within(location: string, folder: string, file: string): string {
  return [location, ...relative(folder, file).split(sep).filter(Boolean)].join('/');
}

function withoutLinks(path: string): string {
  return existsSync(path) || dirname(path) === path
    ? realpathSync(path) : join(withoutLinks(dirname(path)), basename(path));
}

/** Returns the last two parts of the origin's URL, without credentials. Mirrors and forks differ in the account. */
function originAt(folder: string): [repository?: string, account?: string] {
  const path = git(folder, 'config', 'remote.origin.url')?.toLowerCase().replace(/(\/?\.git)?\/?$/, '') ?? '';
  const [, account, repository] = /(?:([\w.-]+)[/:])?([\w.-]+)$/.exec(path) ?? [];
  return [repository, account];
}
