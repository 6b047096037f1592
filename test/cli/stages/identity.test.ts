import { LAPTOP, LIVE, SPARE, contacted, kubeconfig, program, project, running, tunnel, worldAt } from './given';

const targets = () => project.json('stage-targets.json').production;
const LINES = [
  'deploy', 'rollback', 'secrets set KEY --generate', 'kubectl delete pods --all', `load database ${__filename}`,
  'dump database',
];
const loseNamespace = () => worldAt(LIVE).cluster.objects.clear();

beforeEach(async () => {
  await project.expect('production deploy --context live');
  project.commit();
});

describe.each([['all rights', []], ['those of a namespace', ['kube-system']]])('an account with %s', (_, hidden) => {
  beforeEach(() => [LIVE, SPARE].forEach((server) => worldAt(server).cluster.hidden = hidden));

  test.each(LINES)('sends no command to another cluster at the same address (%#)', async (line) => {
    const app = worldAt(LIVE).cluster.objects.get('Deployment/shop-production/api')!;
    worldAt(SPARE).cluster.restore(app);
    kubeconfig('spare', { spare: LIVE });
    tunnel('spare', SPARE);

    await project.expect(`production ${line}`, 2, 'points to another cluster than that of production');
    expect([...contacted]).toEqual([]);
  });

  test('finds the cluster among contexts with one address', async () => {
    kubeconfig('spare', { spare: LIVE, live: LIVE });
    tunnel('spare', SPARE);
    project.commit(program(2));

    await project.expect('production deploy', 0, /^(?!.*warning).*context 'live'/s);
    expect([running(), [...contacted]]).toEqual(['acme/api:2 hello', [LIVE]]);
  });

  test('uses a tunnel on any port without a commit', async () => {
    kubeconfig('mine', { mine: 'https://127.0.0.1:7001', laptop: LAPTOP });
    tunnel('mine', LIVE);
    await project.expect('production deploy', 0, 'Up to date');

    kubeconfig('laptop');
    await project.expect('production status', 2, 'no context with that address');
    await project.expect('production target --add --context mine', 0, 'this checkout now uses it');
    await project.expect('production deploy', 0, 'Up to date');
    expect(project.git('status', '--porcelain')).toBe('');
  });
});

test('target --add refuses another cluster', async () => {
  await project.expect('production target --add --context spare', 2, 'is another cluster');
});

test('a lost namespace is created again on the recorded cluster', async () => {
  loseNamespace();

  await project.expect('production deploy');
  expect(running()).toBe('acme/api:1 hello');
});

test('development refuses the cluster of production behind a tunnel', async () => {
  tunnel('laptop', LIVE);

  await project.expect('development deploy --context laptop', 2, 'is the cluster of production');
});

describe('a target in the format of 3082c263', () => {
  const OLD = { namespace: 'shop-production', servers: [LIVE] };
  beforeEach(() => project.write('stage-targets.json', JSON.stringify({ production: OLD })));

  test('opens, and gets its identity with the first command that writes', async () => {
    await project.expect('production status');
    expect(targets()).toEqual(OLD);

    await project.expect('production deploy', 0, 'commit that file');
    expect(targets()).toEqual({ ...OLD, clusterId: expect.any(String), namespaceId: expect.any(String) });
  });

  test('refuses a cluster without its namespace, until target accepts it', async () => {
    loseNamespace();
    await project.expect('production secrets set KEY --generate', 2, /namespace was lost.*target --context live/);

    await project.expect('production target --context live');
    await project.expect('production deploy');
  });

  test('refuses a write among contexts that it can\'t tell apart, until one is chosen', async () => {
    kubeconfig('other', { other: LIVE, live: LIVE });
    await project.expect('production status', 0, 'warning: live and other have the same address');
    await project.expect('production deploy', 2, 'error: live and other have the same address');

    await project.expect('production target --add --context live');
    await project.expect('production deploy', 0, 'context \'live\'');
  });
});
