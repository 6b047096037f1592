// The shell scripts of the pipeline, with stand-ins for kubectl and gh.
import { spawnSync } from 'child_process';
import { chmodSync } from 'fs';
import { join } from 'path';
import { parse } from 'yaml';
import { folderWith } from './invoke';
import { Project, newProject } from './new-project';

let project: Project;
beforeAll(async () => {
  project = await newProject('--cache=none');
});

/** Runs a script in a folder whose `bin` has these programs, and comes first in the PATH. */
function run(script: string, programs: { [name: string]: string }, env: object = {}) {
  const files = Object.entries(programs).map(([name, text]) => [`bin/${name}`, `#!/bin/sh\n${text}`]);
  const cwd = folderWith({ ...Object.fromEntries(files), 'ci/kubeconfig': project['ci/kubeconfig'] });
  files.forEach(([file]) => chmodSync(join(cwd, file), 0o755));
  const { status, stdout, stderr } = spawnSync('bash', ['-eo', 'pipefail', '-c', script],
    { cwd, encoding: 'utf8', env: { PATH: `${cwd}/bin:${process.env.PATH}`, ...env } });
  return { status, stdout, stderr };
}

describe('ci/kubeconfig', () => {
  const ACCOUNT = 'system:serviceaccount:my-shop-ci:ci-production';
  const kubeconfig = (cluster: object, user: string) => run('sh ci/kubeconfig production', {
    production: 'case "$*" in *current-context*) echo live ;; *) echo "$CLUSTER" ;; esac',
    kubectl: 'case "$*" in *whoami*) echo "$LOGIN" ;; "--context live --namespace my-shop-ci "*) echo t0ken ;; esac',
  }, { CLUSTER: JSON.stringify(cluster), LOGIN: user });
  const server = 'https://api.example.com';

  test('prints a kubeconfig that has logged in as the account', () => {
    expect(parse(kubeconfig({ server }, ACCOUNT).stdout))
      .toMatchObject({ clusters: [{ cluster: { server } }], users: [{ user: { token: 't0ken' } }] });
  });

  test.each(['', 'system:anonymous'])('prints none if the token logs in as \'%s\'', (user) => {
    expect(kubeconfig({ server }, user)).toEqual({ status: 1, stdout: '', stderr: expect.stringContaining('log in') });
  });

  test.each([
    { server: 'https://127.0.0.1:6443' }, { server: 'https://localhost' }, { server: 'https://[::1]:6443' },
    { server, 'proxy-url': 'socks5://localhost:1080' },
  ])('refuses the address %j, which no runner reaches', (cluster) => {
    expect(kubeconfig(cluster, ACCOUNT))
      .toEqual({ status: 1, stdout: '', stderr: expect.stringContaining('through this machine') });
  });
});

describe('the workflow', () => {
  const scriptOf = (name: string): string => Object.values<any>(parse(project['.github/workflows/my-shop.yml']).jobs)
    .flatMap(({ steps }) => steps).find((step) => step.name?.startsWith(name)).run;

  test('deletes only the previews of closed pull requests, also after one that GitHub doesn\'t know', () => {
    const namespaces = ['pr-1', 'pr-2', 'pr-3', 'pr-3-copy', 'production'].map((name) => `namespace/my-shop-${name}`);

    const result = run(scriptOf('Delete the previews'), {
      kubectl: `[ "$1" = get ] && printf '%s\\n' ${namespaces.join(' ')} namespace/other-pr-3 || echo "$3"`,
      gh: 'case "$2" in */1) exit 1 ;; */2) echo open ;; *) echo closed ;; esac',
    }, { CONFIG: 'a kubeconfig' });

    expect(result).toMatchObject({ status: 1, stdout: 'my-shop-pr-3\n' });
  });

  test('repeats a preview only for the newest commit of an open pull request', () => {
    const codes = ['open abc', 'open def', 'closed abc']
      .map((answer) => run(scriptOf('Refuse the preview'), { gh: `echo ${answer}` }, { COMMIT: 'abc' }).status);

    expect(codes).toEqual([0, 1, 1]);
  });
});
