// The TypeScript examples of the manual and the docstrings, translated to Python by jsii-rosetta. Needs `npm run build`.
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { PAGES, ROOT, read } from './manual.mjs';

const require = createRequire(`${ROOT}/`);
const { PythonVisitor, SnippetParameters, SnippetTranslator } = require('jsii-rosetta');

export const EXAMPLE = /^```ts\n([\s\S]*?)^```$/gm;
const DOCSTRING_EXAMPLE = /(?:^ +\* {5}.*\n(?: +\*\n(?= +\* {5}))?)+/gm;
/** Whole programs, and syntax that rosetta doesn't translate: functions, classes, spreads, loops, methods of arrays and JavaScript's globals. */
const UNTRANSLATABLE = /^import |=>|\.\.\.|^\s*(export )?(class|function|for|if) |\.(join|repeat)\(|\b(JSON|Date|process|__dirname)\b/m;
/** What rosetta translates wrongly: untyped manifests, a list of structs as an argument, strings of several lines, and conditional expressions. */
const MISTRANSLATED = /new ApiObject\(|\.merge\(|\(\[\s*\{|^[^`\n]*`[^`\n]*$|\s\? /m;

const namesIn = (assembly) => Object.values(JSON.parse(read(assembly)).types).map(({ name }) => name).sort();
const OURS = namesIn('.jsii');
const THEIRS = namesIn('node_modules/cdk8s/.jsii').filter((name) => !OURS.includes(name));
const PRELUDE = `import { ${THEIRS} } from 'cdk8s';\nimport { ${OURS} } from './build';
declare const chart: Chart;\ndeclare const orders: ReplicatedDatabase;\ndeclare const api: StatelessWebApp;\n`;

function importsOf(python) {
  return Object.entries({ cdk8s: THEIRS, cdk8s_patterns: OURS })
    .map(([module, names]) => [module, names.filter((name) => new RegExp(`(?<![\\w.])${name}[.(]`).test(python))])
    .flatMap(([module, names]) => names.length > 0 ? [`from ${module} import ${names.join(', ')}\n`] : []).join('');
}

/** Rosetta changes an unquoted key of a map to snake case. A key with two underscores is a variable, and never a prop. */
const withQuotedKeys = (source) => source.replace(/(?<=[{,]\s*)\w+__\w+(?=: )/g, '\'$&\'');

/** Translates all examples as functions of one program, because the compiler takes seconds to start. */
function toPython(sources) {
  const translator = new SnippetTranslator({
    visibleSource: PRELUDE + sources.map((source, i) => `function example${i}() {\n${withQuotedKeys(source)}}\n`).join(''),
    location: { api: { api: 'file', fileName: 'examples.ts' } },
    parameters: { [SnippetParameters.$COMPILATION_DIRECTORY]: ROOT },
  });
  return translator.renderUsing(new PythonVisitor()).split(/^def example\d+\(\):\n/m).slice(1)
    .map((body) => `${importsOf(body)}\n${body.replace(/^ {4}/gm, '').trimEnd()}\n`.trimStart());
}

/** The examples in docstrings. Their `page` is a source file, which has no title. */
export function docstringExamples() {
  return readdirSync(`${ROOT}/lib`, { recursive: true }).filter((file) => file.endsWith('.ts')).sort().map((file) => `lib/${file}`)
    .flatMap((file) => (read(file).match(DOCSTRING_EXAMPLE) ?? []).map((block) => ({ page: { file }, typescript: block.replace(/^ +\* {0,5}/gm, '') })));
}

/** The examples that exist in both languages. They can use `chart`, the database `orders` and the web app `api`. */
export function translatedExamples() {
  const examples = PAGES.flatMap((page) => [...page.text.matchAll(EXAMPLE)].map(([, typescript]) => ({ page, typescript })))
    .concat(docstringExamples())
    .filter(({ typescript }) => !UNTRANSLATABLE.test(typescript) && !MISTRANSLATED.test(typescript));
  const python = toPython(examples.map(({ typescript }) => typescript));
  return examples.map((example, i) => ({ ...example, python: python[i] }));
}
