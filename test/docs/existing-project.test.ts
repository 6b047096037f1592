// The page on existing projects, applied to the template of `cdk8s init typescript-app`.
import { readFileSync, readdirSync } from 'fs';
import { dirname, join } from 'path';
import * as ts from 'typescript';
import { parseAllDocuments } from 'yaml';
import * as library from '../../lib';
import { networkOf, reaches } from '../../lib/analysis/reachability';
import { matchers } from '../../lib/cli/jest';
import { folderWith } from '../cli/invoke';
import { testIfFull } from '../sweep';

const CLI = dirname(require.resolve('cdk8s-cli/package.json'));
const template = (file: string) =>
  readFileSync(join(CLI, 'templates/typescript-app', file), 'utf8').replace('{{ $base }}', 'shop');
const page = readFileSync(join(__dirname, '../../docs/how-to/existing-project.md'), 'utf8');
const blocks = (language: string) =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'gms'))].map(([, text]) => text);

function patched(program: string, diff: string): string {
  const [old, next] = [/^\+.*\n/gm, /^-.*\n/gm].map((other) => diff.replace(other, '').replace(/^./gm, ''));
  expect(program).toContain(old);
  return program.replace(old, () => next);
}

/** `main.ts` with only the user's own objects, and at the end of the page. */
const [before, after] = [2, Infinity]
  .map((steps) => blocks('diff').slice(0, steps).reduce(patched, template('main.ts')));
const [TEST] = blocks('typescript');

/** Runs a module of the project. */
function load(code: string, modules: object, globals: object = {}): any {
  const known = { 'cdk8s-patterns': library, 'cdk8s-patterns/jest': { matchers }, ...modules };
  const all = { exports: {}, require: (name: string) => known[name] ?? jest.requireActual(name), ...globals };
  const compiled = ts.transpile(code, { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2017 });
  new Function(...Object.keys(all), compiled)(...Object.values(all));
  return all.exports;
}

/** Runs `main.ts`, and returns its exports and the objects that it writes. */
function synthesized(main: string): { exports: any; objects: any[] } {
  const CDK8S_OUTDIR = folderWith({});
  const replaced = jest.replaceProperty(process, 'env', { ...process.env, CDK8S_OUTDIR });
  const exports = load(main, {});
  replaced.restore();
  return { exports, objects: readdirSync(CDK8S_OUTDIR).flatMap((file) => objectsIn(join(CDK8S_OUTDIR, file))) };
}

const objectsIn = (file: string) => parseAllDocuments(readFileSync(file, 'utf8')).map((one) => one.toJS());
const namesOf = (objects: any[]) => objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`).sort();

/** Runs the page's test in a folder, as `npm test` does. */
function runTest(main: string, folder: string): void {
  const context = { snapshotState: { _updateSnapshot: 'new' }, utils: { diff: () => 'a difference' } };
  const toMatchManifests = (received) => (file: string) => {
    const { pass, message } = matchers.toMatchManifests.call(context as any, received, file);
    if (!pass) throw new Error(message());
  };
  const assert = Object.assign((received) => ({ toMatchManifests: toMatchManifests(received) }), { extend: () => {} });
  load(TEST, { './main': synthesized(main).exports }, { expect: assert, test: (_, run) => run(), __dirname: folder });
}

describe('a project of cdk8s init, at the end of its page,', () => {
  const [old, next] = [before, after].map((main) => synthesized(main).objects);

  test('has backups and alerts beside its own objects, with their names and selectors', () => {
    const selectorOf = (objects: any[]) =>
      objects.find(({ kind, metadata }) => kind === 'Deployment' && metadata.name.startsWith('shop-web')).spec.selector;

    expect(namesOf(next)).toEqual(expect.arrayContaining([
      ...namesOf(old), 'StatefulSet orders', 'CronJob orders-backup', 'PrometheusRule orders',
    ]));
    expect(selectorOf(next)).toEqual(selectorOf(old));
  });

  test('is reached by its Ingress, and reaches its database', () => {
    const network = networkOf(next);
    const [web, orders] = [/^shop-web/, /^orders$/].map((name) =>
      network.pods.find(({ manifest }) => name.test(manifest.metadata.name))!);
    const controller = { id: 'an ingress controller', namespace: 'ingress', labels: {} };

    expect(reaches(network, controller, web, { port: 8080 })).toBe(true);
    expect([web, controller].map((from) => reaches(network, from, orders, { port: 5432 }))).toEqual([true, false]);
  });

  test('has a snapshot of all that it deploys, which notices a change of the defaults', () => {
    const folder = folderWith({});

    runTest(after, folder);

    expect(namesOf(objectsIn(join(folder, 'snapshots/shop.yaml')))).toEqual(namesOf(next));
    expect(() => runTest(after.replace('acme-backups', 'other-backups'), folder)).toThrow('the manifests differ');
  });

  testIfFull('compiles with the options of the template', () => {
    const sources = new Map([['main', after], ['main.test', TEST]].map(([name, text]) => [
      join(__dirname, `${name}.ts`),
      text.replace('\'cdk8s-patterns\'', '\'../../lib\'').replace('cdk8s-patterns/jest', '../../lib/cli/jest'),
    ]));
    const { compilerOptions } = JSON.parse(template('tsconfig.json'));
    const { options } = ts.convertCompilerOptionsFromJson({ ...compilerOptions, types: ['jest', 'node'] }, __dirname);
    const host = ts.createCompilerHost(options);
    host.readFile = (file) => sources.get(file) ?? ts.sys.readFile(file);
    host.fileExists = (file) => sources.has(file) || ts.sys.fileExists(file);
    const program = ts.createProgram([...sources.keys()], options, host);

    expect([...sources.keys()].flatMap((file) => program.getSemanticDiagnostics(program.getSourceFile(file)))
      .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'))).toEqual([]);
  });
});
