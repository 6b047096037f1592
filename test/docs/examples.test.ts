import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { dirname, join } from 'path';
import * as cdk8s from 'cdk8s';
import * as ts from 'typescript';
import { synthesize } from '../../apps/starter/stages';
import * as library from '../../lib';
import { aChart, aDatabase, aWebApp, objectsOf, warningsOf } from '../given';
import { MANUAL } from '../markdown';
import { sampleOf, testIfFull } from '../sweep';

const ROOT = join(__dirname, '..', '..');
const { compilerOptions } = ts.parseConfigFileTextToJson('tsconfig.json', readFileSync(join(ROOT, 'tsconfig.json'), 'utf8')).config;
/** Names that examples can use without an import. */
const KNOWN: { [name: string]: unknown } = { ...cdk8s, ...library };
/** Types that exist only at compile time. */
const TYPES = readFileSync(join(ROOT, 'lib/index.ts'), 'utf8').match(/\b[A-Z]\w*\b/g)!.filter((name) => !(name in library) && !(name in cdk8s));
const PRELUDE = `import type { Construct } from 'constructs';\nimport type { ${TYPES.join(', ')} } from '../lib';\nimport { ${names(cdk8s)} } from 'cdk8s';\nimport { ${names(library)} } from '../lib';\ndeclare const chart: Chart, orders: ReplicatedDatabase, api: StatelessWebApp;\n`;

interface Example {
  readonly page: string;
  readonly line: number;
  readonly text: string;
}

/** The code blocks of a page with the language `ts`. */
function examplesOf(page: string): Example[] {
  const text = readFileSync(join(ROOT, page), 'utf8');
  return [...text.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map((block) => ({ page, line: text.slice(0, block.index).split('\n').length, text: block[1] }));
}

/** The indented blocks in the docstrings of a source file. */
function docstringExamplesOf(page: string): Example[] {
  const text = readFileSync(join(ROOT, page), 'utf8');
  return [...text.matchAll(/(?:^ +\* {5}.*\n(?: +\*\n(?= +\* {5}))?)+/gm)]
    .map((block) => ({ page, line: text.slice(0, block.index).split('\n').length, text: block[0].replace(/^ +\* {0,5}/gm, '') }));
}

/** The exported classes and enums of a module. */
function names(module: object): string {
  return Object.keys(module).filter((name) => /^[A-Z]/.test(name)).join(', ');
}

const pages = ['README.md', 'CONTRIBUTING.md', 'CHANGELOG.md', ...MANUAL];
const OF_TESTS = ['test/simulation/README.md', 'test/programs/clean-ups.md'];
const sourceFiles = readdirSync(join(ROOT, 'lib'), { recursive: true }).map((file) => `lib/${file}`).filter((file) => file.endsWith('.ts'));
const [ofPages, ofDocstrings] = [pages.flatMap(examplesOf), sourceFiles.flatMap(docstringExamplesOf)];
const examples = [...ofPages, ...ofDocstrings];

/** `Include` needs a file of the user. */
const runnable = (all: Example[]): Example[] =>
  sampleOf(all.filter(({ text }) => !/^import|new Include\(chart, 'reports'/.test(text)), 7);

function run(text: string, chart: cdk8s.Chart): void {
  const known: { [name: string]: unknown } = { ...KNOWN, chart, orders: aDatabase(chart), api: aWebApp(chart) };
  const body = ts.transpileModule(text, { compilerOptions: { target: ts.ScriptTarget.ES2022 } }).outputText;
  new Function(...Object.keys(known), body)(...Object.values(known));
}

/** The anchors of a page's headings, as GitHub generates them. */
function anchorsOf(page: string): string[] {
  const headings = readFileSync(page, 'utf8').replace(/^```[\s\S]*?^```$/gm, '').matchAll(/^#+ (.+)$/gm);
  return [...headings].map(([, heading]) => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replace(/ /g, '-'));
}

describe('links of the docs', () => {
  test.each([...pages, ...OF_TESTS])('%s links to files and headings that exist', (page) => {
    const text = readFileSync(join(ROOT, page), 'utf8').replace(/^```[\s\S]*?^```$/gm, '');
    const links = [...text.matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)].map(([, file, anchor]) => ({ file: file ? join(ROOT, dirname(page), file) : join(ROOT, page), anchor }));
    const dead = links.filter(({ file, anchor }) => !existsSync(file) || (anchor !== undefined && !anchorsOf(file).includes(anchor)));
    expect(dead).toEqual([]);
  });
});

describe('examples of the docs', () => {
  const environment = process.env;
  beforeAll(() => {
    jest.spyOn(console, 'log').mockImplementation(); // some examples print
    process.env = { ...environment, STAGE: '', CDK8S_OUTDIR: mkdtempSync(join(tmpdir(), 'examples-')) };
  });
  afterAll(() => {
    rmSync(process.env.CDK8S_OUTDIR!, { recursive: true });
    process.env = environment;
    jest.restoreAllMocks();
  });

  testIfFull('compile', () => {
    const folder = mkdtempSync(join(ROOT, 'test', 'examples-'));
    try {
      const files = examples.map(({ page, line, text }) => {
        const file = join(folder, `${page.replace(/\W/g, '_')}_${line}.ts`);
        const own = text.replace('\'cdk8s-patterns\'', '\'../../lib\'');
        writeFileSync(file, text.startsWith('import') ? own : `${PRELUDE.replace(/\.\.\/lib/g, '../../lib')}export {};\n${own}`);
        return file;
      });
      const options = ts.convertCompilerOptionsFromJson({ ...compilerOptions, noUnusedLocals: false, noUnusedParameters: false }, ROOT).options;
      const program = ts.createProgram(files, options);
      const sources = files.map((file) => program.getSourceFile(file));
      const errors = sources.flatMap((source) => [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)]);
      expect(errors.map(({ file, messageText }) => `${file?.fileName}: ${ts.flattenDiagnosticMessageText(messageText, '\n')}`)).toEqual([]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test.each(runnable(ofPages))('have no warning in the stages of a new project: $page, line $line', ({ text }) => {
    const warnings = warningsOf(() => synthesize(({ chart }) => {
      run(text, chart);
      if (chart.namespace!.endsWith('production')) expect(objectsOf(chart).length).toBeGreaterThan(0);
    }));

    expect(warnings).toEqual([]);
  });

  // a docstring shows the least that a class needs
  test.each(runnable(ofDocstrings))('render objects: $page, line $line', ({ text }) => {
    const chart = aChart();

    warningsOf(() => {
      run(text, chart);
      expect(objectsOf(chart).length).toBeGreaterThan(0);
    });
  });
});
