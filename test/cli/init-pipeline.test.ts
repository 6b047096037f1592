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
const accountsOf = (project: Project, file = 'accounts') =>
  parseAllDocuments(project[`ci/${file}.yaml`]).map((one) => one.toJS());
const pluralOf = (kind: string) => `${kind.toLowerCase()}s`.replace(/ss$/, 'ses').replace(/ys$/, 'ies');
const hasBinding = (project: Project) =>
  stagesOf(project, { STAGE: 'preview' }).preview.some(({ metadata }) => metadata.name === 'ci-preview');

describe('the workflow of init', () => {
  test('puts no expression into a script, and gives secrets to no job that a fork can start', async () => {
    const workflow = workflowOf(await newProject('--cache=none'));
    const withSecrets = Object.values<any>(workflow.jobs).filter((job) => JSON.stringify(job).includes('secrets.'));

    expect(stepsOf(workflow).filter(({ run }) => run?.includes('${{'))).toEqual([]);
    expect(Object.keys(workflow.on)).toEqual(['push', 'pull_request', 'schedule']);
    expect([workflow.jobs.test.if, workflow.jobs.deploy.needs])
      .toEqual([`github.event_name != 'schedule' && github.event.action != 'closed'`, 'test']);
    // actionlint doesn't check this value
    expect(workflow.concurrency.queue).toBe('max');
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
    const ofAdmin = ['v1', 'apps', 'autoscaling', 'batch', 'policy', 'networking.k8s.io', 'rbac.authorization.k8s.io'];

    const groups = stagesOf(project).production.map(({ apiVersion }) => apiVersion.split('/')[0]);

    expect(groups.filter((group) => ![...granted, ...ofAdmin].includes(group))).toEqual([]);
  });

  test.each(Object.keys(PROFILES))('admits the kinds and annotations of a preview on %s', async (profile) => {
    const project = await newProject(`--profile=${profile} --network-policies=enforced`);
    const [policy, , role] = accountsOf(project, 'previews');
    const listed = parse(policy.spec.variables.find(({ name }: any) => name === 'annotations').expression);
    const { preview } = stagesOf(project, { STAGE: 'preview' });
    const isGranted = (group: string, resource: string) =>
      role.rules.some(({ apiGroups, resources }: any) => apiGroups.includes(group) && resources.includes(resource));

    const used = preview.filter(({ kind }) => !['Namespace', 'StorageClass'].includes(kind)).flatMap((object) => [
      [object.apiVersion.replace(/\/?v1.*/, ''), pluralOf(object.kind)],
      ...(object.rules ?? []).flatMap((rule: any) => rule.resources.map((one: string) => [rule.apiGroups[0], one])),
    ]);
    const annotations = preview.filter(({ kind }) => ['Namespace', 'Service', 'Ingress'].includes(kind))
      .flatMap(({ metadata }) => Object.keys(metadata.annotations ?? {}));

    expect(used.filter(([group, resource]) => !isGranted(group, resource))).toEqual([]);
    expect(annotations.filter((key) => !new RegExp(`^(${listed.join('|')})$`).test(key))).toEqual([]);
  });

  test('keeps the tokens out of the namespaces of all stages', async () => {
    const project = await newProject('--cache=none');

    const tokens = [...accountsOf(project), ...accountsOf(project, 'previews')].filter(({ kind }) => kind === 'Secret');

    expect(tokens.map(({ metadata }) => metadata.namespace)).toEqual(['my-shop-ci', 'my-shop-ci']);
  });

  test('has no previews for a team with only a namespace', async () => {
    const project = await newProject('--namespace-only');

    expect(project[WORKFLOW]).not.toMatch(/preview|schedule|closed/);
    expect([project['ci/previews.yaml'], project['ci/kubeconfig']])
      .toEqual([undefined, expect.stringContaining('namespace=my-shop-production\n')]);
    expect(accountsOf(project).map(({ metadata, roleRef }) => [metadata.namespace, roleRef?.name]))
      .toEqual([undefined, undefined, 'admin'].map((role) => ['my-shop-production', role]));
    expect(hasBinding(project)).toBe(false);
  });

  test('is left out on request, with its accounts', async () => {
    const [usual, project] = [await newProject('--cache=none'), await newProject('--no-workflow')];

    expect(Object.keys(usual).filter((file) => !(file in project)).sort())
      .toEqual([WORKFLOW, 'ci/accounts.yaml', 'ci/kubeconfig', 'ci/previews.yaml']);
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
