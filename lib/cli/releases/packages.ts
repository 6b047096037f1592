import { existsSync, readFileSync, symlinkSync } from 'fs';
import { join } from 'path';
import { runScript } from '../system';
import { InputError, Terminal } from '../terminal';

const NPM_CI = 'npm ci --include=dev --prefer-offline --no-audit --no-fund';
/** The files that decide what is in `node_modules`, each with the command that installs exactly that. */
const INSTALLERS = new Map([
  ['package-lock.json', NPM_CI],
  ['npm-shrinkwrap.json', NPM_CI],
  ['pnpm-lock.yaml', 'pnpm install --frozen-lockfile --prod=false --prefer-offline --config.strict-dep-builds=false'],
  ['yarn.lock', 'yarn install --frozen-lockfile'],
]);

/**
 * Returns the file by which a copy needs other packages than the repository at `root` has, if there is one.
 * `prefix`: the path of the project in both.
 */
export function changedLockFile(root: string, copy: string, prefix: string): string | undefined {
  const file = join(...lockFileIn(copy, prefix) ?? [prefix, 'package.json']);
  const isSame = existsSync(join(root, file)) && readFileSync(join(root, file)).equals(readFileSync(join(copy, file)));
  return isSame ? undefined : file;
}

/** Lets a copy use the installed packages of the project, and of a workspace around it. */
export function linkInstalled(root: string, copy: string, prefix: string): void {
  foldersAround(prefix).map((folder) => join(folder, 'node_modules'))
    .filter((path) => existsSync(join(root, path)) && !existsSync(join(copy, path)))
    .forEach((path) => symlinkSync(join(root, path), join(copy, path), 'junction'));
}

/** Installs the packages of a copy with the tool of its lock file. */
export async function install(copy: string, prefix: string, changed: string, warn: Terminal['warn']): Promise<void> {
  const [folder, file] = lockFileIn(copy, prefix) ?? [prefix, ''];
  const command = INSTALLERS.get(file) ?? 'npm install --include=dev --no-audit --no-fund';
  const name = command.split(' ', 2).join(' ');
  warn(`${changed} has changed since, so ${name} installs the dependencies of then in a temporary folder`);
  const { code, output } = await runScript(command, join(copy, folder));
  if (code !== 0) {
    output.forEach((line) => warn(line));
    throw new InputError(`${name} has failed: check out that commit, install its dependencies, and deploy it`);
  }
}

function lockFileIn(copy: string, prefix: string): [folder: string, file: string] | undefined {
  return foldersAround(prefix)
    .flatMap((folder) => [...INSTALLERS.keys()].map((file): [string, string] => [folder, file]))
    .find((path) => existsSync(join(copy, ...path)));
}

/** Returns a path of git and its parents, the nearest first. */
function foldersAround(prefix: string): string[] {
  const names = prefix.split('/').filter(Boolean);
  return [...names.map((_, i) => join(...names.slice(0, names.length - i))), '.'];
}
