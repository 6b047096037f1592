import { rmSync } from 'fs';
import { join } from 'path';
import { LAPTOP, LIVE, SPARE, cli, contacted, kubeconfig, program, project, running, tunnel } from './given';
import { confirmEmptying } from '../../../lib/cli/cluster';

const targets = () => project.json('stage-targets.json');
const identity = { clusterId: `kube-system of ${LIVE}`, namespaceId: `shop-production of ${LIVE}` };
const PRODUCTION = { production: { namespace: 'shop-production', servers: [LIVE], ...identity } };

describe('the first command that writes', () => {
  test.each([[{}], [{ confirm: async () => false }]])('needs --context or a yes', async (terminal) => {
    expect(await project.type('production deploy', terminal))
      .toEqual({ code: 2, output: expect.stringContaining('production has no cluster yet') });
    expect([targets(), contacted.size]).toEqual([{}, 0]);
  });

  test('records the cluster of --context, without its credentials', async () => {
    kubeconfig('laptop', { laptop: LAPTOP, live: 'https://me:hidden@live.invalid:443/' });
    tunnel('live', LIVE);
    await project.expect('production deploy --context live', 0, /commit that file.*Deployed\./s);

    expect(targets()).toEqual(PRODUCTION);
  });

  test('records the current cluster after a yes to a question that names it', async () => {
    kubeconfig('live');
    const confirm = jest.fn(async () => true);
    await project.type('production deploy', { confirm });

    expect(confirm.mock.calls).toEqual([[expect.stringContaining(`'live' (${LIVE})`), expect.anything()]]);
    expect(targets()).toEqual(PRODUCTION);
  });

  test.each(['deploy --dry-run', 'diff', 'status', 'history'])('isn\'t %s', async (line) => {
    await project.type(`production ${line} --context live`);

    expect([targets(), [...contacted]]).toEqual([{}, [LIVE]]);
  });
});

describe('a recorded stage', () => {
  beforeEach(() => project.expect('production deploy --context live'));

  test.each(['deploy', 'diff', 'status', 'status api', 'history', 'history -o json', 'backups --now'])(
    'gives %s its cluster, under any name and beside any current context', async (line) => {
      kubeconfig('live', { live: SPARE, longer: `${LIVE}.example`, path: `${LIVE}/other`, theirs: LIVE });
      const { code, output } = await project.type(`production ${line}`);

      expect([...contacted]).toEqual([LIVE]);
      expect([code, output]).toEqual([line.startsWith('backups') ? 2 : 0, expect.stringContaining('shop-production')]);
    });

  test.each([
    ['production deploy --context spare', /points to another cluster .*production target --context spare/],
    ['production logs api --context laptop', 'another cluster'],
    ['production kubectl delete pods --all --context=spare', 'another cluster'],
    ['production kubectl get pods -nother', 'leave out --namespace'],
    ['production kubectl get pods --server=https://spare.invalid', 'the context gives the cluster'],
    ['production status -n other', 'runs in the namespace shop-production'],
    ['NAMESPACE= preview kubectl delete pods --all --context live', 'the variable NAMESPACE must have a value'],
    ['IMAGE= production deploy', 'the variable IMAGE must have a value'],
    ['development deploy --context live', 'is the cluster of production'],
    ['NAMESPACE=shop-production preview deploy --context live', 'is that of production'],
  ])('refuses %s', async (line, message) => {
    await project.expect(line, 2, message);

    expect([contacted.size, targets()]).toEqual([0, PRODUCTION]);
  });

  test('refuses a kubeconfig without its address', async () => {
    kubeconfig('live', { live: SPARE });

    await project.expect('production deploy', 2, 'no context with that address');
    expect(contacted.size).toBe(0);
  });

  test('refuses a program that has moved it to another namespace, until that is accepted', async () => {
    project.commit(program(1, 'hello', 'store'));
    await project.expect('production deploy', 2, /got 'store-production'.*target --context live/);

    await project.expect('production target --context live');
    await project.expect('production deploy');
    expect(running('store-production')).toBe('acme/api:1 hello');
  });

  test('refuses its folder of manifests on another cluster, and takes it on its own', async () => {
    const dist = project.synth('production');

    expect(await cli(['deploy', dist])).toEqual({ code: 2, output: expect.stringContaining('another cluster') });
    expect(contacted.size).toBe(0);
    expect(await cli(['deploy', dist, '--context=live']))
      .toEqual({ code: 0, output: expect.stringContaining('Up to date') });
  });

  test('refuses the manifests of development on its cluster', async () => {
    const dist = project.synth('development');

    expect((await cli(['deploy', dist, '--context=live'])).output).toContain('is the cluster of production');
    await project.expect(`production deploy ${dist}`, 2, 'one stage');
  });

  test('moves to a new cluster with one command, and forgets the old one', async () => {
    await project.expect('production target --context spare', 0,
      new RegExp(`no longer runs on ${LIVE}.*runs on ${SPARE}, in`, 's'));
    await project.expect('production deploy');

    expect([...contacted]).toEqual([SPARE]);
    await project.expect('production status --context live', 2);
  });

  test('needs no further address in its file, also in a pod', async () => {
    tunnel('spare', LIVE);
    await project.expect('production target --add --context spare');
    kubeconfig('', {});
    tunnel('', LIVE);
    const pod = { KUBERNETES_SERVICE_HOST: 'api.invalid', POD_NAMESPACE: 'ci' };
    const type = (...words: string[]) => cli(['--project', project.folder, '--stage=production', ...words], {}, pod);

    expect((await type('deploy')).output).toContain('Up to date');
    await type('target', '--add');
    expect(targets().production.servers).toEqual([LIVE]);
  });

  test('is left alone by development, which is recorded outside of git, and survives a new port', async () => {
    project.commit();
    await project.expect('development deploy --context laptop');
    kubeconfig('live', { live: LIVE, laptop: 'https://127.0.0.1:40002' });
    await project.expect('development deploy');

    expect([[...contacted], project.git('status', '--porcelain')]).toEqual([['https://127.0.0.1:40002'], '']);
    kubeconfig('laptop', { laptop: LIVE });
    await project.expect('development deploy', 2);
  });

  test('shares its cluster with development only after target', async () => {
    await project.expect('development target --context live', 0, 'shares this cluster');

    await project.expect('development deploy');
    expect(running('shop-development')).toBe('acme/api:1 hello');
  });

  test('shares its cluster with any number of previews', async () => {
    await project.expect('NAMESPACE=pr-1 preview deploy --context live');
    await project.expect('preview deploy -n pr-2');

    expect([running('pr-1'), running('pr-2')]).toEqual(Array(2).fill('acme/api:1 hello'));
    expect(targets().preview).toEqual({ servers: [LIVE], clusterId: identity.clusterId });
  });
});

