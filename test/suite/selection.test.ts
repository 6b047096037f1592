import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { TARGETS, declarationOf } from '../e2e/runner/declaration';
import { listing } from '../e2e/runner/listing';
import { BENCHMARKS, ROOT, plan, sourceOf, variablesOf } from '../e2e/runner/plan';
import { ofLevels, select, shardOf } from '../e2e/runner/select';
import { SUBJECTS, subjectOf } from '../e2e/runner/subjects';

const ALL = plan();

describe('the declaration of a file', () => {
  test('gives each series the common needs and its own, in any order of the lines', async () => {
    const words = fc.subarray(['s3', 'recipe:n8n', 'a/b.image']);
    const order = fc.shuffledSubarray([0, 1, 2], { minLength: 3 });

    const someTargets = fc.shuffledSubarray(TARGETS, { minLength: 1 });
    await fc.assert(fc.property(someTargets, words, order, (targets, needs, places) => {
      const lines = [`engines ${targets.join('  ')}`, `needs ${needs.join(' ')}`, `needs(${targets[0]}) own`];
      const source = places.map((place) => `// @${lines[place]}\n`).join('');

      expect([...declarationOf('x', source).needs])
        .toEqual(targets.map((target, index) => [target, [target, ...needs, ...index ? [] : ['own']]]));
    }), { seed: 1 });
  });

  test.each([
    ['', 'x must have a line "// @engines"'],
    ['// @engines mysql', 'x must have a line "// @engines"'],
    ['// @engines main\n// @need s3', 'x has the unknown tag @need:'],
    ['// @engines main\n// @needs(mysql-8.4) s3', 'x has the unknown tag @needs(mysql-8.4):'],
  ])('is refused as %j', (source, message) => {
    expect(() => declarationOf('x', source)).toThrow(message);
  });

  test.each([
    ['s3', /HAS_STORE|scenarioWithStore|installStoreSecret/],
    ['prometheus', /HAS_PROMETHEUS|alertState/],
    ['snapshots', /HAS_SNAPSHOTS|SHARED_CLASS/],
    ['postgresql-18', /PostgresVersion\.V18/],
  ])('has the need %s if the file uses it', (need, use) => {
    const declaring = ALL.filter(({ needs }) => needs.includes(need)).map(({ file }) => file);

    expect(ALL.map(({ file }) => file).filter((file) => !declaring.includes(file) && use.test(sourceOf(file))))
      .toEqual([]);
  });

  test('names a set-up and scenarios that exist', () => {
    const named = [...ALL, ...plan(BENCHMARKS)].flatMap(({ file, setUp = '', mutates }) => [file, setUp, ...mutates]);

    expect(named.filter((file) => !existsSync(join(ROOT, 'test/e2e', file)))).toEqual([]);
  });

  test('names the scenarios that it proves if it is a mutation, and only then', () => {
    expect(ALL.filter(({ file, mutates }) => file.includes('mutation/') !== (mutates.length > 0))).toEqual([]);
  });
});

describe('the level of a file', () => {
  test('can differ for one series, and is its subject by default', () => {
    const { levelOf } = declarationOf('x', '// @engines main\n// @level(valkey-9.1) round');

    expect(['valkey-9.1', 'mysql-9.7'].map(levelOf)).toEqual(['round', 'subject']);
  });

  test('must be a known one', () => {
    expect(() => declarationOf('x', '// @engines main\n// @level night').levelOf('mysql-9.7')).toThrow('unknown level');
    expect(() => ofLevels(ALL, 'smoke,night')).toThrow('--level must have some of smoke, round, subject');
  });

  test('selects it', () => {
    expect(new Set(ofLevels(ALL, 'smoke,round').map(({ level }) => level))).toEqual(new Set(['smoke', 'round']));
  });

  test('outside of the round comes with a subject that exists', () => {
    const paths = SUBJECTS.flatMap(([, subject]) => subject);

    expect(ofLevels(ALL, 'subject').filter((run) => subjectOf(run).length === 0).map(({ name }) => name)).toEqual([]);
    expect(paths.filter((path) => globSync(`${path}*`, { cwd: ROOT }).length === 0)).toEqual([]);
  });
});

describe('the selector', () => {
  test('takes all runs without arguments, and each in one shard', () => {
    expect(['1/3', '2/3', '3/3'].flatMap((shard) => shardOf(select(ALL, []), shard))).toEqual(ALL);
  });

  test.each([
    [['pooler/76', 'import/83'], ['postgresql-18 import/83-offline-import', 'postgresql-18 pooler/76-pooler']],
    [['mysql-8.4', '04', '01'], ['mysql-8.4 01-up', 'mysql-8.4 04-lost-primary']],
    [['mysql', 'nats', '01-'], ['mysql-9.7 01-up', 'mysql-8.4 01-up', 'nats-2.15 01-up']],
    [['postgresql-18', '18'], ['postgresql-18 18-api-server-outage']],
    [['valkey-9.1 01'], ['valkey-9.1 01-up']],
    [['test/e2e/deploy/shell.test.ts'], ['postgresql-18 deploy/shell']],
    [['./test/e2e/deploy/shell.test.ts'], ['postgresql-18 deploy/shell']],
    [['test/e2e/deploy/sh'], ['postgresql-18 deploy/shell']],
  ])('takes for %j the runs %j', (words, names) => {
    expect(select(ALL, words).map(({ name }) => name)).toEqual(names);
  });

  test.each([
    [['pooler/', 'imprt/'], 'imprt/'],
    [['all'], 'all'],
    [['postgres'], 'postgres'],
    [['mysql', '01', 'pooler/'], 'pooler/'],
    [['mysql', 'postgresql', 'pooler/'], 'mysql'],
    [['mysql-5.7', '01'], 'mysql-5.7'],
  ])('refuses %j because of %s', (words, idle) => {
    expect(() => select(ALL, words)).toThrow(`nothing is selected by '${idle}':`);
  });

  test.each(['0/2', '1/0', '3/2', 'x', '2/9999', '1/2/3', '1/1.5'])('refuses the shard %s', (shard) => {
    expect(() => shardOf(ALL, shard)).toThrow('--shard must be like 2/8');
  });

  test('lists a file with its titles', () => {
    expect(listing(select(ALL, ['valkey', '49-'])).split('\n')).toEqual([
      '49-lost-node.test.ts: valkey-9.1; needs kubelet',
      '  loss of the primary\'s node',
      expect.stringMatching(/^ {4}writes continue/),
    ]);
  });
});

test.each(['0', '', 'ten'])('no scenario runs with E2E_REPEATS=%s', (repeats) => {
  expect(() => variablesOf(ALL, repeats)).toThrow('E2E_REPEATS must be a positive integer');
});
