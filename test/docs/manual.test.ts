import { readFileSync, readdirSync } from 'fs';
import { basename, join } from 'path';
import { MANUAL } from '../markdown';

const ROOT = join(__dirname, '..', '..');
const read = (file: string) => readFileSync(join(ROOT, file), 'utf8');

describe('the manual', () => {
  test('has each page in the index of its part', () => {
    // the site takes its navigation from the items of these lists
    const isListed = (page: string) => read(join(page, '../README.md')).match(/^(-|\d+\.) .*(\n +\S.*)*/gm)!
      .some((item) => item.includes(`](${basename(page)})`));

    expect(MANUAL.filter((page) => !page.endsWith('/README.md') && !isListed(page))).toEqual([]);
  });

  test('has only commands in its how-to pages that an end-to-end test names, or that are marked as not run', () => {
    const tests = readdirSync(join(ROOT, 'test/e2e'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts')).map((file) => read(`test/e2e/${file}`)).join('').replace(/\\'/g, '\'').toLowerCase();
    const sections = MANUAL.filter((page) => page.startsWith('docs/how-to/'))
      .flatMap((page) => read(page).split(/^## /m).map((text) => ({ page: basename(page), heading: text.split('\n')[0], text })));
    const unmarked = sections.filter(({ text }) => /^ *```sh\n(?! *# not run by a test)/m.test(text));
    const isRun = ({ page, heading }: typeof sections[0]) => tests.includes(`how-to/${page}'`) && tests.includes(`'${heading.toLowerCase()}'`);

    expect(unmarked).not.toEqual([]);
    expect(unmarked.filter((section) => !isRun(section)).map(({ page, heading }) => `${page}: ${heading}`)).toEqual([]);
  });
});
