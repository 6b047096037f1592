import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { alertState } from '../e2e/helpers/prometheus';
import { copyCheckout, filesOf } from '../e2e/runner/copy-checkout';
import { comparedWith, originOf, timesOfCommits } from '../e2e/runner/origin';
import { summaryOf } from '../e2e/runner/summary';
import { ROOT, plan } from '../e2e/runner/plan';
import { Outcome, Results, following, isSkipped, outcomeOf, stateOf, withCause } from '../e2e/runner/record';
import { due, round } from '../e2e/runner/round';
import { inFolder } from '../output';

const ALL = plan();
const PASSED = { passed: 1, failed: [], skipped: [], seconds: 100, version: '1.0.0', commit: 'c' };
const FAILED = { ...PASSED, failed: ['loses no row'] };
const runsOf = (results: Results) => Object.keys(results).map((name) => ({ ...ALL[0], name }));

describe('the result of a file', () => {
  const report = (success: boolean, ...scenarios: string[][]) =>
    ({ success, testResults: [{ assertionResults: scenarios.map(([status, title = 'x']) => ({ status, title })) }] });

  test.each([
    ['passed', report(true, ['passed'], ['pending', 'x (not applicable: y)'])],
    ['not applicable', report(true, ['pending', 'x (not applicable: y)'])],
    ['never run', report(true, ['passed'], ['pending', 'x (skipped: no store)'])],
    ['never run', report(true, ['pending'])],
    ['failed', report(false, ['passed'], ['failed'], ['pending'])],
    ['failed', report(false, ['passed'])],
    ['failed', undefined],
  ])('is "%s" for %j', (state, json) => {
    expect(stateOf({ ...PASSED, ...outcomeOf(json) })).toBe(state);
  });

  test.each([
    [true, report(true, ['pending'])],
    [false, report(true, ['pending'], ['passed'])],
    [false, report(true, ['pending', 'x (not applicable: y)'])],
  ])('is wholly skipped: %s for %j', (expected, json) => {
    expect(isSkipped(outcomeOf(json))).toBe(expected);
  });

  test('is no pass if a scenario has left out an alert', async () => {
    const outcome = outcomeOf(report(true, ['passed']), `e2e 62: ${await alertState('Backlog', 'firing')}`);

    expect(stateOf({ ...PASSED, ...outcome })).toBe('never run');
  });

  test('stays flaky at another commit too, until the cause is named', () => {
    const flaky = following(following(following(undefined, FAILED), PASSED), { ...PASSED, commit: 'd' });
    const explained = following(withCause({ flaky }, runsOf({ flaky }), 'a race').flaky, PASSED);

    expect([stateOf(flaky), flaky.unexplained]).toEqual(['flaky', ['c: loses no row']]);
    expect([stateOf(explained), explained.causes]).toEqual(['passed', ['a race']]);
  });

  test('is still failed when only its cause is named', () => {
    const results = { failed: following(undefined, FAILED) };

    expect(stateOf(withCause(results, runsOf(results), 'a race').failed)).toBe('failed');
  });

  test.each([0, 2])('gets no cause that is for %d files', (files) => {
    const results = Object.fromEntries(ALL.slice(0, files).map(({ name }) => [name, following(undefined, FAILED)]));

    expect(() => withCause(results, ALL, 'a race')).toThrow(`got ${files}`);
  });
});

describe('a round', () => {
  test('continues with what has failed, has never run, is stale, and has lacked a requirement', () => {
    const results = { passed: PASSED, partial: { ...PASSED, skipped: ['x'] }, stale: { ...PASSED, commit: 'old' }, never: undefined, failed: FAILED };

    expect(due(runsOf(results), results, (_, commit) => commit === 'c').map(({ name }) => name))
      .toEqual(['failed', 'never', 'stale', 'partial']);
  });

  test('gets to each file in a series of limited rounds, although each commit outdates all results', () => {
    const results = Object.fromEntries(['a', 'b', 'c', 'd', 'e'].map((name) => [name, { ...PASSED, commit: '0' }]));

    const started = ['1', '2', '3'].flatMap((commit) => {
      const names = due(runsOf(results), results, () => false, Number).slice(0, 2).map(({ name }) => name);
      names.forEach((name) => Object.assign(results[name], { commit }));
      return names;
    });

    expect(started.join('')).toBe('abcdea');
  });

  /** Each file takes 200 seconds. */
  async function roundOf(results: Results, seconds: number, outcome: () => Outcome) {
    let time = 0;
    const { postponed } = await round(runsOf(results), seconds, {
      origin: { version: '1.0.0', commit: 'd' },
      now: () => time,
      prepare: async ({ name }) => name !== 'unprovided',
      execute: async () => {
        time += 200;
        return outcome();
      },
      recorded: ({ name }) => results[name],
      save: ({ name }, result) => Object.assign(results, { [name]: result }),
    });
    return postponed.map(({ name }) => name);
  }

  test('records a file that hangs beyond the end of the time as failed', async () => {
    const results = { hanging: PASSED };

    await roundOf(results, 150, () => outcomeOf(undefined));

    expect(stateOf(results.hanging)).toBe('failed');
  });

  test('starts nothing that doesn\'t fit or lacks a need', async () => {
    const long = { ...PASSED, seconds: 900 };
    const results = { first: PASSED, long, unprovided: PASSED, second: PASSED, late: PASSED };
    const failed = { ...FAILED, seconds: 200, level: 'smoke', commit: 'd', unexplained: ['d: loses no row'] };

    expect(await roundOf(results, 450, () => FAILED)).toEqual(['long', 'late']);
    expect(results).toEqual({ first: failed, long, unprovided: PASSED, second: failed, late: PASSED });
  });

  test('keeps the failures and causes that another command records meanwhile', async () => {
    const [results, added] = [{ file: PASSED }, { unexplained: ['c: loses no row'], causes: ['The disk was full.'] }];

    await roundOf(results, Infinity, () => {
      Object.assign(results, { file: { ...FAILED, ...added } });
      return PASSED;
    });

    expect(results.file).toMatchObject({ failed: [], ...added });
  });
});

