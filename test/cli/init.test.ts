import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import * as ts from 'typescript';
import * as library from '../../lib';
import { containersOf, parseQuantity, podTemplateOf } from '../../lib/analysis/objects';
import { CACHES, ENGINES, PROFILES } from '../../lib/cli/init/variants';
import { objectsOf, warningsOf } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';
import { sampleOf, testIfFull } from '../sweep';
import { folderWith, invoke } from './invoke';

/** Each pair of choices is in one of them. */
const FLAGS = Object.keys(PROFILES).flatMap((profile, i) => Object.keys(CACHES).map((cache, k) =>
  `--profile=${profile} --cache=${cache} --engine=${Object.keys(ENGINES)[(i + k) % 2]}`));
/** Two CPUs, without what the pods of kind request. */
const FREE_CPU = 2 - 0.95;

async function project(flags: string): Promise<{ [file: string]: string }> {
  const folder = join(folderWith({}), 'My Shop');
  expect(await invoke('init', folder, '--library=^1.0.0', ...flags.split(' '))).toMatchObject({ code: 0, stderr: '' });
  return Object.fromEntries(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), 'utf8')]));
}

function stagesOf(program: string): any[][] {
  const apps: library.PatternApp[] = [];
  const options = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  const load = (name: string) => name === 'cdk8s-patterns' ? library : jest.requireActual(name);
  const code = ts.transpile(program.replace('app.synth()', 'apps.push(app)'), options);
  new Function('require', 'exports', 'apps', code)(load, {}, apps);
  return apps.map(objectsOf);
}

/** Takes the choices that the comments offer. */
const withChoices = (program: string) => program.replace('// clients.forEach', 'clients.forEach')
  .replace('const production = {', '$& apiServer: { cidrs: [\'10.0.0.0/24\'] },')
  .replace(/DatabaseEngine\.\w+\(\{/, '$& tls: ServerTls.certManager(\'internal\'),');

describe('the project of init', () => {
  test.each(sampleOf(FLAGS, 5))('is short, quiet, valid and complete with %s', async (flags) => {
    const { 'main.ts': program, 'README.md': readme } = await project(flags);
    const code = program.split('\'cdk8s-patterns\';')[1].split('\n').filter((line) => !/^\s*(\/\/|$)/.test(line));
    const [development, production] = stagesOf(program);
    const names = production.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    const requests = development.flatMap((object) => containersOf(podTemplateOf(object)?.spec))
      .map(({ resources }) => parseQuantity(resources.requests.cpu)!);
    const keys = [...program.matchAll(/AppSecret\.existing\('\w+', \[(.*?)\]/g)]
      .flatMap(([, list]) => list.match(/[\w-]+/g)!);

    expect(code.length).toBeLessThanOrEqual(35);
    expect(program.split('\n').filter((line) => line.length > 120 || line.includes('acknowledge'))).toEqual([]);
    // the library itself renders no PriorityClass, so there is no schema for it
    expect([...development, ...production].filter(({ kind }) => kind !== 'PriorityClass')
      // a Deployment has all fields of a ReplicaSet
      .map((one) => one.kind === 'ReplicaSet' ? { ...one, kind: 'Deployment' } : one)
      .flatMap((one) => schemaErrors(one, KUBERNETES_MINORS[0]))).toEqual([]);
    expect(names).toEqual(expect.arrayContaining([
      'Namespace my-shop-production', 'Ingress web', 'CronJob database-backup', 'PrometheusRule database',
    ]));
    expect(names.includes('CronJob valkey-backup')).toBe(flags.includes('queue'));
    expect(requests.reduce((sum, cpu) => sum + cpu)).toBeLessThanOrEqual(FREE_CPU);
    expect(new Set(readme.match(/(?<=--from-literal=)[\w-]+/g))).toEqual(new Set(keys));
  });

  test.each(sampleOf(Object.keys(PROFILES), 2))('stays in its namespace on request, with %s', async (profile) => {
    const { 'main.ts': program, 'README.md': readme } = await project(`--namespace-only --profile=${profile}`);
    let objects: any[] = [];
    const warnings = warningsOf(() => objects = stagesOf(program).flat());

    expect(objects.filter(({ metadata }) => metadata.namespace === undefined)).toEqual([]);
    expect(warnings).toEqual(profile === 'eks' ? [expect.stringContaining('readiness')] : []);
    expect(readme).not.toContain('create namespace');
  });

  test('is quiet with the choices of its comments too', async () => {
    const [, production] = stagesOf(withChoices((await project('--profile=eks'))['main.ts']));
    expect(production.filter(({ kind }) => kind === 'Certificate')).toHaveLength(1);
  });

  testIfFull('compiles with all flags', async () => {
    const programs = await Promise.all([...FLAGS, '--namespace-only --profile=gke'].map(async (flags) =>
      withChoices((await project(flags))['main.ts'])));
    const sources = new Map(programs.map((text, i) =>
      [join(__dirname, `main-${i}.ts`), text.replace('\'cdk8s-patterns\'', '\'../../lib\'')]));
    const { compilerOptions } = JSON.parse((await project('--cache=none'))['tsconfig.json']);
    const { options } = ts.convertCompilerOptionsFromJson(compilerOptions, __dirname);
    const host = ts.createCompilerHost(options);
    host.readFile = (file) => sources.get(file) ?? ts.sys.readFile(file);
    const compiled = ts.createProgram([...sources.keys()], options, host);
    const errors = [...sources.keys()].flatMap((file) => compiled.getSemanticDiagnostics(compiled.getSourceFile(file)));
    expect(errors.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'))).toEqual([]);
  });

  test('has the image and the library as they are given', async () => {
    const files = await project('--image=localhost:5000/starter:Release.1');
    expect(files['main.ts']).toContain('image: \'localhost:5000/starter:Release.1\'');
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
    ['--image needs a fixed tag', ['--name=shop', '--image=a\', b: \'c:1']],
    ['the name must begin with a letter', ['--name=1Shop']],
    ['init takes one folder', ['acme/shop:1']],
  ])('if %s', async (message, args) => {
    const folder = folderWith({ 'README.md': 'mine' });
    expect(await invoke('init', folder, '--library=^1.0.0', ...args))
      .toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
    expect(readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'))).toEqual(['mine']);
  });
});
