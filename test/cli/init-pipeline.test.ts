import { execFileSync } from 'child_process';
import { existsSync, readFileSync } from 'fs';
import { join } from 'path';
import { parse, parseAllDocuments } from 'yaml';
import { PROFILES } from '../../lib/cli/commands/init/profiles';
import { folderWith, invoke } from './invoke';
import { Project, newProject, stagesOf } from './new-project';

const WORKFLOW = '.github/workflows/my-shop.yml';
const workflowOf = (project: Project) => parse(project[WORKFLOW]);
const stepsOf = (workflow: any): any[] => Object.values<any>(workflow.jobs).flatMap(({ steps }) => steps);
const accountsOf = (project: Project) => parseAllDocuments(project['ci/accounts.yaml']).map((one) => one.toJS());
const hasBinding = (project: Project) =>
  stagesOf(project, { STAGE: 'preview' }).preview.some(({ metadata }) => metadata.name === 'ci-preview');

describe('the workflow of init', () => {
  test('puts no expression into a script, and gives secrets to no job that a fork can start', async () => {
    const workflow = workflowOf(await newProject('--cache=none'));
    const withSecrets = Object.values<any>(workflow.jobs).filter((job) => JSON.stringify(job).includes('secrets.'));

    expect(stepsOf(workflow).filter(({ run }) => run?.includes('${{'))).toEqual([]);
    expect(Object.keys(workflow.on)).toEqual(['push', 'pull_request', 'pull_request_target']);
    // only a job without a checkout runs for the last event
    expect([workflow.on.pull_request_target, workflow.jobs.test.if, workflow.jobs.deploy.needs])
      .toEqual([{ types: ['closed'] }, `github.event.action != 'closed'`, 'test']);
    expect(workflow.jobs['remove-preview'].steps.filter(({ uses }: any) => uses)).toEqual([]);
    expect(withSecrets.map((job) => job.if.includes('head.repo.full_name == github.repository'))).toEqual([true, true]);
  });

  test.each([
    ['ghcr.io/acme/starter:1', 'ghcr.io/acme/starter', 'ghcr.io', 'github.token'],
    ['acme/shop:1@sha256:00', 'acme/shop', 'docker.io', 'secrets.REGISTRY_PASSWORD'],
    ['localhost:5000/shop:1', 'localhost:5000/shop', 'localhost:5000', 'secrets.REGISTRY_PASSWORD'],
  ])('pushes %s to its registry', async (image, repository, registry, password) => {
    const workflow = workflowOf(await newProject(`--image=${image}`));

    expect(workflow.env.REPOSITORY).toBe(repository);
    expect(stepsOf(workflow).find(({ uses }) => uses?.includes('login')).with)
      .toMatchObject({ registry, password: `\${{ ${password} }}` });
    expect(workflow.jobs.deploy.permissions?.packages).toBe(registry === 'ghcr.io' ? 'write' : undefined);
  });

  test('belongs to the repository around the project, with its branch, and replaces no file', async () => {
    const root = folderWith({ 'ops/k8s/AGENTS.md': 'mine' });
    const git = (...args: string[]) => execFileSync('git', ['-C', root, ...args], { stdio: 'pipe' });
    git('init', '--initial-branch=master');

    const result = await invoke('init', join(root, 'ops/k8s'), '--library=^1.0.0', '--name=my-shop');

    expect(result).toMatchObject({ code: 0, stderr: expect.stringContaining('AGENTS.md exists') });
    expect(parse(readFileSync(join(root, WORKFLOW), 'utf8')))
      .toMatchObject({ on: { push: { branches: ['master'] } }, defaults: { run: { 'working-directory': 'ops/k8s' } } });
    expect([existsSync(join(root, 'ops/k8s/.github')), readFileSync(join(root, 'ops/k8s/AGENTS.md'), 'utf8')])
      .toEqual([false, 'mine']);
  });

  test.each(Object.keys(PROFILES))('has an account with rights for the objects of the profile %s', async (profile) => {
    const project = await newProject(`--cache=none --profile=${profile} --network-policies=enforced`);
    const granted = accountsOf(project).flatMap(({ rules = [] }) => rules.flatMap(({ apiGroups }: any) => apiGroups));
    const ofAdmin = ['v1', 'apps', 'autoscaling', 'batch', 'policy', 'networking.k8s.io'];

    const groups = stagesOf(project).production.map(({ apiVersion }) => apiVersion.split('/')[0]);

    expect(groups.filter((group) => ![...granted, ...ofAdmin].includes(group))).toEqual([]);
  });

  test('has no previews for a team with only a namespace', async () => {
    const project = await newProject('--namespace-only');

    expect(project[WORKFLOW]).not.toContain('preview');
    expect(accountsOf(project).map(({ metadata, roleRef }) => [metadata.namespace, roleRef?.name]))
      .toEqual([undefined, undefined, 'admin'].map((role) => ['my-shop-production', role]));
    expect(hasBinding(project)).toBe(false);
  });

  test('is left out on request, with its accounts', async () => {
    const [usual, project] = [await newProject('--cache=none'), await newProject('--no-workflow')];

    expect(Object.keys(usual).filter((file) => !(file in project)).sort())
      .toEqual([WORKFLOW, 'ci/accounts.yaml', 'ci/kubeconfig']);
    expect([usual, project].map(hasBinding)).toEqual([true, false]);
  });
});

test('staging, added as its comment says, shares no object with production', async () => {
  const project = await newProject('--cache=none');
  const { production, staging } = stagesOf({ ...project, 'stages.ts': project['stages.ts'].replace('// staging:',
    'staging:') });
  const idsOf = (objects: any[]) =>
    objects.map(({ kind, metadata }) => [kind, metadata.namespace, metadata.name].join());

  expect(idsOf(staging).filter((id) => idsOf(production).includes(id))).toEqual([]);
  expect([production, staging].map((objects) => objects.find(({ kind }) => kind === 'PriorityClass').value))
    .toEqual([1000, 100]);
  expect(JSON.stringify(staging)).not.toMatch(/production|"my-shop\.example/);
});
