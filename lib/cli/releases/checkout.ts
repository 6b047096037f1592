import { existsSync, mkdtempSync, rmSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { git, run } from '../system';
import { InputError, Terminal } from '../terminal';
import { hasCommit, isCommitName } from './git';
import { changedLockFile, install, linkInstalled } from './packages';

const GIT_SECONDS = 600;
/** An entry of `git ls-tree -z` with the commit and the path of a submodule. */
const SUBMODULE = /(?<=^|\0)160000 commit (\w+)\t([^\0]+)/g;

/** What to do in a copy of a project. */
export interface Visit<T> {
  run(folder: string): Promise<T>;
  /** Whether a result is known to be right. The installed packages are then tried first, which needs no registry. */
  isRight?(result: T): boolean;
}

/** Runs a visit in a temporary copy of a project at a commit, with its dependencies. The index stays as it is. */
export async function withCheckout<T>(
  project: string, commit: string, warn: Terminal['warn'], visit: Visit<T>,
): Promise<T> {
  const root = git(project, 'rev-parse', '--show-toplevel');
  if (root === undefined) {
    throw new InputError(`${project} is in no git repository: run the command in a clone of the project`);
  }
  const prefix = git(project, 'rev-parse', '--show-prefix')!;
  const temporary = mkdtempSync(join(tmpdir(), 'checkout-'));
  const copy = async (name: string): Promise<string> => {
    const tree = join(temporary, name);
    await checkOut(root, commit, tree, join(temporary, 'index'), warn);
    if (!existsSync(join(tree, prefix, 'package.json'))) {
      throw new InputError(`the commit ${commit} doesn't have the project: name one that does with --revision`);
    }
    return tree;
  };
  try {
    const linked = await copy('linked');
    const changed = changedLockFile(root, linked, prefix);
    linkInstalled(root, linked, prefix);
    if (changed === undefined) {
      return await visit.run(join(linked, prefix));
    }
    // the program of then may fail with the packages of now
    const result = visit.isRight && await visit.run(join(linked, prefix)).catch(() => undefined);
    if (result !== undefined && visit.isRight!(result)) {
      return result;
    }
    // an installation would empty the linked folders
    const own = await copy('own');
    await install(own, prefix, changed, warn);
    return await visit.run(join(own, prefix));
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/** Writes the files of a commit, with those of the submodules that this clone has. */
async function checkOut(
  root: string, commit: string, tree: string, index: string, warn: Terminal['warn'],
): Promise<void> {
  await fetchIfMissing(root, commit, warn);
  const options = { env: { ...process.env, GIT_INDEX_FILE: index }, seconds: GIT_SECONDS };
  const call = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await run('git', ['-C', root, ...args], options);
    if (code !== 0) {
      throw new InputError(`git can't check out ${commit}: ${stderr.trim()}`);
    }
    return stdout;
  };
  await call('read-tree', commit);
  await call('checkout-index', '--all', `--prefix=${tree}/`);
  for (const [, recorded, path] of (await call('ls-tree', '-r', '-d', '-z', commit)).matchAll(SUBMODULE)) {
    if (existsSync(join(root, path, '.git'))) {
      await checkOut(join(root, path), recorded, join(tree, path), index, warn);
    }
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
