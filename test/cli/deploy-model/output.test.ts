// What a release says, and what it leaves in the history.
import { execFileSync } from 'child_process';
import { writeFileSync } from 'fs';
import { join } from 'path';
import { gunzipSync } from 'zlib';
import { deploy, live, mockWorld, shop } from './given';
import { AppSecret, Connection, EnvFrom } from '../../../lib';
import { decodedHistory, withDeploy } from '../../../lib/cli/releases/history';
import { manifestsOf } from '../../analysis/deploy/given';
import { aMigration, aWebApp, aWorker } from '../../given';
import { folderWith, invoke } from '../invoke';
import { NO_PROGRAM } from './items';

const RECORD = 'Secret/shop/cdk8s-patterns-deploy';

const objectsOf = (tag: number, ofMigration = {}, ofWeb = {}): object[] => manifestsOf((chart) => {
  const program = { image: `acme/api:${tag}`, env: { LOG_LEVEL: `level-${tag}` } };
  const before = [aWebApp(chart, { ...program, ...ofWeb }), aWorker(chart, program)];
  aMigration(chart, { ...program, before, ...ofMigration })
    .connectTo(Connection.postgresql({ host: '203.0.113.1' }));
});
const release = (...args: Parameters<typeof objectsOf>): string => shop(objectsOf(...args));
const outputOf = async (...args: string[]): Promise<string> => (await mockWorld.deploy(args)).output;
const history = async (...args: string[]): Promise<string> => (await invoke('history', '-n', 'shop', ...args)).stdout;

test('the first plan has the count of its objects, also if the Namespace exists', async () => {
  const namespace = [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }];
  await deploy(shop(namespace));
  const source = shop(namespace, objectsOf(1));

  expect(await outputOf(source, '--dry-run', '--verbose')).toMatch(/^ {2}\+ .*api$/m);
  for (const output of [await outputOf(source, '--dry-run'), await outputOf(source)]) {
    expect(output).toMatch(/^Plan: \d\d to add, 0 to change, 0 to delete$/m);
    expect(output).not.toMatch(/^ {2}\+ /m);
  }
});

describe('a release', () => {
  beforeEach(() => deploy(release(1)));

  test('begins with its versions, and has the paths of fields only with --verbose', async () => {
    const verbose = await outputOf(release(2), '--verbose', '--dry-run');
    const output = await outputOf(release(2));

    expect(output.split('\n').slice(1, 5)).toEqual([
      'api, mailer: 1 → 2', 'api, mailer: LOG_LEVEL changes', 'migrate runs with 2',
      'Plan: 1 to add, 2 to change, 0 to delete',
    ]);
    expect(output).not.toMatch(/spec\.|containers\[|AFTER_|level-2/);
    expect(output).toMatch(/api +web +done +\S+ +2\n.*\nDeployed\.$/s);
    expect(verbose).toContain('spec.template.spec.containers[api].image');
    expect(verbose).not.toMatch(/AFTER_|cdk8s-patterns\//);
  });

  test('doesn\'t touch the apps if its migration fails, and reports that once', async () => {
    const before = live('Deployment/shop/api');
    const output = await outputOf(release(2, { command: [NO_PROGRAM] }));

    expect(output.match(/has failed/g)).toHaveLength(1);
    expect(output).toContain('Failed, and rolled back.');
    expect(live('Deployment/shop/api')).toEqual(before);
  });

  test('has the versions in status, but not in its JSON', async () => {
    expect((await invoke('status', '-n', 'shop', release(1))).stdout).toMatch(/VERSION.*\n +api +web +done +\S+ +1\n/);
    expect((await invoke('status', '-n', 'shop', release(1), '--format=json')).stdout).not.toContain('version');
  });
});

describe('after a change of a Secret outside of the manifests', () => {
  const ofWeb = { envFrom: [EnvFrom.secret(AppSecret.existing('settings', ['KEY']))] };
  const write = (time: string, field: string): object => ({ time, fieldsV1: { [field]: { 'f:KEY': {} } } });
  const data = { KEY: 'eA==' };
  const [EARLIER, LATER] = ['2000-01-01T00:00:00Z', '2030-01-01T00:00:00Z'];

  test.each<[string, object, boolean]>([
    ['a key', { managedFields: [write(EARLIER, 'f:data'), write(LATER, 'f:data')] }, true],
    ['a key by a server-side apply', { managedFields: [write(LATER, 'f:stringData')] }, true],
    ['the whole Secret', { creationTimestamp: LATER }, true],
    ['only its labels', { managedFields: [write(EARLIER, 'f:data'), write(LATER, 'f:metadata')] }, false],
  ])('such as of %s, deploy names the pods that may have old values', async (_, metadata, isNamed) => {
    await deploy(release(1, {}, ofWeb), 0, /not checked: whether pods are older than the Secret settings/,
      '--allow=reference-broken');
    await mockWorld.kubectl('apply', [
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'settings', namespace: 'shop', ...metadata }, data },
    ]);

    expect((await outputOf(release(1, {}, ofWeb))).split('\n\n').pop()!.split('\n')).toEqual([...isNamed ? [
      'The Secret settings has changed, and these pods may have its old values: api-0, api-1',
      'To restart them: kubectl --context=simulated -n shop rollout restart deployment/api',
    ] : [], 'Up to date.']);
  });
});

