import { execFileSync, spawnSync } from 'child_process';
import { writeFileSync } from 'fs';
import { join } from 'path';
import * as fc from 'fast-check';
import { ClusterReader, forMarkdown, forTerminal, markdownCode } from '../../lib/cli';
import { liveObjects } from '../../lib/cli/cluster/live-objects';
import { LAST_APPLIED } from '../../lib/analysis/updates';
import { MAIN, claim, deployment, secret, statefulSet } from '../analysis/updates/cases/objects';
import { folderWith, invoke } from './invoke';

jest.mock('cdk8s', () => {
  throw new Error('diff must start without cdk8s');
});

const { Parser, HtmlRenderer } = jest.requireActual('commonmark');
const html = (markdown: string): string => new HtmlRenderer().render(new Parser().parse(markdown));
const diff = (before: object, after: object, ...options: string[]) => invoke('diff', folderWith({ 'a.json': before }), folderWith({ 'b c.json': after }), ...options);
const [OLD, REJECTED, RESTARTED] = [statefulSet(), statefulSet({ 'spec.serviceName': 'b' }), statefulSet({ [`${MAIN}.args`]: ['a'] })];

describe('the exit code', () => {
  test.each([
    [0, '', RESTARTED], [1, '--fail-on note', RESTARTED], [1, '', REJECTED], [0, '--fail-on never', REJECTED],
    [0, '--allow immutable-field', REJECTED], [0, '-n shop --allow immutable-field:statefulset/shop/my-app', REJECTED],
    [1, '--allow immutable-field:StatefulSet/other', REJECTED], [2, '--fail-on never', []], [1, '--allow-empty', []], [0, '--help', []],
  ])('is %i with "%s"', async (code, options, after) => {
    expect(await diff(OLD, after, ...options.split(' ').filter(Boolean))).toMatchObject({ code });
  });

  test.each([
    ['dif', 'unknown command \'dif\': use one of init, from-image, synth'],
    ['diff a', 'diff compares OLD NEW, or --cluster NEW, got 1 source: see cdk8s-patterns diff --help'],
    ['diff - -', 'only one source can be standard input: write the other to a file'],
    ['diff a b --colour', 'unknown option \'--colour\': see cdk8s-patterns diff --help'],
    ['diff a b --format xml', '--format must be one of text, json, sarif, markdown, got \'xml\''],
    ['diff a b -n a -n b', '--namespace is given 2 times: give it once'],
    ['diff a b --context c', '--context has no effect without --cluster: leave it out'],
    ['diff a b --allow restarts', '--allow must be RULE or RULE:KIND/[NAMESPACE/]NAME, got \'restarts\''],
    ['diff missing b', '\'missing\' is not a file, a folder or a git revision: check the path, or fetch the revision'],
  ])('is 2 for %s', async (line, message) => {
    expect(await invoke(...line.split(' '))).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(`error: ${message}`) });
  });
});

describe('a report', () => {
  test.each(['text', 'json', 'sarif', 'markdown'])('as %s has the command, and no values', async (format) => {
    const objects = (value: string) => [secret({ immutable: true, stringData: { a: value } }), deployment({ [`${MAIN}.env`]: [{ name: 'A', value }] })];
    const { stdout } = await diff(objects('hunter1'), objects('hunter2'), '--format', format);
    expect(stdout).toContain('kubectl delete secret/my-app');
    expect(stdout).not.toMatch(/hunter|aHVudGVy/);
  });

  test('as SARIF has the rule, the place and the suppression', async () => {
    const [{ tool, results: [result] }] = JSON.parse((await diff(OLD, REJECTED, '--format=sarif', '--allow=immutable-field')).stdout).runs;
    expect(tool.driver.rules[result.ruleIndex].id).toBe('immutable-field');
    expect(result).toMatchObject({ level: 'error', suppressions: [{ kind: 'external' }] });
    expect(result.locations[0].physicalLocation).toEqual({ artifactLocation: { uri: expect.stringMatching(/\/b%20c\.json$/) }, region: { startLine: 1 } });
  });

  test('as Markdown fits into a comment', async () => {
    const { stdout } = await diff(Array.from({ length: 500 }, (_, i) => claim({ 'metadata.name': `c${i}` })), OLD, '--format=markdown');
    expect(stdout.length).toBeLessThan(65_536);
    expect(stdout).toContain('more entries don\'t fit');
  });

  test('has no markup and no escape sequences from names', async () => {
    const before = statefulSet({ 'metadata.name': '\u001b[2J\n```\n</details><img src=x> [a](b) @team' });
    expect((await diff(before, OLD)).stdout).not.toContain('\u001b');
    expect(html((await diff(before, OLD, '--format=markdown')).stdout).match(/<img|<a |<\/details/g)).toEqual(['</details']);
  });

  test.each([forMarkdown, markdownCode])('keeps any string with %p', async (escape) => {
    await fc.assert(fc.property(fc.string({ unit: fc.constantFrom(...'a1.`*_[]()<>|\\&#@!-+\n', 'a b', '&amp;'), minLength: 1 }), (text) => {
      expect(html(escape(text)).replace(/<\/?(p|code)>|\n/g, '')).toBe(forTerminal(text).replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/>/g, '&gt;'));
    }), { seed: 1, numRuns: 500 });
  });
});

(spawnSync('git', ['--version']).error ? describe.skip : describe)('a git revision', () => {
  test.each([['HEAD', 'out'], ['HEAD:../app/out/ü.json', '-']])('%s is compared with %s', (...sources) => {
    const root = folderWith({ 'app/out/a.yaml': '# ü', 'app/out/ü.json': OLD });
    const git = (...args: string[]) => execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false', ...args], { cwd: root, stdio: 'pipe' });
    [['init'], ['add', '-f', '.'], ['commit', '-m', 'a']].forEach((args) => git(...args));
    writeFileSync(join(root, 'app/out/ü.json'), JSON.stringify(REJECTED));

    const result = spawnSync(process.execPath, [require.resolve('ts-node/dist/bin'), require.resolve('../../lib/cli/main'), 'diff', ...sources],
      { cwd: join(root, 'app'), input: JSON.stringify(REJECTED), encoding: 'utf8' });

    expect(result).toMatchObject({ status: 1, stderr: '', stdout: expect.stringContaining('spec.serviceName is immutable') });
  });
});

describe('an object in the cluster counts as removed', () => {
  const live = (name: string, fields = {}) => statefulSet({ metadata: { name, namespace: 'shop', uid: '1', annotations: { [LAST_APPLIED]: '{}' } }, ...fields });

  test('only if it was applied for the same application, also with limited rights', async () => {
    const objects = [live('old'), live('foreign', { 'metadata.labels.app': 'b' }), live('owned', { 'metadata.ownerReferences': [{}] }), live('created', { 'metadata.annotations': {} })];
    const listPermitted = async () => ({ objects, refusals: ['Secret'] });
    const warn = jest.fn();

    const cluster = { listPermitted, resourceRefusedBy: String, find: () => [], isClusterWide: () => false } as unknown as ClusterReader;
    expect((await liveObjects(cluster, [OLD], { namespace: 'shop', warn })).previous).toEqual([objects[0]]);
    expect(warn.mock.calls).toEqual([
      ['warning: listing Secret in shop is forbidden, so only those in the manifests are compared'],
      [expect.stringContaining('warning: no label links StatefulSet shop/foreign to the manifests')],
    ]);
  });
});
