import { isUtf8 } from 'buffer';
import { readFileSync, readdirSync, statSync } from 'fs';
import { dirname, join, relative } from 'path';
import * as cdk8s from 'cdk8s';
import type { Programs } from './release';

/** The entry points that are recorded. */
const ENTRY_POINTS = [
  'apps/main.ts', 'apps/real/main.ts', 'apps/stages/main.ts', 'apps/starter/main.ts', 'test/consumers/app.js', 'test/lint/render.ts',
];
/** The entry points in this folder. */
const SAMPLES = ['samples.ts', 'one-off-jobs.ts'];
/** The files that they import or read. */
const SOURCES = /^(apps\/|test\/((backup\/|replicated\/cloudnative-pg\/)?given\.ts|everything\.ts|consumers\/app\.js|pod\/config\/files\/|(engines|lint)\/.*(?<!\.test)\.ts$))/;
const STUBS = {
  // the samples import it, and it uses internals of the library
  'test/rendered.ts': 'export function keepRendered(..._: unknown[]): void {}\n',
  // without its type `module`, because all programs run in one process with ts-node
  'apps/starter/package.json': '{}\n',
};
/** An example of the docs that can't run by itself. */
const NEEDS_USERS_FILE = /new Include\(/;

/** Collects the example apps, the examples of the docs and the samples of the tests in a checkout. */
export function collectPrograms(checkout: string): Programs {
  const paths = filesOf(checkout, ['apps', 'test']).filter((path) => SOURCES.test(path));
  const scripts = Object.fromEntries([
    ...['README.md', ...filesOf(checkout, ['docs'])].flatMap((page) => examplesOf(checkout, page)),
    ...SAMPLES.map((path) => [`test/released/${path}`, readFileSync(join(__dirname, path), 'utf8')]),
  ]);
  const files = { ...Object.fromEntries(paths.map((path) => [path, readFileSync(join(checkout, path))])), ...STUBS, ...scripts };
  return {
    entryPoints: [...ENTRY_POINTS, ...Object.keys(scripts)],
    files: Object.fromEntries(Object.keys(files).map((path) => [path, recorded(path, Buffer.from(files[path]))])),
  };
}

function filesOf(root: string, folders: string[]): string[] {
  return folders.flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((path) => join(folder, path)))
    .filter((path) => statSync(join(root, path)).isFile()).sort();
}

/** A file as it is recorded: it imports the library from `lib`, not from its package. */
function recorded(path: string, content: Buffer): Programs['files'][string] {
  return isUtf8(content)
    ? { text: content.toString().replace(/(from |require\(|import\()'cdk8s-patterns'/g, `$1'./${relative(dirname(path), 'lib')}'`) }
    : { base64: content.toString('base64') };
}

/** The path and the content of a program for each TypeScript example of a page. */
function examplesOf(checkout: string, page: string): [string, string][] {
  return [...readFileSync(join(checkout, page), 'utf8').matchAll(/^```ts\n([\s\S]*?)^```$/gm)]
    .filter(([, code]) => !NEEDS_USERS_FILE.test(code))
    .map(([, code], i) => [page.replace(/\.md$/, `-${i + 1}.ts`), code.startsWith('import') ? code : completed(checkout, page, code)]);
}

/** Adds the imports and constructs that the examples of the docs take for granted. */
function completed(checkout: string, page: string, code: string): string {
  const ours: string[] = readFileSync(join(checkout, 'lib/index.ts'), 'utf8').match(/\b[A-Z]\w*\b/g)!;
  const used = [...new Set(code.match(/\b[A-Z]\w*\b/g))];
  return `import type { Construct } from 'constructs';
import { ${used.filter((name) => name in cdk8s && !ours.includes(name)).join(', ')} } from 'cdk8s';
import { ${[...new Set(['PatternApp', ...used])].filter((name) => ours.includes(name)).join(', ')} } from 'cdk8s-patterns';
import { aChart, aDatabase, aWebApp } from './${relative(dirname(page), 'test/given')}';
const root = new PatternApp(), chart = aChart('shop', root), orders = aDatabase(chart), api = aWebApp(chart);
{
${code}}
root.synth();
`;
}
