import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { run, runScript } from '../system';
import { InputError, Terminal } from '../terminal';
import { git, hasCommit, isCommitName } from './git';

/** The files that decide what is in `node_modules`. */
const LOCK_FILES = ['package-lock.json', 'npm-shrinkwrap.json', 'yarn.lock', 'pnpm-lock.yaml'];
const GIT_SECONDS = 600;

/** Runs `work` in a temporary copy of a project at a commit, with its dependencies. The index stays as it is. */
export async function withCheckout<T>(
  project: string, commit: string, warn: Terminal['warn'], work: (folder: string) => Promise<T>,
): Promise<T> {
  const root = git(project, 'rev-parse', '--show-toplevel');
  if (root === undefined) {
    throw new InputError(`${project} is in no git repository: run the command in a clone of the project`);
  }
  await fetchIfMissing(root, commit, warn);
  const temporary = mkdtempSync(join(tmpdir(), 'checkout-'));
  try {
    const [tree, env] = [join(temporary, 'tree'), { ...process.env, GIT_INDEX_FILE: join(temporary, 'index') }];
    for (const args of [['read-tree', commit], ['checkout-index', '--all', `--prefix=${tree}/`]]) {
      const { code, stderr } = await run('git', ['-C', root, ...args], { env, seconds: GIT_SECONDS });
      if (code !== 0) {
        throw new InputError(`git can't check out ${commit}: ${stderr.trim()}`);
      }
    }
    const folder = join(tree, git(project, 'rev-parse', '--show-prefix')!);
    if (!existsSync(join(folder, 'package.json'))) {
      throw new InputError(`the commit ${commit} doesn't have the project: name one that does with --revision`);
    }
    await install(project, folder, warn);
    return await work(folder);
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

async function fetchIfMissing(root: string, commit: string, warn: Terminal['warn']): Promise<void> {
  if (hasCommit(root, commit)) {
    return;
  }
  warn(`fetching the commit ${commit} from origin`);
  // a depth would make a complete clone shallow
  const depth = git(root, 'rev-parse', '--is-shallow-repository') === 'true' ? ['--depth=1'] : [];
  const args = ['-C', root, 'fetch', '--quiet', '--no-tags', '--no-write-fetch-head', ...depth, 'origin', commit];
  const { stderr } = isCommitName(commit) ? await run('git', args, { seconds: GIT_SECONDS }) : { stderr: '' };
  if (!hasCommit(root, commit)) {
    throw new InputError(`this clone lacks the commit ${commit}, and can't fetch it (${stderr.trim().split('\n')[0]}): `
      + 'fetch or push it, or name a commit with the same program with --revision');
  }
}

async function install(project: string, folder: string, warn: Terminal['warn']): Promise<void> {
  const read = (from: string, file: string): string | undefined =>
    existsSync(join(from, file)) ? readFileSync(join(from, file), 'utf8') : undefined;
  const locks = LOCK_FILES.filter((file) => read(folder, file) !== undefined);
  const changed = (locks.length > 0 ? locks : ['package.json'])
    .find((file) => read(folder, file) !== read(project, file));
  if (changed === undefined) {
    symlinkSync(join(project, 'node_modules'), join(folder, 'node_modules'), 'junction');
    return;
  }
  warn(`${changed} has changed since, so npm ci installs the dependencies of then in a temporary folder`);
  const { code, output } = await runScript('npm ci --include=dev --no-audit --no-fund', folder);
  if (code !== 0) {
    output.forEach((line) => warn(line));
    throw new InputError('npm ci has failed: check out that commit, install its dependencies, and deploy it');
  }
}
