import { execFileSync } from 'child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { assembly } from './hostile/assembly';
import { SEARCH_TERMS } from './search-terms';

const ROOT = join(__dirname, '..');
/** The exports of `lib/index.ts`. */
const PUBLIC = readFileSync(join(ROOT, 'lib/index.ts'), 'utf8').match(/\b[A-Z]\w*\b/g)!;

describe('API reference, generated from the jsii assembly', () => {
  const folder = mkdtempSync(join(tmpdir(), 'reference-'));
  const file = join(folder, 'jsii.json');
  writeFileSync(file, JSON.stringify({ name: 'cdk8s-patterns', types: assembly() }));
  const text = execFileSync(process.execPath, [join(ROOT, 'scripts/reference.mjs'), file], { encoding: 'utf8' });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** The row of a prop or the item of a method, given as `Type.member`, or the whole section of a type. */
  function entryOf(path: string): string {
    const [type, member] = path.split('.');
    const section = text.split(/^### /m).find((part) => part.startsWith(`${type}\n`)) ?? '';
    const starts = [`| \`${member}\` |`, `- **${path}**`, `- **${member}**`];
    return member === undefined ? section : section.split(/\n(?! )/).find((entry) => starts.some((start) => entry.startsWith(start))) ?? '';
  }

  test('has each public type once', () => {
    const titles = [...text.matchAll(/^### (\w+)$/gm)].map(([, title]) => title);
    expect(titles.sort()).toEqual([...PUBLIC].sort());
  });

  test('has only valid links', () => {
    const anchors = [...text.matchAll(/^### (\w+)$/gm)].map(([, title]) => title.toLowerCase());
    expect([...text.matchAll(/\]\(#(\w+)\)/g)].map(([, anchor]) => anchor).filter((anchor) => !anchors.includes(anchor))).toEqual([]);
  });

  test('has the type, description and default of each prop', () => {
    expect(entryOf('StatelessWebAppProps.port')).toMatch(/^\| `port` \| number \| [A-Z].*listens.*\. \| \*\*required\*\* \|$/);
    expect(entryOf('StatelessWebAppProps.metrics')).toMatch(/^\| `metrics` \| \[Metrics\]\(#metrics\) \| .*Prometheus.*\. \| \w[^|]+ \|$/);
  });

  test('has constants, and marks deprecated props', () => {
    expect(text).toContain('- **PostgresVersion.V17** ');
    expect(entryOf('StatelessWebAppProps.user')).toContain('**Deprecated:** use `security.user`.');
  });

  test.each(Object.entries(SEARCH_TERMS))('has the terms that people search for in %s', (member, terms) => {
    const entry = entryOf(member).toLowerCase();
    expect(terms.filter((term) => !entry.includes(term.toLowerCase()))).toEqual([]);
  });

  test('has a valid table row for each prop', () => {
    const rows = text.split('\n').filter((line) => line.startsWith('| '));
    expect(rows.filter((row) => !/^\|( ?(\\\||[^|])* ?\|){3,4}$/.test(row))).toEqual([]);
  });
});