describe('the history', () => {
  function repository(ignored: string): { commit: (tag: number) => string; dist: string } {
    const folder = folderWith({ '.gitignore': ignored, 'production/shop.k8s.yaml': '' });
    const git = (...args: string[]): string => execFileSync('git', [
      '-C', folder, '-c', 'user.name=a', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false', ...args,
    ], { stdio: 'pipe' }).toString().trim();
    git('init');
    const commit = (tag: number): string => {
      writeFileSync(join(folder, 'production/shop.k8s.yaml'), JSON.stringify(objectsOf(tag)));
      git('add', '.');
      git('commit', '--allow-empty', '-m', `${tag}`);
      return git('rev-parse', 'HEAD').slice(0, 10);
    };
    return { commit, dist: join(folder, 'production') };
  }

  test('has a row for each deploy that has changed something, with its result', async () => {
    await deploy(release(1));
    await deploy(release(1), 0, 'Up to date');
    await deploy(release(2), 0, '', '--dry-run');
    await deploy(release(2, { command: [NO_PROGRAM] }), 1);
    await mockWorld.deploy([release(3)], { kill: 'after apply 1' });
    await deploy(release(4, { command: [NO_PROGRAM] }), 1, '', '--no-rollback');

    const rows = (await history()).split('\n').slice(2, 6).map((row) => row.trim().split(/ {2,}/));
    expect(rows).toEqual(['deployed', 'rolled back', 'unfinished', 'failed'].map((result, i) =>
      [`${i + 1}`, expect.stringMatching(/^2001-09-09 /), 'alice', 'unknown', result, `acme/api:${i + 1}`]));
    expect(await history()).toContain('To go back to 1,');
    expect(gunzipSync(Buffer.from(live(RECORD).data.history, 'base64')).toString()).not.toContain('level-');
  });

  test.each([
    ['manifests', '', (commit: string, dist: string) => `deploy ${commit}:${dist} --context=simulated\n`],
    ['program', 'production', (commit: string, dist: string) => `git switch --detach ${commit}\n  npm ci\n`
      + '  IMAGE=acme/api:1 STAGE=production npm run synth\n'
      + `  npx --no-install cdk8s-patterns deploy ${dist} --context=simulated\n`],
  ])('has the way back to the committed %s', async (_, ignored, steps) => {
    const { commit, dist } = repository(ignored);
    const first = commit(1);
    await deploy(dist);
    const second = commit(2);
    await deploy(dist);

    expect(await history()).toContain(steps(first, dist));
    expect((await history('2')).split('To go back')[1]).toContain(second);
  });

  test.each([[undefined], ['damaged']])('starts again if the record has %s as its history', async (value) => {
    await deploy(release(1));
    live(RECORD).data.history = value;
    expect(await invoke('history', '-n', 'shop'))
      .toMatchObject({ code: 2, stderr: expect.stringMatching('no history') });

    await deploy(release(2));
    expect((await invoke('history', '-n', 'shop', '7')).stderr).toContain('no deploy 7: use a number from 1 to 1');
  });

  test('keeps the last 50 deploys, with their numbers', async () => {
    await deploy(release(1));
    let all = decodedHistory(live(RECORD).data.history);
    for (let i = 0; i < 200; i += 1) {
      all = withDeploy(all, { ...all[0], id: `${Math.floor(i / 2)}` });
    }

    expect(all.map(({ number }) => number)).toEqual(Array.from({ length: 50 }, (_, i) => 52 + i));
  });
});
