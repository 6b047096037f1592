import { readFileSync, readdirSync, writeFileSync } from 'fs';
import { join } from 'path';
import * as cdk8s from 'cdk8s';
import * as ts from 'typescript';
import { parse, parseAllDocuments } from 'yaml';
import * as library from '../../lib';
import { containersOf, podTemplateOf } from '../../lib/analysis/objects';
import { aChart, aDatabase, withTestData } from '../given';
import { MANUAL, blocksOf } from '../markdown';

const ROOT = join(__dirname, '..', '..');
const read = (file: string) => readFileSync(join(ROOT, file), 'utf8');
const INSTALL = 'docs/how-to/install.md';
const [readme, page] = ['README.md', INSTALL].map(read);

/** The YAML documents of the first app. */
function firstApp(): string[] {
  const [code] = blocksOf(INSTALL, 'Your first app', 'ts');
  const program = ts.transpile(code.replace('app.synth();', 'exports.yaml = app.synthYaml();'), { module: ts.ModuleKind.CommonJS });
  const exported: any = {};
  new Function('require', 'exports', program)((name: string) => name === 'cdk8s' ? cdk8s : library, exported);
  return exported.yaml.split(/^---\n/m);
}

describe('the first app of the manual', () => {
  const documents = firstApp();
  const objects = parseAllDocuments(documents.join('---\n')).map((document) => document.toJS());
  const policies = objects.filter(({ kind }) => kind === 'NetworkPolicy');

  test('has as many objects as its page says, all in its namespace', () => {
    expect(page).toContain(`${objects.length} objects in one namespace`);
    expect(page).toContain(`Plan: ${objects.length} to add`);
    expect(objects.filter(({ kind, metadata }) => metadata.namespace !== 'news' || kind.startsWith('Cluster'))).toEqual([]);
  });

  test('consists of programs to four fifths', () => {
    const programs = documents.filter((_, i) => objects[i].metadata.labels['app.kubernetes.io/component'] === 'programs');

    expect(programs.join('').length / documents.join('').length).toBeCloseTo(4 / 5, 1);
  });

  test('uses only public images', () => {
    const images = objects.flatMap((object) => containersOf(podTemplateOf(object)?.spec)).map(({ image }) => image.split(':')[0]);

    expect([...new Set(images)].sort())
      .toEqual(['docker.io/library/python', 'docker.io/miniflux/miniflux', 'docker.io/percona/percona-distribution-postgresql']);
  });

  test('reaches any address only on the ports of the API server, and only from pods with a Role', () => {
    const isAnywhere = ({ to }: any) => to === undefined || to.some(({ ipBlock }: any) => ipBlock?.cidr.endsWith('/0') && !ipBlock.except);
    const open = policies.flatMap(({ metadata, spec }) =>
      spec.egress.filter(isAnywhere).flatMap(({ ports }: any) => ports.map(({ port }: any) => `${metadata.name} ${port}`)));
    const roles = objects.filter(({ kind }) => kind === 'Role').map(({ metadata }) => metadata.name);

    expect(open.sort()).toEqual(roles.flatMap((name) => [`${name} 443`, `${name} 6443`]).sort());
  });

  test('has no right that the table of its permissions omits', () => {
    const verbs: any = { 'get': 'read', 'watch': 'list', 'patch': 'change', 'patch status': 'annotate', 'patch scale': 'scale', 'create eviction': 'evict' };
    const rows = read('docs/how-to/install.md').toLowerCase().split('\n').filter((line) => line.startsWith('|'));
    const isListed = (role: string, verb: string, resource: string) => {
      const [kind, part] = resource.split('/');
      const action = part ? `${verb} ${part}` : verb;
      const clauses = rows.find((row) => new RegExp(`\`${role}(-0)?\``).test(row))!.split('. ')[0].split(';');
      return clauses.some((clause) => clause.includes(verbs[action] ?? action) && clause.includes(kind.replace(/^persistentvolume|s$/g, '')));
    };
    const rights: [string, string, string][] = objects.filter(({ kind }) => kind === 'Role').flatMap(({ metadata, rules }) =>
      rules.flatMap((rule: any) => rule.verbs
        // a watch of named objects only reads them
        .map((verb: string) => verb === 'watch' && rule.resourceNames ? 'get' : verb)
        .flatMap((verb: string) => rule.resources.map((resource: string) => [metadata.name, verb, resource]))));

    expect(rights.filter((right) => !isListed(...right))).toEqual([]);
  });

  test('has only these rights for objects of any name', () => {
    const unnamed = objects.filter(({ kind }) => kind === 'Role').flatMap(({ metadata, rules }) => rules
      .filter(({ resourceNames }: any) => resourceNames === undefined).map(({ resources, verbs }: any) => `${metadata.name}: ${verbs} ${resources}`));

    expect(unnamed.sort()).toEqual([
      'feeds-controller: create,list events', 'feeds-controller: get controllerrevisions', 'feeds-controller: list pods',
      'feeds: create,list,watch configmaps', 'feeds: list,watch pods',
    ]);
  });
});

