import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROOT, Run } from './plan';
import { subjectOf } from './subjects';

/** What the runner itself writes is no change of the tree. */
const RECORD = 'test/e2e/record.json';

/** The library with its build and its packages, and the example apps. */
const CODE = /^(lib|apps|imports|scripts)\/|^package(-lock)?\.json$/;

/** The engine whose folder has a file. */
const OF_ENGINE = /^lib\/(?:engines|programs\/cdk8s_patterns)\/(postgresql|mysql|rabbitmq|valkey)\//;

/** The variables that change what a scenario shows. */
const SETTINGS =
  /^E2E_(CLI|MEMBERS|REPEATS|PER_SECOND|MAX_REQUESTS|BUSY|STORE_OUTAGE_SECONDS|MEBIBYTES|BEFORE|\w+_IMAGE)$/;

/** The code and the settings that a result is from. */
export interface Origin {
  /** The newest version in the changelog, which is the one in development. */
  readonly version: string;
  /** It ends with `-dirty` if the tree had uncommitted changes or new files. */
  readonly commit: string;
  /** Those that the caller has set, such as `E2E_PER_SECOND=20`. */
  readonly settings?: string[];
}

const versionIn = (changelog: string): string | undefined => /^## \[(.+?)\]/m.exec(changelog)?.[1];
const versionOf = (checkout: string): string => versionIn(readFileSync(join(checkout, 'CHANGELOG.md'), 'utf8'))!;

export const isUncommitted = ({ commit }: Origin): boolean => commit.endsWith('-dirty');

export function originOf(checkout = ROOT, env = process.env): Origin {
  const git = (...words: string[]): string => execFileSync('git', words, { cwd: checkout, encoding: 'utf8' }).trim();
  const changes = git('status', '--porcelain', '--', '.', `:!${RECORD}`);
  const settings = Object.keys(env).filter((name) => SETTINGS.test(name)).sort()
    .map((name) => `${name}=${name === 'E2E_CLI' ? basename(env[name]!) : env[name]}`);
  return {
    version: versionOf(checkout),
    commit: `${git('rev-parse', '--short=8', 'HEAD')}${changes && '-dirty'}`,
    ...settings.length > 0 && { settings },
  };
}

/** Whether the result of a run at this commit still holds for the checkout. */
export type IsCurrent = (run: Run, commit: string) => boolean;

/** Whether a changed file is of an engine that the run doesn't start. */
function isOfOtherEngine(name: string, { target }: Run): boolean {
  const engine = OF_ENGINE.exec(name)?.[1];
  // RabbitMQ's example app has a PostgreSQL
  const started = target.startsWith('rabbitmq') ? `${target} postgresql` : target;
  return engine !== undefined && !started.includes(engine);
}

/** Whether a change of this file makes the result of the run stale. */
function matters(name: string, run: Run): boolean {
  if (name === `test/e2e/${run.file}`) return true;
  if (run.level === 'smoke') return CODE.test(name) && !isOfOtherEngine(name, run);
  return run.level === 'subject' && subjectOf(run).some((path) => name.startsWith(path));
}

/**
 * A result of the round is stale with the next version, and each other one after a change that matters. A commit that
 * git doesn't know, such as a `-dirty` one, isn't current.
 */
export function comparedWith(checkout = ROOT): IsCurrent {
  const answers = new Map<string, string | undefined>();
  const git = (...words: string[]): string | undefined => answers.getOrInsertComputed(words.join(' '), () => {
    const { status, stdout } = spawnSync('git', words, { cwd: checkout, encoding: 'utf8' });
    return status === 0 ? stdout : undefined;
  });
  return (run, commit) => {
    const changes = git('diff', '--name-only', '--no-renames', commit, '--')?.split('\n');
    if (changes === undefined || changes.some((name) => matters(name, run))) return false;
    return run.level !== 'round' || versionIn(git('show', `${commit}:CHANGELOG.md`) ?? '') === versionOf(checkout);
  };
}

/** Returns the time of a commit in seconds, and 0 for one that git doesn't know. */
export function timesOfCommits(checkout = ROOT): (commit: string) => number {
  const log = execFileSync('git', ['log', '--format=%H %ct'], { cwd: checkout, encoding: 'utf8' }).split('\n');
  return (commit) => Number(log.find((line) => line.startsWith(commit.replace(/-dirty$/, '')))?.split(' ')[1] ?? 0);
}
