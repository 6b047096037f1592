import { git } from '../system';

/** Returns the commit that a revision names in the repository around a folder, if there is one. */
export function commitCalled(folder: string, revision: string): string | undefined {
  return git(folder, 'rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`);
}

/** Returns the time of the commit that is checked out, in seconds. */
export function committedAt(folder: string): number | undefined {
  return Number(git(folder, 'log', '-1', '--no-show-signature', '--format=%ct')) || undefined;
}

/** Whether a value of the history is the name of a commit, and the repository around a folder has that commit. */
export function hasCommit(folder: string, commit = ''): boolean {
  return isCommitName(commit) && git(folder, 'cat-file', '-e', `${commit}^{commit}`) !== undefined;
}

/** Each user of `deploy` can change the history, so nothing else of it becomes an argument of git. */
export const isCommitName = (commit: string): boolean => /^[0-9a-f]{40,64}$/.test(commit);
