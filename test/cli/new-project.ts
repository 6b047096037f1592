// Projects of `init`, which run and compile with the library's sources.
import { readFileSync, readdirSync, statSync } from 'fs';
import { join } from 'path';
import * as ts from 'typescript';
import * as library from '../../lib';
import { objectsOf } from '../given';
import { folderWith, invoke } from './invoke';

export type Project = { [file: string]: string };

export async function newProject(flags: string, name = 'My Shop'): Promise<Project> {
  const folder = join(folderWith({}), name);
  expect(await invoke('init', folder, '--library=^1.0.0', ...flags.split(' '))).toMatchObject({ code: 0, stderr: '' });
  return Object.fromEntries(readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => statSync(join(folder, file)).isFile())
    .map((file) => [file, readFileSync(join(folder, file), 'utf8')]));
}

/** Replaces a text in the one program that has it. */
export function edited(project: Project, old: string, next: string): Project {
  const files = ['main.ts', 'stages.ts'].filter((file) => project[file].includes(old));
  expect([old, files.length]).toEqual([old, 1]);
  return { ...project, [files[0]]: project[files[0]].replace(old, () => next) };
}

/** Runs `main.ts` with these variables, and returns the objects of each stage that it would write. */
export function stagesOf(project: Project, env: object = {}): { [stage: string]: any[] } {
  const apps: library.PatternApp[] = [];
  const options = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  function load(name: string): unknown {
    if (!name.startsWith('./')) return name === 'cdk8s-patterns' ? library : jest.requireActual(name);
    const code = ts.transpile(project[name.slice(2)].replace('app.synth()', 'apps.push(app)'), options);
    const exports = {};
    new Function('require', 'exports', 'apps', 'process', code)(load, exports, apps, { env });
    return exports;
  }
  load('./main.ts');
  return Object.fromEntries(apps.map((app) => [app.outdir.replace('dist/', ''), objectsOf(app)]));
}

/** Returns the errors of the compiler, each as `main.ts:12 message`. */
export function typeErrorsOf(projects: Project[]): string[] {
  const sources = new Map(projects.flatMap((project, i) => ['main', 'stages'].map((name): [string, string] => [
    join(__dirname, `${i}-${name}.mts`),
    project[`${name}.ts`].replace('\'cdk8s-patterns\'', '\'../../lib/index.ts\'')
      .replace('./stages.ts', `./${i}-stages.mts`),
  ])));
  const { compilerOptions } = JSON.parse(projects[0]['tsconfig.json']);
  const { options } = ts.convertCompilerOptionsFromJson(compilerOptions, __dirname);
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => sources.get(file) ?? ts.sys.readFile(file);
  host.fileExists = (file) => sources.has(file) || ts.sys.fileExists(file);
  const compiled = ts.createProgram([...sources.keys()], options, host);
  return [...sources.keys()].flatMap((path) => compiled.getSemanticDiagnostics(compiled.getSourceFile(path)))
    .map(({ file, start, messageText }) => `${file!.fileName.replace(/.*\d-(\w+)\.m/, '$1.')}:`
      + `${file!.getLineAndCharacterOfPosition(start!).line + 1} `
      + `${ts.flattenDiagnosticMessageText(messageText, '\n')}`);
}
