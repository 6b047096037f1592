// The command line of `npm run test:e2e`, which runs scenarios from the checkout and records nothing.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Needs } from './needs';
import { BENCHMARKS, ROOT, Run, plan, variablesOf } from './plan';
import { isSkipped, outcomeOf } from './record';
import { select } from './select';

/** The runs of each call of jest. Those that share an app have one. */
function batchesOf(runs: Run[]): Run[][] {
  const keyOf = ({ name, target, setUp }: Run): string => (setUp ? name : target);
  return [...new Set(runs.map(keyOf))].map((key) => runs.filter((run) => keyOf(run) === key));
}

/** Returns whether all selected files have run and passed. */
function main(folder: string): boolean {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    strict: false,
    options: { testNamePattern: { type: 'string', short: 't' }, outputFile: { type: 'string' } },
  });
  const { smoke, benchmarks, 'no-provide': isProvided, outputFile, ...forJest } = values;
  const { E2E_ENGINE, E2E_SERIES } = process.env;
  const engines = E2E_SERIES ? `${E2E_ENGINE ?? 'postgresql'}-${E2E_SERIES}` : E2E_ENGINE;
  const planned = plan(benchmarks ? BENCHMARKS : undefined).filter((run) => run.level === 'smoke' || !smoke);
  const selected = select(planned, [...positionals, ...engines ? [engines] : []]);
  if (outputFile && batchesOf(selected).length > 1) throw new Error('--outputFile needs files that share one app');

  const report = outputFile ? resolve(String(outputFile)) : join(folder, 'report.json');
  const options = Object.entries({ ...forJest, config: 'test/e2e/jest.config.js', json: true, outputFile: report })
    .map(([name, value]) => (value === true ? `--${name}` : `--${name}=${value}`));
  const needs = new Needs(ROOT, folder);
  const runs = selected.filter((run) => isProvided || needs.provide(run));
  let [isFine, passed] = [runs.length === selected.length, 0];
  for (const batch of batchesOf(runs)) {
    console.log(`running ${batch.map(({ name }) => name).join(', ')}`);
    const env = { ...needs.variablesOf(batch), ...process.env, ...variablesOf(batch) };
    rmSync(report, { force: true }); // jest can exit with 0 without writing one
    const { status } = spawnSync('node_modules/.bin/jest', options, { cwd: ROOT, env, stdio: 'inherit' });
    isFine &&= status === 0;
    for (const file of status === 0 ? JSON.parse(readFileSync(report, 'utf8')).testResults : []) {
      const outcome = outcomeOf({ success: true, testResults: [file] });
      passed += outcome.passed;
      if (values.testNamePattern || !isSkipped(outcome)) continue;
      console.log(`nothing has run in ${file.name}: ${outcome.skipped.join('; ')}`);
      isFine = false;
    }
  }
  if (isFine && passed === 0) throw new Error('no scenario has run: each lacks a requirement, or has another title');
  return isFine;
}

const temporary = mkdtempSync(join(tmpdir(), 'e2e-'));
try {
  process.exitCode = main(temporary) ? 0 : 1;
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 2;
} finally {
  rmSync(temporary, { recursive: true });
}
