// @engines postgresql-18
// @needs build s3 traefik-definitions monitoring-definitions readme
// @set-up recipes/set-up.ts
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { commandLine } from '../../../lib/analysis/objects';
import { NAMESPACE, find, kubectl } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { print, scenario } from '../helpers/scenario';
import { forbiddenIn, ordinaryIn } from './preview-objects';
import { CONTEXT, SmallProject } from './small-project';

/** The nodes have no registry, so this stands in for the image that a build pushes. */
const BUILT = 'docker.io/library/python:3.13.9-alpine3.22';
const PREVIEW = `${NAMESPACE}-pr-7`;
const project = new SmallProject();
const secretOf = (environment: string, name: string): string => join(project.folder, '.git', `${environment}-${name}`);
const as = (account: string, line: string) => project.attempt(`KUBECONFIG=${secretOf(account, 'KUBECONFIG')} ${line}`);

/** The API server of the test cluster may have a loopback address, which the script takes only as an argument. */
const ADDRESS = '"$(kubectl config view --minify -o jsonpath={..server})"';
/** Wraps a script, so that GitHub's API reports this state for each pull request. */
const withState = (state: string) => (script: string) => `gh() { echo ${state}; }\n${script}`;

/** Runs the commands of a job in a new, shallow clone, as a runner does. It has no other access to the cluster. */
async function runJob(job: string, event: 'push' | 'pull_request', wrap = (script: string) => script) {
  const workflow = parse(readFileSync(join(project.folder, `.github/workflows/${NAMESPACE}.yml`), 'utf8'));
  const environment = event === 'push' ? 'production' : 'preview';
  const valueOf = (text: string): string => text.replace(/\$\{\{ (.*?) \}\}/g, (_, name) => name.startsWith('secrets.')
    ? readFileSync(secretOf(environment, name.slice('secrets.'.length)), 'utf8')
    : ({ 'github.event.number': '7', 'steps.build.outputs.digest': 'sha256:00' } as any)[name]);
  const steps = workflow.jobs[job].steps.filter((step: any) => step.run && (step.if ?? event).includes(event))
    .filter((step: any) => !step.if?.includes('run_attempt > 1'))
    .map((step: any) => {
      const variables = Object.entries<string>({ ...workflow.env, ...step.env }).map(([name, text]) =>
        `${name}=${valueOf(text)}`);
      const folder = step['working-directory'] ? '.' : `clone/${workflow.defaults.run['working-directory']}`;
      return `(cd ${folder}; env $(sed -E 's|^IMAGE=.*:build-1@sha256:00$|IMAGE=${BUILT}|' "$GITHUB_ENV") \\
      ${commandLine(...variables, 'bash', '-eo', 'pipefail', '-c', wrap(step.run))})`;
    });
  return project.attempt([
    'export RUNNER_TEMP=$(mktemp -d); trap \'rm -rf "$RUNNER_TEMP"\' EXIT; cd "$RUNNER_TEMP"',
    'export CI=true KUBECONFIG=/dev/null GITHUB_RUN_NUMBER=1 GITHUB_ENV=$PWD/env GITHUB_STEP_SUMMARY=$PWD/summary',
    'export GITHUB_REPOSITORY=acme/shop',
    `touch env && git clone -q --depth 2 file://${project.folder} clone`,
    ...steps,
  ].join('\n'));
}