// `npm test` also runs in an archive of the sources, and without git
const IS_CHECKOUT = spawnSync('git', ['ls-files', '--error-unmatch', 'package.json'], { cwd: ROOT }).status === 0;
const COMMIT = 'git add . && git -c user.name=a -c user.email=a@example.com commit -m';

(IS_CHECKOUT ? test : test.skip)('the files of a checkout include a symbolic link to a folder', () => {
  expect(filesOf(ROOT)).toContain('test/programs/cdk8s_patterns');
});

(IS_CHECKOUT ? test : test.skip)('a new file is an uncommitted change, and the record is none', () => inFolder((folder) => {
  writeFileSync(join(folder, 'CHANGELOG.md'), '## [2.0.0] - unreleased\n## [1.0.0]\n');
  spawnSync(`git init && ${COMMIT} First`, { cwd: folder, shell: true });
  mkdirSync(join(folder, 'test/e2e'), { recursive: true });
  const [before, after] = ['record.json', 'new.ts'].map((name) => {
    writeFileSync(join(folder, 'test/e2e', name), '');
    return originOf(folder, {});
  });

  expect(after).toEqual({ version: '2.0.0', commit: `${before.commit}-dirty` });
}));

(IS_CHECKOUT ? test : test.skip).each([
  ['lib/a.ts', false], ['apps/a.ts', false], ['package-lock.json', false], [`test/e2e/${ALL[0].file}`, false],
  ['CHANGELOG.md', true], ['test/e2e/record.json', true], ['test/e2e/other.test.ts', true],
])('after a change of %s, a result is current: %s', (name, expected) => inFolder((cwd) => {
  const change = `echo >> ${name} && ${COMMIT} Change`;
  spawnSync(`git init && mkdir -p lib apps test/e2e && ${change} && ${change}`, { cwd, shell: true });
  const isCurrent = comparedWith(cwd);

  expect(['HEAD~', 'HEAD', 'HEAD-dirty', '00000000'].map((commit) => isCurrent(ALL[0], commit)))
    .toEqual([expected, true, false, false]);
}));

(IS_CHECKOUT ? test : test.skip).each([
  ['lib/a.ts', true], ['test/e2e/05-partition.test.ts', false], ['test/e2e/valkey/mutation/fence.test.ts', false],
])('after a change of %s, the result of a mutation is current: %s', (name, expected) => inFolder((cwd) => {
  const change = `echo >> ${name} && ${COMMIT} Change`;
  spawnSync(`git init && mkdir -p lib test/e2e/valkey/mutation && ${change} && ${change}`, { cwd, shell: true });

  expect(comparedWith(cwd)(ALL.find((run) => run.name.endsWith('mutation/fence'))!, 'HEAD~')).toBe(expected);
}));

(IS_CHECKOUT ? test : test.skip).each([
  ['lib/cli/help.ts', 'a', [false, true, true]],
  ['lib/replicated/pooler/pooler.ts', 'a', [false, true, false]],
  ['CHANGELOG.md', '## [2.0.0]', [true, false, true]],
  ['test/e2e/05-partition.test.ts', 'a', [true, false, true]],
])('after %s gets %j, the results of the three levels are current: %j', (name, text, expected) => inFolder((cwd) => {
  const first = `git init && echo '## [1.0.0]' > CHANGELOG.md && ${COMMIT} First`;
  const change = `mkdir -p ${dirname(name)} && echo '${text}' > ${name} && ${COMMIT} Change`;
  spawnSync(`${first} && ${change}`, { cwd, shell: true });
  const runs = ['01-up', '05-partition', 'pooler/76-pooler']
    .map((file) => ALL.find((run) => run.name === `postgresql-18 ${file}`)!);

  expect(runs.map((run) => comparedWith(cwd)(run, 'HEAD~'))).toEqual(expected);
}));

