import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import { containersOf, parseQuantity, podTemplateOf } from '../../lib/analysis/objects';
import { PROFILES } from '../../lib/cli/commands/init/profiles';
import { CACHES, ENGINES } from '../../lib/cli/commands/init/servers';
import { warningsOf } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';
import { sampleOf, testIfFull } from '../sweep';
import { folderWith, invoke } from './invoke';
import { Project, edited, newProject, stagesOf, typeErrorsOf } from './new-project';

const ENFORCED = '--network-policies=enforced';
/** Each pair of choices is in one of them. */
const FLAGS = Object.keys(PROFILES).flatMap((profile, i) => Object.keys(CACHES).map((cache, k) =>
  `--profile=${profile} ${ENFORCED} --cache=${cache} --engine=${Object.keys(ENGINES)[(i + k) % 2]}`));
/** Two CPUs, without what the pods of kind request. */
const FREE_CPU = 2 - 0.95;
const PREVIEW = { STAGE: 'preview', NAMESPACE: 'shop-pr-7', HOST: 'pr-7.example.com', IMAGE: 'acme/shop:pr-7' };

/** Takes the choices that the comments offer. */
const withChoices = (project: Project) => ['clients.forEach', 'apiServer:', 'tls:']
  .reduce((chosen, line) => edited(chosen, `// ${line}`, line), project);