describe('the workflow of init', () => {
  scenario('gets its accounts from the manual\'s commands', async () => {
    await project.deploy();
    const gh = `gh() { cat > ${secretOf('$5', '$3')}; }\n`;

    await project.type(gh + documentedCommands('how-to/pipelines.md', 'Create the accounts of CI').join('')
      .replace(/--context production/g, `--context ${CONTEXT}`).replace(/ci\/kubeconfig \w+/g, `$& ${ADDRESS}`));

    await project.commit();
    expect(await as('production', 'bin/production deploy'))
      .toEqual({ code: 0, output: expect.stringContaining('Up to date.') });
  });

  scenario('plans a pull request without credentials', async () => {
    project.edit('deploy/main.ts', ['...stage.env', `$&, RELEASE: '2'`]);
    await project.type('npm test -- -u');
    await project.commit();

    expect(await runJob('test', 'pull_request')).toEqual({ code: 0, output: expect.stringMatching(/Restarts[^]*web/) });
  });

  scenario('deploys a preview twice', async () => {
    for (const result of ['Deployed.', 'Up to date.']) {
      expect(await runJob('deploy', 'pull_request')).toEqual({ code: 0, output: expect.stringContaining(result) });
    }
  });

  scenario('keeps each account within its stage', async () => {
    const [production, label] = [project.namespace, 'pod-security.kubernetes.io/enforce'];
    const binding = (role: string) =>
      `create rolebinding a --clusterrole=${role} --serviceaccount=${NAMESPACE}-ci:ci-preview`;
    for (const [account, line] of [
      ['preview', `-n ${production} get secrets`],
      ['preview', `-n ${production} logs database-0`],
      ['preview', `-n ${production} ${binding(`${NAMESPACE}-preview`)}`],
      ['preview', `-n ${PREVIEW} ${binding('admin')}`],
      ['preview', `-n ${PREVIEW} ${binding(`${NAMESPACE}-deployer`)}`],
      ['preview', `-n ${PREVIEW} create role a --verb=create --resource=podmonitors,endpointslices`],
      ['preview', `-n ${NAMESPACE}-ci get secrets`],
      ['production', `-n ${NAMESPACE}-ci get secrets`],
      ['preview', `delete namespace ${production}`],
      ['preview', `label namespace ${production} a=b`],
      ['preview', `label namespace ${PREVIEW} --overwrite ${label}=privileged`],
      ['preview', `create namespace ${NAMESPACE}-pr-8`],
      ['production', `-n ${PREVIEW} get secrets`],
      ['production', `label namespace ${production} --overwrite ${label}=privileged`],
      ['production', 'get nodes'],
    ]) {
      const dryRun = /create|delete|label /.test(line) ? ' --dry-run=server' : '';
      expect([line, await as(account, `kubectl ${line}${dryRun}`)])
        .toEqual([line, { code: 1, output: expect.stringMatching(/forbidden|denied request/i) }]);
    }
  });

  scenario('applies the rules of a preview to a second account in it', async () => {
    await kubectl(['-n', PREVIEW, 'create', 'rolebinding', 'second', '--clusterrole=cluster-admin',
      `--serviceaccount=${PREVIEW}:second`]);
    const second = `kubectl -n ${PREVIEW} --as=system:serviceaccount:${PREVIEW}:second --dry-run=server`;
    const create = (object: object) => `${commandLine('echo', JSON.stringify(object))} | ${second} create -f -`;

    for (const [line, message] of [
      [`${second} label namespace ${PREVIEW} --overwrite pod-security.kubernetes.io/enforce=baseline`, 'Pod Security'],
      [`${second} label namespace ${PREVIEW} pod-security.kubernetes.io/enforce-`, 'Pod Security'],
      [`${second} label namespace ${PREVIEW} team=shop`, 'list the label team'],
      ...forbiddenIn(PREVIEW, project.namespace).map(([object, rule]) => [create(object), rule]),
    ]) {
      expect([line, await project.attempt(line)])
        .toEqual([line, { code: 1, output: expect.stringMatching(`denied request: .*${message}`) }]);
    }
    for (const line of ordinaryIn(PREVIEW).map(create)) {
      expect([line, await project.attempt(line)]).toMatchObject([line, { code: 0 }]);
    }
  });

  scenario('refuses the host name of production also to the administrator', async () => {
    const deploy = `NAMESPACE=${PREVIEW} HOST=${NAMESPACE}.example.com bin/preview deploy --allow route-removed`;

    expect((await project.attempt(deploy)).output).toContain(`host name with ${PREVIEW}`);

    expect((await find('ingress/web', '-n', PREVIEW))!.spec.rules[0].host).toContain(PREVIEW);
  });

  scenario('removes the preview once its pull request is closed, also a second time', async () => {
    const remove = async (state: string) => (await runJob('remove-previews', 'pull_request', withState(state))).code;
    expect([await remove('open'), await find(`namespace/${PREVIEW}`)])
      .toMatchObject([0, { status: { phase: 'Active' } }]);

    const began = Date.now();
    expect([await remove('closed'), await find(`namespace/${PREVIEW}`)]).toEqual([0, undefined]);
    print('operations', `the preview was gone after ${Math.round((Date.now() - began) / 1000)} s`);
    expect(await remove('closed')).toBe(0);
  });

  scenario('deploys a push after a run that was killed', async () => {
    const killed = (script: string) => script.replace('exec sh bin/production deploy',
      'bin/production deploy > log 2>&1 & until grep -q waiting log; do kill -0 $!; sleep 0.2; done; kill -KILL $!');
    expect((await runJob('deploy', 'push', killed)).code).toBe(0);

    expect(await runJob('deploy', 'push')).toEqual({ code: 0, output: expect.stringContaining('Deployed.') });

    expect([await project.variable('RELEASE'), await project.type('bin/production status web')])
      .toEqual(['2', expect.stringContaining('3.13.9')]);
  });
});
