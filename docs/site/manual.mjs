// The pages of the manual, and their order, which is that of the index page of each part.
import { readFileSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const read = (file) => readFileSync(join(ROOT, file), 'utf8').replaceAll('\r\n', '\n');
export const PACKAGE = JSON.parse(read('package.json'));
export const REPOSITORY = PACKAGE.repository.url.replace(/\.git$/, '');

/** The address of a page, relative to the site. */
export const urlOf = ({ path }) => path.replace(/(?<=^|\/)index\.md$/, '').replace(/\.md$/, '.html');

/** `file` is relative to the repository, `path` to the site. The README of a folder is its index page. */
function pageOf(file) {
  const text = read(file);
  const title = text.match(/^# (.+)$/m)[1].replaceAll('`', '');
  return { file, text, title, path: file.replace(/README\.md$/, 'index.md').toLowerCase() };
}

/**
 * A part of the manual, from the list in its index page. An item is `- [Page](a.md)`, or a group such as
 * `- Title: [Page](a.md), [Page](b.md)`. Only the first link to each page of the folder counts.
 */
function partOf(folder) {
  const index = pageOf(`${folder}/README.md`);
  const unlisted = new Set(readdirSync(join(ROOT, folder)).filter((file) => /(?<!^README)\.md$/.test(file)));
  const groups = (index.text.match(/^(-|\d+\.) .*(\n +\S.*)*/gm) ?? []).map((item) => ({
    title: item.match(/^\S+ ([^[\]:]+):/)?.[1].replace(/[*`]/g, ''),
    pages: [...item.matchAll(/\]\(([^)#]+)/g)].map(([, link]) => posix.normalize(link))
      .filter((file) => unlisted.delete(file)).map((file) => pageOf(`${folder}/${file}`)),
  })).filter(({ pages }) => pages.length > 0);
  if (unlisted.size > 0) {
    throw new Error(`${index.file} doesn't list ${[...unlisted].join(', ')}: add a link to its list`);
  }
  return { title: index.title, index, groups, pages: [index, ...groups.flatMap(({ pages }) => pages)] };
}

export const HOME = pageOf('README.md');
export const PARTS = ['guide', 'how-to', 'reference', 'explanation'].map((part) => partOf(`docs/${part}`));
export const PROJECT = { title: 'Project', pages: ['CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md'].map(pageOf) };
export const PAGES = [HOME, ...[...PARTS, PROJECT].flatMap(({ pages }) => pages)];