describe('the project of init', () => {
  test.each(sampleOf(FLAGS, 8))('is quiet, valid and complete with %s', async (flags) => {
    const project = await newProject(flags);
    const program = project['main.ts'] + project['stages.ts'];
    const { development, production, ...others } = stagesOf(project);
    const { preview } = stagesOf(project, PREVIEW);
    const names = production.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    const requests = development.flatMap((object) => containersOf(podTemplateOf(object)?.spec))
      .map(({ resources }) => parseQuantity(resources.requests.cpu)!);
    const keys = [...program.matchAll(/AppSecret\.existing\('\w+', \[(.*?)\]/g)]
      .flatMap(([, list]) => list.match(/[\w-]+/g)!);

    expect(others).toEqual({});
    expect(program.split('\n').filter((line) => line.length > 120 || line.includes('acknowledge'))).toEqual([]);
    expect(program).not.toMatch(/\n\n\n|\n\n *\}|\{\n\n/);
    // the library itself renders no PriorityClass, so there is no schema for it
    expect([...development, ...production, ...preview].filter(({ kind }) => kind !== 'PriorityClass')
      // a Deployment has all fields of a ReplicaSet
      .map((one) => one.kind === 'ReplicaSet' ? { ...one, kind: 'Deployment' } : one)
      .flatMap((one) => schemaErrors(one, KUBERNETES_MINORS[0]))).toEqual([]);
    expect(names).toEqual(expect.arrayContaining([
      'Namespace my-shop-production', 'Ingress web', 'CronJob database-backup', 'PrometheusRule database',
    ]));
    expect(names.includes('CronJob valkey-backup')).toBe(flags.includes('queue'));
    expect(preview.filter(({ reclaimPolicy }) => reclaimPolicy === 'Retain')).toEqual([]);
    expect(requests.reduce((sum, cpu) => sum + cpu)).toBeLessThanOrEqual(FREE_CPU);
    expect(new Set(project['README.md'].match(/(?<=secrets set ).*?(?= --)/g)!.join(' ').split(' ')))
      .toEqual(new Set(keys));
  });

  test.each(sampleOf(Object.keys(PROFILES), 3))('stays in its namespace on request, with %s', async (profile) => {
    const project = await newProject(`--namespace-only --profile=${profile} ${ENFORCED}`);
    let objects: any[] = [];
    const warnings = warningsOf(() => objects = Object.values(stagesOf(project)).flat());

    expect(objects.filter(({ metadata }) => metadata.namespace === undefined)).toEqual([]);
    expect(warnings).toEqual(profile.startsWith('eks') ? [expect.stringContaining('readiness')] : []);
  });

  test('is quiet with the choices of its comments too', async () => {
    const project = withChoices(await newProject(`--profile=eks ${ENFORCED}`));
    const { production } = stagesOf(project, { STAGE: 'production' });
    expect(JSON.stringify(production)).toContain('hostssl all all');
  });

  test.each(['generic', 'aks', 'eks'])('acknowledges on request that %s ignores NetworkPolicies', async (profile) => {
    const project = await newProject(`--cache=none --profile=${profile} --network-policies=ignored`);

    expect(project['stages.ts'].match(/networkPoliciesEnforced: \w+/g)).toEqual(['networkPoliciesEnforced: false']);
    expect(Object.keys({ ...stagesOf(project), ...stagesOf(project, PREVIEW) })).toHaveLength(3);
  });

  test('passes the variables and the host of a stage to all programs, with one edit for each', async () => {
    const withUrl = edited(await newProject('--cache=none'), 'env: {},', 'env: { PUBLIC_URL: `https://${host}` },');
    const stages = stagesOf(edited(withUrl, '...stage.env', '...stage.env, OWN_HOST: stage.host'));
    const valuesOf = (objects: any[], variable: string) => objects
      .flatMap((object) => object.kind === 'ReplicaSet' ? [] : containersOf(podTemplateOf(object)?.spec))
      .flatMap(({ env = [] }) => env.filter(({ name }) => name === variable).map(({ value }) => value));

    expect(valuesOf(stages.production, 'PUBLIC_URL')).toEqual(Array(4).fill('https://my-shop.example.com'));
    expect(valuesOf(stages.development, 'PUBLIC_URL')).toEqual([]);
    expect(valuesOf(stages.development, 'OWN_HOST')).toEqual(Array(4).fill('localhost'));
  });

  test('takes the image, the stage, and the namespace and host of a preview from a pipeline', async () => {
    const project = await newProject('--cache=none');
    const [preview, production] = [PREVIEW, { ...PREVIEW, STAGE: 'production' }].map((env) => stagesOf(project, env));
    const factsOf = (objects: any[]) => [
      ...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? [])),
      objects.find(({ kind }) => kind === 'Ingress').spec.rules[0].host,
      ...new Set(JSON.stringify(objects).match(/acme\/shop:[\w-]+|registry\.example\.com/g)),
    ];

    expect([preview, production].map(Object.keys)).toEqual([['preview'], ['production']]);
    expect(factsOf(preview.preview)).toEqual(['shop-pr-7', 'pr-7.example.com', 'acme/shop:pr-7']);
    expect(factsOf(production.production)).toEqual(['my-shop-production', 'my-shop.example.com', 'acme/shop:pr-7']);
    expect(() => stagesOf(project, { STAGE: 'prod' }))
      .toThrow('STAGE must be one of development, production, preview, got \'prod\'');
  });

  testIfFull('compiles with all flags, and has one error for a wrong value, at its line', async () => {
    const others = ['--namespace-only --profile=gke --network-policies=ignored', '--namespace-only'];
    const projects = await Promise.all([...FLAGS, ...others]
      .map(async (flags) => withChoices(await newProject(flags))));
    const wrong = edited(projects[0], 'Size.mebibytes(512)', '\'512Mi\'');
    const line = wrong['main.ts'].split('\n').findIndex((text) => text.includes('512Mi')) + 1;

    expect(typeErrorsOf([...projects, wrong]))
      .toEqual([`main.ts:${line} Type 'string' is not assignable to type 'Size'.`]);
  });

  test('has the image and the library as they are given', async () => {
    const files = await newProject('--image=localhost:5000/starter:Release.1');
    expect(files['main.ts']).toContain('image: process.env.IMAGE ?? \'localhost:5000/starter:Release.1\'');
    expect(JSON.parse(files['package.json']))
      .toMatchObject({ name: 'my-shop', dependencies: { 'cdk8s-patterns': '^1.0.0' } });
  });
});

describe('init writes nothing', () => {
  test.each([
    ['it has README.md already', ['--name=shop']],
    ['--image needs a fixed tag', ['--name=shop', '--image=acme/shop']],
    ['--image needs a fixed tag', ['--name=shop', '--image=localhost:5000/shop']],
    ['--image needs a fixed tag', ['--name=shop', '--image=acme/shop:latest']],
    ['--image needs a fixed tag', ['--name=shop', '--image=acme/shop:main']],
    ['--image needs a fixed tag', ['--name=shop', '--image=a\', b: \'c:1']],
    ...['eks', 'eks-auto-mode', 'gke', 'aks'].map((profile): [string, string[]] =>
      [`the profile ${profile} ignores NetworkPolicies by default`, ['--name=shop', `--profile=${profile}`]]),
    ['the name must begin with a letter', ['--name=1Shop']],
    ['init takes one folder', ['acme/shop:1']],
  ])('if %s', async (message, args) => {
    const folder = folderWith({ 'README.md': 'mine' });
    expect(await invoke('init', folder, '--library=^1.0.0', ...args))
      .toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
    expect(readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'))).toEqual(['mine']);
  });
});