test('two stages in one deploy are refused, also in a project without targets', async () => {
  ['development', 'production'].forEach((stage) => project.synth(stage));
  const deploy = () => cli(['deploy', join(project.folder, 'dist')]);

  expect(await deploy()).toEqual({ code: 2, output: expect.stringContaining('got development and production') });
  rmSync(join(project.folder, 'stage-targets.json'));
  expect(await deploy())
    .toEqual({ code: 2, output: expect.stringMatching(/development and.*--allow several-stages$/) });
});

test.each(['<<<<<<<', '[]', '{"production": {"servers": []}}'])('the targets %s stop each command', async (content) => {
  project.write('stage-targets.json', content);

  await project.expect('production deploy --context live', 2, 'must be JSON with a list of servers');
});

test('a failed synthesis shows its output, and deploys nothing', async () => {
  project.commit('console.error("main.ts:3: error: wrong"); process.exit(1)');

  await project.expect('production deploy --context live', 2, /main.ts:3: error: wrong\nerror: the synthesis/);
  expect(targets()).toEqual({});
});

test.each<[string | undefined, object, string | undefined, string | RegExp]>([
  ['production', {}, undefined, 'add --confirm production'],
  ['production', {}, 'yes', 'must be \'production\''],
  ['production', { confirm: 'development' }, 'production', 'must be \'production\''],
  ['production', {}, 'production', /^$/],
  ['production', { confirm: 'production' }, undefined, /^$/],
  ['development', {}, undefined, /^$/],
])('emptying a database of %s, with %j and the answer %s', async (name, options, answer, outcome) => {
  const lines: string[] = [];
  const invocation: any = { options, warn: (line: string) => lines.push(line), ask: answer && (async () => answer) };
  const session: any = { stage: name && { name }, namespace: 'shop' };

  await confirmEmptying(session, invocation, 'drops all tables').catch(({ message }) => lines.push(message));
  expect(lines.join()).toMatch(outcome);
});
