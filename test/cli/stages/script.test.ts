import { spawnSync } from 'child_process';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { folderWith, invoke } from '../invoke';

function executable(path: string, script: string): string {
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${script}`);
  chmodSync(path, 0o755);
  return path;
}

test('the script of a stage passes its name and project from any folder, and needs the project\'s copy', async () => {
  const folder = join(folderWith({}), 'my shop');
  await invoke('init', folder, '--library=^1.0.0');
  copyFileSync(join(folder, 'bin/production'), join(folder, 'bin/staging'));
  const type = (stage: string) => spawnSync(join(folder, 'bin', stage), ['run', 'a b'], { cwd: '/', encoding: 'utf8' });

  expect(type('production')).toMatchObject({ status: 2, stderr: expect.stringContaining('run npm install') });
  executable(join(folder, '../node_modules/.bin/cdk8s-patterns'), 'exit 6');
  expect(type('production').status).toBe(6);
  executable(join(folder, 'node_modules/.bin/cdk8s-patterns'), 'printf "%s|" "$PWD" "$@"; exit 7');
  for (const stage of ['development', 'production', 'preview', 'staging']) {
    expect(type(stage)).toMatchObject({ status: 7, stdout: `/|--project|${folder}/bin/..|--stage|${stage}|run|a b|` });
  }
});

test.each([
  ['top pods', 'top pods SCOPE'],
  ['exec -it web -n shop -- ls -n --context=a', 'exec -it web SCOPE -- ls -n --context=a'],
  ['cnpg psql --help', 'cnpg psql --help SCOPE'],
])('kubectl %s gets the context and the namespace of the stage, and returns its exit code', async (line, passed) => {
  const server = 'https://live.invalid';
  const folder = folderWith({
    'stage-targets.json': { production: { namespace: 'shop', servers: [server] } },
    'config': {
      contexts: [{ name: 'live', context: { cluster: 'a' } }], clusters: [{ name: 'a', cluster: { server } }],
    },
  });
  const before = process.env.KUBECTL ?? '';
  process.env.KUBECTL = executable(join(folder, 'kubectl'),
    'cd "$(dirname "$0")"; [ "$1" != config ] || exec cat config; [ "$2" != get ] || exit 0; echo "$@" > call; exit 7');
  const { code } = await invoke('--project', folder, '--stage', 'production', 'kubectl', ...line.split(' '));
  process.env.KUBECTL = before;

  expect([code, readFileSync(join(folder, 'call'), 'utf8')])
    .toEqual([7, `${passed.replace('SCOPE', '--context=live --namespace=shop')}\n`]);
});
