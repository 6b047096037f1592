// The API reference as pages of the site: one for each topic and language, with an example for the classes.
import { execFileSync } from 'node:child_process';
import { docstringExamples } from './examples.mjs';
import { LANGUAGES } from './languages.mjs';
import { ROOT, read } from './manual.mjs';

/** The titles of the folders of `lib`. Types of other folders are on the page `other`. */
export const TOPICS = {
  app: 'Apps and jobs',
  migration: 'Migrations',
  replicated: 'Databases and brokers',
  'cloudnative-pg': 'CloudNativePG',
  engines: 'Engines',
  backup: 'Backups',
  exposure: 'Exposure',
  network: 'Connections',
  config: 'Configuration',
  pod: 'Pods',
  workload: 'Workloads',
  storage: 'Storage',
  other: 'Defaults, profiles, patches',
};

function topicOf({ locationInModule }) {
  return locationInModule.filename.split('/').slice(0, -1).findLast((folder) => folder in TOPICS) ?? 'other';
}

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

export function referencePages(language, examples) {
  const types = Object.values(JSON.parse(read('.jsii')).types);
  const topics = new Map(types.map((type) => [type.name.toLowerCase(), topicOf(type)]));
  const options = { cwd: ROOT, input: assemblyIn(language, examples), encoding: 'utf8', maxBuffer: Infinity };
  const entries = execFileSync(process.execPath, ['scripts/reference.mjs', '-', language], options)
    .replace(/^## .*$/gm, '').replaceAll('](docs/', '](../../docs/')
    .replace(/\]\(#(\w+)\)/g, (_, anchor) => `](${topics.get(anchor)}.md#${anchor})`)
    .split(/^### /m).slice(1).map((text) => ({ name: text.match(/^\w+/)[0], text }));
  return Object.entries(TOPICS).map(([topic, heading]) => {
    const title = `${heading} (${LANGUAGES[language].title})`;
    const languages = Object.entries(LANGUAGES).map(([id, other]) => id === language ? `**${other.title}**` : `[${other.title}](../${id}/${topic}.md)`);
    const sections = entries.filter(({ name }) => topics.get(name.toLowerCase()) === topic)
      .map(({ name, text }) => `## ${text}${exampleOf(name, language, examples)}`);
    return { path: `api/${language}/${topic}.md`, title, text: `# ${title}\n\n${languages.join(' · ')}\n\n${sections.join('')}` };
  });
}
