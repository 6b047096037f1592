// The command line of .ci/suite.
import { parseArgs } from 'node:util';
import { RELEASES } from '../../released/release';
import { filesOf } from './copy-checkout';
import { FrozenCopy, keepLog } from './frozen-copy';
import { listing } from './listing';
import { comparedWith, isUncommitted, originOf, timesOfCommits } from './origin';
import { ROOT, Run, plan } from './plan';
import {
  Results, STATES, checkNoFailureIsLost, isSkipped, readRecord, resultsOf, stateOf, withCause, writeRecord,
} from './record';
import { isRequired, obstacles } from './release';
import { due, round } from './round';
import { ofLevels, select, shardOf } from './select';
import { summaryOf } from './summary';

const [ALL, isCurrent] = [plan(), comparedWith()];

/** Returns whether nothing is due or flaky. */
function printStatus(runs: Run[], results: Results): boolean {
  const states = runs.map((run) => stateOf(results[run.name], (commit) => isCurrent(run, commit)));
  runs.forEach(({ name, level }, index) => console.log(`${states[index].padEnd(15)}${level.padEnd(9)}${name}`));
  console.log(`\n${summaryOf(runs, results)}\n`);
  const seconds = runs.reduce((sum, { name }) => sum + (results[name]?.seconds ?? 0), 0);
  console.log(`these results took ${(seconds / 3600).toFixed(1)} hours`);
  console.log(STATES.map((state) => `${states.filter((one) => one === state).length} ${state}`).join(', '));
  return due(runs, results, isCurrent).length === 0 && !states.includes('flaky');
}

/** Returns whether the results allow a release. */
function printObstacles(runs: Run[], results: Results): boolean {
  const lines = obstacles(runs, results, { previous: RELEASES[RELEASES.length - 1], isCurrent });
  lines.forEach((line) => console.log(line));
  console.log(`a release needs ${runs.filter(isRequired).length} results, and ${lines.length} prevent it`);
  return lines.length === 0;
}

/** Returns whether something has run, if anything was due, and nothing has failed or lacked the time. */
async function runAll(runs: Run[], minutes: number): Promise<boolean> {
  const copy = await FrozenCopy.of(filesOf(ROOT));
  // the checkout may have changed while it was copied
  const origin = originOf(copy.folder);
  if (isUncommitted(origin)) console.log('the tree has uncommitted changes: its results are marked, and remain due');
  const { obtained, postponed } = await round(runs, minutes * 60, {
    origin,
    now: () => performance.now() / 1000,
    prepare: (run) => copy.prepare(run),
    execute: (run) => copy.execute(run),
    recorded: ({ name }) => readRecord()[name],
    save: (run, result) => {
      writeRecord({ ...readRecord(), [run.name]: result });
      console.log(`${stateOf(result).padEnd(15)}${run.name} (${result.seconds} s)${result.failed.length ? `, see ${keepLog(run)}` : ''}`);
      result.failed.forEach((title) => console.log(`  ${title}`));
    },
  }).finally(() => copy.close());
  postponed.forEach(({ name }) => console.log(`${'no time'.padEnd(15)}${name}`));
  const failures = obtained.filter(({ failed }) => failed.length).length;
  const ran = obtained.filter((result) => !isSkipped(result)).length;
  console.log(`${ran} of ${runs.length} files have run, and ${failures} have failed`);
  copy.needs.failed.forEach((need) => console.log(`".ci/provide ${need}" has failed`));
  return failures + postponed.length + copy.needs.failed.length === 0 && (ran > 0 || runs.length === 0);
}

async function main(): Promise<boolean> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: 'string' },
      shard: { type: 'string' },
      level: { type: 'string' },
      cause: { type: 'string' },
      again: { type: 'boolean' },
      status: { type: 'boolean' },
      release: { type: 'boolean' },
      list: { type: 'boolean' },
    },
  });
  const runs = shardOf(select(ofLevels(ALL, values.level), positionals), values.shard);
  if (values.list) {
    await new Promise((resolve) => process.stdout.write(`${listing(runs)}\n`, resolve));
    return true;
  }
  checkNoFailureIsLost(ALL, readRecord());
  if (values.release) return printObstacles(runs, readRecord());
  if (values.cause !== undefined) {
    writeRecord(withCause(readRecord(), runs, values.cause));
    return true;
  }
  const [results, minutes] = [resultsOf(ALL, readRecord()), Number(values.minutes ?? Infinity)];
  if (!(minutes > 0)) throw new Error(`--minutes must be a positive number, got '${values.minutes}'`);
  writeRecord(results);
  if (values.status) return printStatus(runs, results);
  runs.filter(({ name }) => stateOf(results[name]) === 'flaky')
    .forEach(({ name }) => console.log(`${name} is flaky until you name the cause of its failure with --cause`));
  return runAll(due(runs, results, values.again ? () => false : isCurrent, timesOfCommits()), minutes);
}

main().then((isFine) => process.exit(isFine ? 0 : 1), (error: Error) => {
  console.error(error.message);
  process.exit(2);
});
