import { execFileSync } from 'child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { assembly } from '../hostile/assembly';
import { SEARCH_TERMS } from '../search-terms';

const ROOT = join(__dirname, '..', '..');
/** The exports of `lib/index.ts`. */
const PUBLIC = readFileSync(join(ROOT, 'lib/index.ts'), 'utf8').match(/\b[A-Z]\w*\b/g)!;

describe('API reference, generated from the jsii assembly', () => {
  const folder = mkdtempSync(join(tmpdir(), 'reference-'));
  const file = join(folder, 'jsii.json');
  writeFileSync(file, JSON.stringify({ name: 'cdk8s-patterns', types: assembly() }));
  const text = execFileSync(process.execPath, [join(ROOT, 'scripts/reference.mjs'), file], {
    encoding: 'utf8', maxBuffer: Infinity,
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const headings = [...text.matchAll(/^#{2,3} (.+)$/gm)].map(([, heading]) => heading);
  /** The names of the types, by the title of their topic. */
  const topics = Object.fromEntries(text.split(/^## /m).slice(1)
    .map((topic) => [topic.split('\n')[0], [...topic.matchAll(/^### (\w+)$/gm)].map(([, name]) => name)]));
  const sections = text.split(/^#{2,3} /m);

  /** The row of a prop or the item of a method, given as `Type.member`, or the whole section of a type. */
  function entryOf(path: string): string {
    const [type, member] = path.split('.');
    const section = sections.find((part) => part.startsWith(`${type}\n`)) ?? '';
    const starts = [`| \`${member}\` |`, `- **${path}**`, `- **${member}**`];
    return member === undefined ? section : section.split(/\n(?! )/).find((entry) => starts.some((start) => entry.startsWith(start))) ?? '';
  }

  test('has each public type once', () => {
    const titles = [...text.matchAll(/^### (\w+)$/gm)].map(([, title]) => title);
    expect(titles.sort()).toEqual([...PUBLIC].sort());
  });

  test('has only valid links, to anchors that are unique', () => {
    const anchors = headings.map((heading) => heading.toLowerCase().replace(/[^\w -]/g, '').replace(/ /g, '-'));
    const links = [...text.matchAll(/\]\(#([^)]+)\)/g)].map(([, anchor]) => anchor);
    expect(links.filter((anchor) => !anchors.includes(anchor))).toEqual([]);
    expect(anchors.filter((anchor, i) => anchors.indexOf(anchor) !== i)).toEqual([]);
  });

  test('starts with a table of contents, and has no empty topic', () => {
    const contents = [...text.split(/^## /m)[0].matchAll(/^- \*\*\[(.+?)\]/gm)].map(([, title]) => title);
    expect(contents).toEqual(Object.keys(topics));
    expect(contents.filter((title) => topics[title].length === 0)).toEqual([]);
  });

  test('starts a topic with its main construct, followed by its props', () => {
    expect(topics['Apps and jobs'].slice(0, 2)).toEqual(['StatelessWebApp', 'StatelessWebAppProps']);
  });

  test.each([
    ['Scheduling', 'Pods and containers'],
    ['IConnectable', 'Connections and NetworkPolicies'],
    ['RabbitmqQueue', 'RabbitMQ'],
    ['RandomSecretProps', 'Variables, files and Secrets'],
    ['Durability', 'Databases and brokers'],
    ['EndpointSpec', 'Appendix: types for authors of engines'],
    ['BackupFacts', 'Appendix: types for authors of engines'],
  ])('has %s in the topic "%s"', (type, topic) => {
    expect(topics[topic]).toContain(type);
  });

  test('ends with the appendix', () => {
    expect(Object.keys(topics).at(-1)).toMatch(/^Appendix: /);
  });

  test('links a class to its base class', () => {
    expect(entryOf('ReplicatedDatabase')).toContain('Extends [ReplicatedWorkload](#replicatedworkload).');
  });

  test('has the type, description and default of each prop', () => {
    expect(entryOf('StatelessWebAppProps.port')).toMatch(/^\| `port` \| number \| [A-Z].*listens.*\. \| \*\*required\*\* \|$/);
    expect(entryOf('StatelessWebAppProps.metrics')).toMatch(/^\| `metrics` \| \[Metrics\]\(#metrics\) \| .*Prometheus.*\. \| \w[^|]+ \|$/);
  });

  test('has constants', () => {
    expect(text).toContain('- **PostgresVersion.V17** ');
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
