// The pages of the manual, and their order, which is that of the table in the README.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const read = (file) => readFileSync(join(ROOT, file), 'utf8').replaceAll('\r\n', '\n');
export const PACKAGE = JSON.parse(read('package.json'));
export const REPOSITORY = PACKAGE.repository.url.replace(/\.git$/, '');

const DOCS = ['tutorial', 'how-to', 'reference', 'explanation'].flatMap((part) =>
  readdirSync(join(ROOT, 'docs', part)).filter((file) => file.endsWith('.md')).sort().map((file) => `docs/${part}/${file}`));

/** `file` is relative to the repository, `path` to the site. */
export const PAGES = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', ...DOCS].map((file) => {
  const text = read(file);
  return { file, text, path: file === 'README.md' ? 'index.md' : file.toLowerCase(), title: text.match(/^# (.+)$/m)[1].replaceAll('`', '') };
});

/** The rows of the README's table with their pages. A page such as `mysql-backup.md` that no row names follows `mysql.md`. */
export function chapters() {
  const rows = [...read('README.md').split('## Documentation')[1].matchAll(/^\| (.+?) \| (.*\]\(.*) \|$/gm)];
  const listed = rows.map(([, need, links]) => ({
    title: need[0].toUpperCase() + need.slice(1),
    pages: [...links.matchAll(/\]\(([^)#]+)\)/g)].flatMap(([, file]) => PAGES.filter((page) => page.file === file)),
  }));
  const missingFrom = (some) => PAGES.slice(1).filter((page) => !some.some(({ pages }) => pages.includes(page)));
  const withDetails = (page) => [page, ...missingFrom(listed).filter(({ file }) => file.startsWith(page.file.replace('.md', '-')))];
  const complete = listed.map(({ title, pages }) => ({ title, pages: pages.flatMap(withDetails) }));
  return [...complete, { title: 'More', pages: missingFrom(complete) }].filter(({ pages }) => pages.length > 0);
}
