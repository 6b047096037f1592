import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Inputs } from '../e2e/runner/inputs';
import { ROOT, plan } from '../e2e/runner/plan';
import { checkNoFailureIsLost, readRecord, stateOf } from '../e2e/runner/record';
import { obstacles } from '../e2e/runner/release';

const ALL = plan();
const PASSED = { passed: 1, failed: [], skipped: [], seconds: 100, version: '1.0.0', commit: 'c', digest: 'old' };
const [ORDINARY, SMOKE, NETBOX] = ['mysql-9.7 06-outage', 'mysql-9.7 01-up', 'postgresql-18 real/36-netbox'];
const CANDIDATE = { version: '1.0.0', digest: () => 'now', isUnchangedSince: (commit: string) => commit === 'c' };

test.each([
  [ORDINARY, {}, []],
  [ORDINARY, { passed: 0 }, []],
  [ORDINARY, { failed: ['x'] }, ['failed']],
  [ORDINARY, { unexplained: ['x'] }, ['flaky']],
  [ORDINARY, { skipped: ['x'] }, ['never run']],
  [ORDINARY, { version: '0.9.0' }, ['from 0.9.0']],
  [ORDINARY, { commit: 'c-dirty' }, ['uncommitted']],
  [ORDINARY, { version: '0.9.0', digest: 'now' }, []],
  [ORDINARY, { commit: 'b' }, ['stale']],
  [ORDINARY, { settings: ['E2E_REPEATS=3'] }, []],
  [ORDINARY, { settings: ['E2E_BEFORE=HEAD'], digest: 'now' }, ['other settings']],
  [SMOKE, {}, ['stale']],
  [SMOKE, { digest: 'now' }, []],
  [NETBOX, { skipped: ['x'] }, []],
  [NETBOX, { failed: ['x'] }, ['failed']],
  [NETBOX, { skipped: ['x'], unexplained: ['x'] }, ['never run']],
])('%s with %j prevents the release as %j', (name, change, reasons) => {
  const lines = obstacles(ALL.filter((run) => run.name === name), { [name]: { ...PASSED, ...change } }, CANDIDATE);

  expect(lines.map((line) => line.replace(name, '').trim())).toEqual(reasons);
});

test('only the six files without stand-ins need no result', () => {
  expect(obstacles(ALL, {}, CANDIDATE)).toHaveLength(ALL.length - 6);
});

test('no file has stopped applying to an engine, which the release would accept', () => {
  const results = readRecord();

  expect(Object.keys(results).filter((name) => stateOf(results[name]) === 'not applicable'))
    .toEqual(['valkey-9.1 45-documented-commands', 'valkey-9.1 46-incomplete-image']);
});

test('the scenarios of a file include those that it imports', () => {
  const inputs = new Inputs(new Map(Object.entries({
    'test/e2e/wrapper.test.ts': 'import \'./life\'; import \'./helper\';',
    'test/e2e/life.ts': 'import \'./update\';\n  scenario(title, body);',
    'test/e2e/update.ts': 'scenarioIf(condition, reason, title, body);',
    'test/e2e/helper.ts': 'export const seconds = 1;',
    'test/e2e/other.ts': 'scenario(title, body);',
  })));

  expect(inputs.scenarioFiles({ ...ALL[0], file: 'wrapper.test.ts' }))
    .toEqual(['test/e2e/wrapper.test.ts', 'test/e2e/life.ts', 'test/e2e/update.ts']);
});

test('a file that is gone takes no unexplained failure with it', () => {
  const flaky = { ...PASSED, unexplained: ['x'] };

  expect(() => checkNoFailureIsLost(ALL, { [ORDINARY]: flaky, gone: PASSED })).not.toThrow();
  expect(() => checkNoFailureIsLost(ALL, { gone: flaky })).toThrow('rename or remove its line');
});

test('the changelog, from which results get their version, has a section for that of the package', () => {
  const read = (name: string) => readFileSync(join(ROOT, name), 'utf8');

  expect(read('CHANGELOG.md')).toContain(`\n## [${JSON.parse(read('package.json')).version}]`);
});
