import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ROOT } from '../e2e/runner/plan';
import { inFolder } from '../output';

/** Runs a script of .ci with programs that only log their calls. */
const withMocks = (line: string, variables = {}) => inFolder((folder) => {
  const log = join(folder, 'log');
  const mock = (name: string, body: string) => writeFileSync(join(folder, name), `#!/bin/sh\n${body}`, { mode: 0o755 });
  for (const name of ['docker', 'kind', 'tool', 'npm']) mock(name, `echo ${name} "$@" >> '${log}'`);
  mock('kubectl', 'if [ "$1" = config ]; then echo "$CONTEXT"; else echo PODS; fi');
  writeFileSync(log, '');
  const env = { PATH: folder + delimiter + process.env.PATH, HOME: folder, CONTEXT: 'kind-kind', ...variables };
  const { status, stdout } = spawnSync(`.ci/${line}`, { cwd: ROOT, env, shell: true, encoding: 'utf8' });
  return { status, stdout, calls: readFileSync(log, 'utf8').split('\n').slice(0, -1) };
});

describe('the program for kind', () => {
  test.each([
    ['partition worker', 'heal worker', 3],
    ['stop-kubelet worker', 'start-kubelet worker', 1],
    ['stop-api-server', 'start-api-server', 2],
  ])('undoes "%s" by "%s"', (fault, repair, count) => {
    const { calls } = withMocks(`cluster ${fault}`);

    expect(calls).toHaveLength(count);
    expect(withMocks(`cluster ${repair}`))
      .toMatchObject({ status: 0, calls: calls.map((call) => call.replace(' -I ', ' -D ').replace('STOP', 'CONT')) });
  });

  test('has no features and causes no fault in another context', () => {
    expect(withMocks('cluster features', { CONTEXT: 'other' })).toEqual({ status: 0, stdout: '', calls: [] });
    expect(withMocks('cluster stop-api-server', { CONTEXT: 'other' })).toMatchObject({ status: 1, calls: [] });
  });
});

describe('the images of a series', () => {
  test('are only the example apps on kind', () => {
    expect(withMocks('images mysql-8.4').calls.filter((call) => !call.startsWith('docker build'))).toEqual(
      ['shop-api:1.0.0', 'shop-api:1.0.1', 'blog:1.0.0']
        .map((name) => `kind load docker-image ghcr.io/cdk8s-patterns/${name}`));
  });

  test('include the stand-ins with a tool', () => {
    expect(withMocks('images mysql-9.7', { CLUSTER_TOOL: 'tool' }).calls.filter((call) => call.startsWith('tool')))
      .toEqual(['mysql', 'test/e2e/drivers/haproxy.image', 'apps/shop/shop-api.image', 'apps/blog/blog.image']
        .map((name) => `tool images ${name}`));
  });

  test('are installed again only after a change of their packages or files', () => inFolder((cwd) => {
    for (const name of ['.ci/images', 'test/e2e/series']) {
      cpSync(join(ROOT, name), join(cwd, name), { recursive: true });
    }
    writeFileSync(join(cwd, '.ci/cluster'), '#!/bin/sh\n[ "$1" != features ] || echo stand-ins', { mode: 0o755 });
    writeFileSync(join(cwd, 'micromamba'), '#!/bin/sh\nmkdir -p "$5" && echo installed', { mode: 0o755 });
    const env = { PATH: cwd + delimiter + process.env.PATH };
    const after = (change: string) => spawnSync(`${change} && .ci/images mysql-8.4 && ls .ci/work/series/*/etc/my.cnf`,
      { cwd, env, shell: true, encoding: 'utf8' }).stdout.match(/installed|my.cnf/g);
    const changes = ['echo "conda=\'other\'" > test/e2e/series/mysql-8.4.image', 'rm test/e2e/series/mysql/etc/my.cnf'];

    expect(['true', 'true', ...changes].map(after))
      .toEqual([['installed', 'my.cnf'], ['my.cnf'], ['installed', 'my.cnf'], ['installed']]);
  }));
});

test.each([
  ['power', {}, 3],
  ['kubelet', { CONTEXT: 'other' }, 3],
  ['rabbitmq-4.4', { CLUSTER_TOOL: 'tool' }, 3],
  ['kubelet', { E2E_CLUSTER: 'false' }, 1],
  ['readme', { E2E_CLUSTER: 'false' }, 1],
  ['s3', { CLUSTER_TOOL: 'false' }, 1],
])('.ci/provide %s with %j exits with %d', (need, variables, status) => {
  expect(withMocks(`provide ${need}`, variables).status).toBe(status);
});
