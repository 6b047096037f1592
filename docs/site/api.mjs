// The API reference as pages of the site: one for each topic and language, with an example for the classes.
import { execFileSync } from 'node:child_process';
import { docstringExamples } from './examples.mjs';
import { LANGUAGES } from './languages.mjs';
import { ROOT, read } from './manual.mjs';
import { TOPICS, typesByTopic } from './topics.mjs';

/** The shortest example that creates the type, as Markdown. */
function exampleOf(name, language, examples) {
  const [example] = examples.filter(({ page, typescript }) => page.title && new RegExp(`\\b(new ${name}\\(|${name}\\.\\w)`).test(typescript))
    .sort((a, b) => a.typescript.length - b.typescript.length);
  return example ? `\nExample from [${example.page.title}](../../${example.page.path}):\n\n\`\`\`${language}\n${example[language]}\`\`\`\n\n` : '';
}

/** Returns the jsii assembly with the examples of its docstrings as code blocks in a language. Those without a translation are labelled. */
function assemblyIn(language, examples) {
  const blocks = docstringExamples().map(({ typescript }) => {
    const translated = language === 'typescript' ? typescript : examples.find((example) => example.typescript === typescript)?.[language];
    const block = translated ? `\`\`\`${language}\n${translated}\`\`\`` : `In TypeScript:\n\n\`\`\`typescript\n${typescript}\`\`\``;
    return [typescript.replace(/^(?=.)/gm, '    ').trim(), block];
  });
  const withBlocks = (remarks) => blocks.reduce((text, [code, block]) => text.replace(`    ${code}`, () => code).replace(code, () => block), remarks);
  return JSON.stringify(JSON.parse(read('.jsii')), (key, value) => key === 'remarks' ? withBlocks(value) : value);
}

/** Splits API.md into its table of contents and a page for each topic. */
export function referencePages(language, examples) {
  const pageOf = new Map(typesByTopic(JSON.parse(read('.jsii')).types)
    .flatMap(({ id, types }) => types.map(({ name }) => [name, `${id}.md#${name.toLowerCase()}`])));
  TOPICS.forEach(({ id, title }) => pageOf.set(title, `${id}.md`));
  const options = { cwd: ROOT, input: assemblyIn(language, examples), encoding: 'utf8', maxBuffer: Infinity };
  const chapters = execFileSync(process.execPath, ['scripts/reference.mjs', '-', language], options)
    .replaceAll('](docs/', '](../../docs/')
    .replace(/\[([^[\]]+)\]\(#[\w-]+\)/g, (_, heading) => `[${heading}](${pageOf.get(heading)})`)
    .split(/^##? .+\n\n/m).slice(1);
  return [{ id: 'index', title: 'API reference' }, ...TOPICS].map((topic, i) => {
    const title = `${topic.title} (${LANGUAGES[language].title})`;
    const languages = Object.entries(LANGUAGES)
      .map(([id, other]) => id === language ? `**${other.title}**` : `[${other.title}](../${id}/${topic.id}.md)`);
    const [contents, ...entries] = chapters[i].split(/^### /m);
    const sections = entries.map((text) => `## ${text}${exampleOf(text.match(/^\w+/)[0], language, examples)}`);
    const text = `# ${title}\n\n${languages.join(' · ')}\n\n${contents}${sections.join('')}`;
    return { path: `api/${language}/${topic.id}.md`, title, text };
  });
}
