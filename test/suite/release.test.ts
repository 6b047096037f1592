import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, plan } from '../e2e/runner/plan';
import { checkNoFailureIsLost } from '../e2e/runner/record';
import { obstacles } from '../e2e/runner/release';

const ALL = plan();
const PASSED = { passed: 1, failed: [], skipped: [], seconds: 100, version: '1.0.0', commit: 'c' };
const [ORDINARY, SMOKE, UPGRADE] = ['mysql-9.7 07-update', 'mysql-9.7 01-up', 'mysql-9.7 33-upgrade'];
const CANDIDATE = { previous: 'last', isCurrent: (_: unknown, commit: string) => commit === 'c' };

test.each([
  [ORDINARY, { version: '0.9.0', commit: 'b' }, []],
  [ORDINARY, { skipped: ['x'] }, []],
  [ORDINARY, { failed: ['x'] }, ['failed']],
  [ORDINARY, { unexplained: ['x'] }, ['flaky']],
  [SMOKE, { settings: ['E2E_REPEATS=3'] }, []],
  [SMOKE, { commit: 'b' }, ['stale']],
  [SMOKE, { skipped: ['x'] }, ['never run']],
  [SMOKE, { passed: 0 }, ['not applicable']],
  [SMOKE, { settings: ['E2E_MYSQL_IMAGE=mysql:9'] }, ['other settings']],
  [UPGRADE, {}, []],
  [UPGRADE, { commit: 'b' }, ['stale']],
  [UPGRADE, { settings: ['E2E_BEFORE=last'] }, []],
  [UPGRADE, { settings: ['E2E_BEFORE=HEAD'] }, ['other settings']],
])('%s with %j prevents the release as %j', (name, change, reasons) => {
  const lines = obstacles(ALL.filter((run) => run.name === name), { [name]: { ...PASSED, ...change } }, CANDIDATE);

  expect(lines.map((line) => line.replace(name, '').trim())).toEqual(reasons);
});

test('a release needs the start of each series with a stand-in, the project of init, and the round', () => {
  const missing = obstacles(ALL, {}, CANDIDATE).map((line) => line.replace(/^never run +/, ''));

  expect(missing).toEqual(expect.arrayContaining(['mysql-8.4 01-up', 'mysql-9.7 06-outage',
    'postgresql-18 starter/production', 'postgresql-18 tasks/run', 'postgresql-18 bad-day/undo',
    ...['postgresql-18', 'mysql-9.7', 'rabbitmq-4.3', 'valkey-9.1'].map((target) => `${target} 33-upgrade`)]));
  expect(missing.filter((name) => name === ORDINARY || name.startsWith('rabbitmq-4.4'))).toEqual([]);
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