test('the README has lines of the first app, and their picture', () => {
  const [, excerpt] = /^```typescript\n(.*?)^```/ms.exec(readme)!;
  const known = { ...library, Size: cdk8s.Size, news: new cdk8s.Chart(withTestData(new cdk8s.App()), 'news', { namespace: 'news' }) };
  new Function('known', `const { ${Object.keys(known).filter((name) => excerpt.includes(name))} } = known; ${excerpt}`)(known);
  const [picture, file] = [library.Picture.of(known.news).toSvg(), 'docs/guide/app-with-database.svg'];
  if (process.argv.includes('-u')) writeFileSync(join(ROOT, file), picture);

  expect(blocksOf(INSTALL, 'Your first app', 'ts')[0].split('\n')).toEqual(expect.arrayContaining(excerpt.split('\n')));
  expect(read(file)).toBe(picture);
});

test('the README quotes a real error message', () => {
  expect(() => aDatabase(aChart(), { members: 2 })).toThrow(/`(\[shop\/orders\] .*?)`/.exec(readme)![1]);
});

test('no page has a command that downloads the unpublished package from a registry', () => {
  const pages = [...MANUAL, ...readdirSync(ROOT).filter((file) => file.endsWith('.md')), 'imports/README.md', 'test/e2e/README.md'];
  const download = /\b(npx(?! --no-install)|(npm|pnpm|yarn|pip3?|uv|poetry) (install|i|add|exec|dlx)|go get)( [^\s`|&;]+)*? cdk8s[-_]patterns\b.*/g;

  expect('pip install -U cdk8s-patterns; npx -y cdk8s-patterns'.split('; ').filter((command) => command.match(download))).toHaveLength(2);
  expect(pages.flatMap((page) => read(page).match(download) ?? [])).toEqual([]);
});

describe('each supported series of each engine', () => {
  const { PostgresVersion, MysqlVersion, RabbitmqVersion, ValkeyVersion } = library;
  const targets = Object.entries({ postgresql: PostgresVersion, mysql: MysqlVersion, rabbitmq: RabbitmqVersion, valkey: ValkeyVersion })
    .flatMap(([engine, versions]) => Object.keys(versions).map((constant) => `${engine}-${constant.slice(1).replace('_', '.')}`));

  test('runs with its public image before a release', () => {
    const { jobs } = parse(read('.github/workflows/release.yml'));

    expect(parse(read('.github/workflows/public-images.yml')).jobs.smoke.strategy.matrix.target).toEqual(['readme', ...targets]);
    expect(jobs.attest.needs).toContain('public-images');
  });

  test('has a row on the page "What is tested"', () => {
    const rows = read('docs/reference/what-is-tested.md').toLowerCase();

    expect(targets.filter((target) => !rows.includes(`\n| ${target.replace('-', ' ')} |`))).toEqual([]);
  });
});
