// Writes the sources of the site to pages/: the manual, the API reference, and llms.txt with each page as Markdown.
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, posix } from 'node:path';
import { referencePages } from './api.mjs';
import { EXAMPLE, translatedExamples } from './examples.mjs';
import { LANGUAGES } from './languages.mjs';
import { HOME, PACKAGE, PAGES, PARTS, PROJECT, REPOSITORY, ROOT } from './manual.mjs';

/** Code, which stays as it is, or the file of a relative link. */
const CODE_OR_LINK = /^```[\s\S]*?^```$|`[^`\n]*`|\]\((?!\w+:)([^)#]+)/gm;

function write(path, text) {
  mkdirSync(dirname(`pages/${path}`), { recursive: true });
  writeFileSync(`pages/${path}`, text);
}

/** Links to source code lead to the repository. Pictures are copied. */
function targetOf(page, link) {
  const folder = posix.dirname(page.file);
  const file = posix.join(folder, link);
  if (file.endsWith('.svg')) {
    cpSync(`${ROOT}/${file}`, `pages/${file}`);
    return `./${link}`;
  }
  const target = PAGES.find((other) => other.file === file);
  return target ? posix.relative(folder, target.path) : `${REPOSITORY}/tree/main/${file}`;
}

function withPythonTabs(text) {
  return text.replace(EXAMPLE, (block, source) => {
    const python = examples.find(({ typescript }) => typescript === source)?.python;
    return python ? `::: code-group\n\`\`\`ts [TypeScript]\n${source}\`\`\`\n\`\`\`python [Python]\n${python}\`\`\`\n:::` : block;
  });
}

/** @see https://llmstxt.org */
function llmsIndex() {
  const api = { title: 'API reference', pages: reference };
  const sections = [{ title: 'Overview', pages: [HOME] }, ...PARTS, PROJECT, api]
    .map(({ title, pages }) => `## ${title}\n\n${pages.map((page) => `- [${page.title}](${page.path})\n`).join('')}`);
  return [`# ${PACKAGE.name}\n`, `> ${PACKAGE.description}\n`, ...sections].join('\n');
}

rmSync('pages', { recursive: true, force: true });
const examples = translatedExamples();
const manual = PAGES.map((page) => ({ ...page, text: page.text.replace(CODE_OR_LINK, (text, link) => link ? `](${targetOf(page, link)}` : text) }));
const reference = Object.keys(LANGUAGES).flatMap((language) => referencePages(language, examples));
for (const { path, text } of [...manual, ...reference]) {
  write(path, withPythonTabs(text));
  write(`public/${path}`, text);
}
write('public/llms.txt', llmsIndex());
write('public/llms-full.txt', manual.map(({ text }) => text).join('\n'));
cpSync('node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js', 'pages/public/mermaid.js');
