import { existsSync, readFileSync, readdirSync } from 'fs';
import { dirname, join, normalize } from 'path';

const LIB = join(__dirname, '..', '..', 'lib');

/** The folders with an index. A folder may import only those before it. */
const LAYERS = [
  'analysis/objects', 'analysis/reachability', 'analysis/updates', 'analysis/topology', 'analysis/capacity', 'analysis/diagram',
  'core', 'analysis', 'core/manifest',
  'pod/config', 'pod/storage', 'pod/network', 'pod',
  'workload', 'backup',
  'engines', 'engines/mysql', 'engines/postgresql', 'engines/rabbitmq', 'engines/valkey',
  'app/exposure', 'app', 'app/migration',
  'replicated/pooler', 'replicated', 'replicated/operators', 'replicated/cloudnative-pg',
  'defaults', '.',
  'cli/terminal', 'cli/system', 'cli/manifests', 'cli/progress/diagnosis', 'cli/releases/rules',
  'cli/cluster', 'cli/topology', 'cli/progress', 'cli/stores', 'cli/releases',
  'cli/databases/default-instance', 'cli/databases', 'cli/volumes', 'cli/commands', 'cli', 'cli/jest',
];

/** Imports that the order would allow, and that tie independent parts together. */
const FORBIDDEN: [importer: RegExp, imported: RegExp][] = [
  [/^(core|pod|workload|backup|engines|app|replicated|defaults)/, /^analysis(?!\/(objects|reachability))/],
  [/^(app|defaults)/, /^(engines|replicated)/],
  [/^replicated/, /^app/],
  [/^engines\//, /^engines\//],
  // these decide, and reach no cluster
  [/^cli\/(progress\/diagnosis|releases\/rules)/, /^cli\/(terminal|system|manifests)/],
  // `shell --at` needs the programs of the package
  [/^cli/, /^(core|pod(?!\/config)|workload|backup|engines|app|replicated|defaults)/],
];

const SOURCES = readdirSync(LIB, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));

/** The nearest folder around a file that has an index. */
function folderOf(file: string): string {
  const parent = dirname(file);
  return existsSync(join(LIB, parent, 'index.ts')) ? parent : folderOf(parent);
}

/** The files that a file imports, also for types alone. */
function importsOf(file: string): string[] {
  return [...readFileSync(join(LIB, file), 'utf8').matchAll(/(?:from |import\()'(\.[^']*)'/g)]
    .map(([, path]) => normalize(join(file, '..', path)))
    .map((path) => existsSync(join(LIB, `${path}.ts`)) ? `${path}.ts` : join(path, 'index.ts'));
}

describe('the library', () => {
  const imports = new Map(SOURCES.map((file) => [file, importsOf(file)]));
  const betweenFolders = [...imports].flatMap(([file, targets]) => targets
    .map((target) => ({ file, target, from: folderOf(file), to: folderOf(target) })).filter(({ from, to }) => from !== to));

  test('has eleven folders, and a layer for each index', () => {
    expect(readdirSync(LIB).filter((name) => name !== 'index.ts')).toHaveLength(11);
    expect([...new Set(SOURCES.map(folderOf))].sort()).toEqual([...LAYERS].sort());
  });

  test('imports other folders only through their index', () => {
    expect(betweenFolders.filter(({ target, to }) => target !== join(to, 'index.ts'))).toEqual([]);
  });

  test('has no cycle of files, not even for types', () => {
    const reachedFrom = (file: string): Set<string> => {
      const reached = new Set(imports.get(file));
      reached.forEach((one) => imports.get(one)!.forEach((next) => reached.add(next)));
      return reached;
    };
    expect(SOURCES.filter((file) => reachedFrom(file).has(file))).toEqual([]);
  });

  test('has no command that imports another', () => {
    const commandOf = (file: string) => /^cli\/commands\/([^/]+)\//.exec(file)?.[1];
    expect([...imports].filter(([file]) => commandOf(file)).flatMap(([file, targets]) => targets
      .filter((target) => ![undefined, commandOf(file)].includes(commandOf(target))))).toEqual([]);
  });

  test('has no upward or forbidden import', () => {
    expect(betweenFolders.filter(({ from, to }) => LAYERS.indexOf(to) > LAYERS.indexOf(from)
      || FORBIDDEN.some(([importer, imported]) => importer.test(from) && imported.test(to)))).toEqual([]);
  });
});