(IS_CHECKOUT ? test : test.skip)('a result is as old as its commit', () => inFolder((cwd) => {
  const env = { ...process.env, GIT_COMMITTER_DATE: '@1800000000 +0000' };
  spawnSync(`git init && echo '## [1.0.0]' > CHANGELOG.md && ${COMMIT} First`, { cwd, env, shell: true });
  const { commit } = originOf(cwd);

  expect([commit, `${commit}-dirty`, 'unknown'].map(timesOfCommits(cwd))).toEqual([1_800_000_000, 1_800_000_000, 0]);
}));

(IS_CHECKOUT ? test : test.skip).each(['lib/engines/mysql', 'lib/programs/cdk8s_patterns/mysql'])(
  'a change in %s outdates only the results that are about MySQL', (folder) => inFolder((cwd) => {
    const change = `echo >> ${folder}/a && ${COMMIT} Change`;
    spawnSync(`git init && mkdir -p ${folder} && ${change} && ${change}`, { cwd, shell: true });
    const names = ['mysql-8.4 01-up', 'mysql-9.7 mysql/52-users', 'postgresql-18 01-up', 'valkey-9.1 01-up'];

    expect(names.map((name) => comparedWith(cwd)(ALL.find((run) => run.name === name)!, 'HEAD~')))
      .toEqual([false, false, true, true]);
  }));

(IS_CHECKOUT ? test : test.skip)('the copy of a checkout sees no later edit or commit', () => inFolder((folder) => {
  const shell = (cwd: string, script: string) => spawnSync(script, { cwd, shell: true, encoding: 'utf8' }).stdout;
  shell(folder, `git init && echo old > kept && ${COMMIT} First && git update-ref refs/remotes/a/b HEAD`);
  shell(folder, 'git tag v1 && touch uncommitted');
  const copy = copyCheckout(folder, ['kept', 'uncommitted']);
  shell(folder, `echo new > kept && touch later && ${COMMIT} Second`);

  expect(shell(copy, 'cat kept && git ls-files && git log --format=%s HEAD v1 a/b').split('\n'))
    .toEqual(['old', 'kept', 'uncommitted', 'First', '']);
  rmSync(copy, { recursive: true });
}));

(IS_CHECKOUT ? test : test.skip)('a copy is uncommitted only if its files differ', () => inFolder((cwd) => {
  const files = ['.gitignore', 'CHANGELOG.md'];
  files.forEach((name) => writeFileSync(join(cwd, name), readFileSync(join(ROOT, name))));
  const first = `git init && ${COMMIT} First`;
  const copies = [first, 'echo >> CHANGELOG.md', 'git checkout .'].map((change) => {
    spawnSync(change, { cwd, shell: true });
    return copyCheckout(cwd, files);
  });
  const { commit } = originOf(cwd);

  expect(copies.map((copy) => originOf(copy).commit)).toEqual([commit, `${commit}-dirty`, commit]);
  copies.forEach((copy) => rmSync(copy, { recursive: true }));
}));

test('the images that the plan names have a description', () => {
  expect(ALL.flatMap(({ needs }) => needs).filter((need) => need.endsWith('.image') && !existsSync(join(ROOT, need)))).toEqual([]);
});

test('.ci/provide ends although an add-on leaves a daemon running', () => inFolder((folder) => {
  const tool = join(folder, 'tool');
  writeFileSync(tool, '#!/bin/sh\nsleep 20 < /dev/null > /dev/null 2>&1 &\n', { mode: 0o755 });

  const { status, error } = spawnSync(join(ROOT, '.ci/provide'), ['power'], { env: { ...process.env, CLUSTER_TOOL: tool }, timeout: 10_000 });

  expect({ status, error }).toEqual({ status: 0, error: undefined });
}));

describe('the summary of the record', () => {
  test('names what has failed, what has never run, and the versions', () => {
    const runs = ALL.filter(({ target }) => target === 'postgresql-16').slice(0, 3);

    expect(summaryOf(runs, { [runs[0].name]: PASSED, [runs[1].name]: FAILED })).toContain([
      '| **all** | 1 | 0 | 1 | 1 | 0 |', '', '| result | series | files |', '|---|---|---|',
      '| failed | postgresql-16 | `04-lost-primary` (loses no row) |', '| never run | postgresql-16 | `09-isolation` |', '',
      '| series | during the development of | passed | of these, with uncommitted changes | with public images |',
      '|---|---|---|---|---|', '| postgresql-16 | 1.0.0 | 1 | 0 | 0 |',
    ].join('\n'));
    expect(summaryOf(runs, { [runs[0].name]: { ...PASSED, publicImages: true } })).toContain('| 1.0.0 | 1 | 0 | 1 |');
  });
});

(IS_CHECKOUT ? test : test.skip)('a result has the settings that change a scenario, and no others', () => {
  const env = { E2E_PER_SECOND: '20', E2E_MYSQL_IMAGE: 'mysql:9', E2E_NAMESPACE: 'mine', E2E_CLUSTER: '/a/path' };

  expect(originOf(ROOT, env).settings).toEqual(['E2E_MYSQL_IMAGE=mysql:9', 'E2E_PER_SECOND=20']);
  expect(originOf(ROOT, { E2E_CLI: '/a/old.js', E2E_MEMBERS: '1' }).settings).toEqual(['E2E_CLI=old.js', 'E2E_MEMBERS=1']);
});
