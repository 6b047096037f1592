import { spawnSync } from 'child_process';
import { existsSync, readdirSync, rmSync, symlinkSync } from 'fs';
import { join } from 'path';
import { buildSync } from 'esbuild';
import { testIfFull } from '../sweep';
import { folderWith, invoke } from './invoke';

const ROOT = join(__dirname, '../..');
const START = `import { Chart } from 'cdk8s';
import { PatternApp, PatternDefaults, Worker } from '${ROOT}/lib';
const app = new PatternApp();
PatternDefaults.of(app).set({ labels: { team: 'a' } });
const chart = new Chart(app, 'shop');
`;

/** As deep in the package as the built command. ts-node would change the stacks and the imports of the program. */
const COMMAND = join(ROOT, 'dist', 'synth-test', 'cli', 'main.js');
beforeAll(() => buildSync({
  entryPoints: [join(ROOT, 'lib/cli/main.ts')], outfile: COMMAND, bundle: true, platform: 'node', packages: 'external',
}));
afterAll(() => rmSync(join(ROOT, 'dist', 'synth-test'), { recursive: true }));

/** Runs the command in a process of its own, because it loads the program with the hooks of Node. */
function synth(files: { [path: string]: string }, env = {}, ...args: string[]) {
  const folder = folderWith({ 'dist/old.yaml': '', ...files });
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  const command = [COMMAND, 'synth', ...args];
  const { status, stderr } = spawnSync(process.execPath, command,
    { cwd: folder, encoding: 'utf8', env: { ...process.env, ...env } });
  const dist = join(folder, 'dist');
  return { status, lines: stderr.split('\n').slice(0, -1), files: existsSync(dist) ? readdirSync(dist) : [] };
}
const program = (...lines: string[]) => ({ 'main.ts': `${START}${lines.join('\n')}\napp.synth();\n` });

describe('synth', () => {
  testIfFull('replaces the earlier output', () => {
    expect(synth(program(`new Worker(chart, 'a', { image: 'a:1' });`)))
      .toEqual({ status: 0, lines: [], files: [expect.stringMatching(/^shop.*\.k8s\.yaml$/)] });
  });

  testIfFull('writes to the folder of CDK8S_OUTDIR, and deletes nothing then', () => {
    expect(synth(program(`new Worker(chart, 'a', { image: 'a:1' });`), { CDK8S_OUTDIR: 'dist/other' }).files)
      .toEqual(['old.yaml', 'other']);
  });

  testIfFull('reports the error of a call at its line, without a stack, and leaves no manifests', () => {
    const call = `new Worker(chart, 'a', { image: 'a:1', replicas: -1 });`;

    expect(synth(program('', call))).toEqual({
      status: 1, files: [], lines: [expect.stringMatching(/^main\.ts:7: error: \[shop\/a\] replicas/), `  | ${call}`],
    });
  });

  testIfFull('reports the errors of the validation where their constructs were created', () => {
    const calls = ['a', 'b'].map((id) => `new Worker(chart, '${id}', { image: 'a:1', replicas: 0 });`);

    expect(synth(program(...calls)).lines).toEqual([
      expect.stringMatching(/^main\.ts:6: error: \[shop\/a\] it has no pods/), `  | ${calls[0]}`,
      expect.stringMatching(/^main\.ts:7: error: \[shop\/b\] it has no pods/), `  | ${calls[1]}`,
    ]);
  });

  testIfFull('reports a wrong type at the value, before its use', () => {
    const main = 'const port: number = \'80\';\nport.toFixed();\n';

    expect(synth({ 'main.ts': main, 'tsconfig.json': '{ "compilerOptions": { "types": [] } }' }).lines)
      .toEqual(['main.ts(1,7): error TS2322: Type \'string\' is not assignable to type \'number\'.',
        expect.stringMatching(/^main.ts:2: error/), '  | port.toFixed();']);
  });

  describe.each([
    ['without a compiler', { 'node_modules/typescript/package.json': '{}' }, []],
    ['with one that doesn\'t export its program', {
      'node_modules/typescript/package.json': '{ "exports": {}, "bin": { "tsc": "run.js" } }',
      'node_modules/typescript/run.js': 'console.log("another.ts: wrong")',
    }, ['another.ts: wrong']],
  ])('%s', (_, compiler, before) => testIfFull('reports a mistake', () => {
    const files = { ...compiler, 'main.ts': 'throw new Error("mistake");' };
    const inFolder = Object.fromEntries(Object.entries(files).map(([path, text]) => [`app/${path}`, text]));

    expect(synth({ ...inFolder, 'tsconfig.json': '{}' }, {}, 'app/main.ts'))
      .toMatchObject({ status: 1, lines: [...before, 'app/main.ts:1: error: mistake', expect.anything()] });
  }));

  testIfFull('runs the main module, and finds its imports as the compiler does', () => {
    expect(synth({
      'main.ts': `import { a } from './a'; import { b } from './b.js'; import { c } from '@/c';
        if (require.main === module) console.error(a, b, c);`,
      'a.ts': 'export const a = 1;',
      'a.js': 'exports.a = "outdated";',
      'b.ts': 'export const b = 2;',
      'src/c.ts': 'export const c = 3;',
      'tsconfig.json': '{ /* a comment */ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    }, { NO_COLOR: '1' })).toMatchObject({ status: 0, lines: ['1 2 3'] });
  });

  testIfFull('runs a module with Node.js alone, and reports its mistakes at their lines', () => {
    const files = {
      'package.json': '{ "type": "module" }',
      'main.ts': `import { type A, a } from './a.ts';
        console.error(await a satisfies A);
        throw new Error('mistake');`,
      'a.ts': 'export type A = string;\nexport const a: A = typeof require;',
    };

    expect(synth(files)).toMatchObject({ status: 1,
      lines: ['undefined', 'main.ts:3: error: mistake', expect.anything()] });
  });

  test.each(['enum A { FIRST }', 'import \'./a\';'])('names the way out if Node.js can\'t run %s', (main) => {
    const { status, lines } = synth({ 'package.json': '{ "type": "module" }', 'main.ts': main, 'a.ts': '' });

    expect([status, lines.at(-1)]).toEqual([1, expect.stringMatching(/with its \.ts.*install --save-dev esbuild/)]);
  });

  testIfFull('runs what Node.js can\'t, in a project that has esbuild', () => {
    expect(synth({
      'package.json': '{ "type": "module", "devDependencies": { "esbuild": "*" } }',
      'main.ts': 'import { A } from \'./a\'; console.error(A[0]);',
      'a.ts': 'export enum A { FIRST }',
    })).toMatchObject({ status: 0, lines: ['FIRST'] });
  });

  test('deletes nothing without a program', async () => {
    expect(await invoke('synth', 'missing.ts'))
      .toMatchObject({ code: 2, stderr: expect.stringContaining('\'missing.ts\' doesn\'t exist') });
  });
});
