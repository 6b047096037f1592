// The API reference as pages of the site: one for each topic and language, with an example for the classes.
import { execFileSync } from 'node:child_process';
import { LANGUAGES } from './languages.mjs';
import { ROOT, read } from './manual.mjs';

/** The titles of the folders of `lib`. Types of other folders are on the page `other`. */
export const TOPICS = {
  app: 'Apps and jobs',
  migration: 'Migrations',
  replicated: 'Databases and brokers',
  operators: 'Operators',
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
  const folder = locationInModule.filename.split('/')[1];
  return folder in TOPICS ? folder : 'other';
}

/** The shortest example that creates the type, as Markdown. */
function exampleOf(name, language, examples) {
  const [example] = examples.filter(({ typescript }) => new RegExp(`\\b(new ${name}\\(|${name}\\.\\w)`).test(typescript))
    .sort((a, b) => a.typescript.length - b.typescript.length);
  return example ? `\nExample from [${example.page.title}](../../${example.page.path}):\n\n\`\`\`${language}\n${example[language]}\`\`\`\n\n` : '';
}

export function referencePages(language, examples) {
  const types = Object.values(JSON.parse(read('.jsii')).types);
  const topics = new Map(types.map((type) => [type.name.toLowerCase(), topicOf(type)]));
  const entries = execFileSync(process.execPath, ['reference.mjs', '.jsii', language], { cwd: ROOT, encoding: 'utf8', maxBuffer: Infinity })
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
