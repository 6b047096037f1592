import { existsSync, readFileSync, readdirSync } from 'fs';
import { dirname, join, normalize } from 'path';

const LIB = join(__dirname, '..', 'lib');

/** The folders with an index, and their imports. A folder comes after all folders that it imports. */
const LAYERS: { [folder: string]: string[] } = {
  'objects': [],
  'reachability': ['objects'],
  'updates': ['objects', 'reachability'],
  'topology': ['objects', 'reachability', 'updates'],
  'capacity': ['objects', 'topology'],
  'diagram': ['objects', 'reachability', 'topology', 'updates'],
  'core': [],
  'picture': ['core', 'diagram', 'topology'],
  'manifest': ['core'],
  'config': ['core', 'manifest'],
  'storage': ['core', 'manifest'],
  'network': ['config', 'core', 'manifest', 'reachability'],
  'pod': ['config', 'core', 'manifest', 'network', 'objects', 'storage'],
  'workload': ['config', 'core', 'manifest', 'network', 'pod', 'storage'],
  'backup': ['config', 'core', 'manifest', 'network', 'pod', 'storage', 'workload'],
  'engines': ['backup', 'config', 'core', 'network', 'pod', 'workload'],
  'exposure': ['config', 'core', 'manifest', 'network', 'pod', 'workload'],
  'app': ['backup', 'config', 'core', 'exposure', 'manifest', 'network', 'pod', 'storage', 'workload'],
  'engines/mysql': ['backup', 'config', 'core', 'engines', 'pod', 'workload'],
  'engines/postgresql': ['backup', 'config', 'core', 'engines', 'manifest', 'pod', 'workload'],
  'engines/rabbitmq': ['backup', 'config', 'core', 'engines', 'network', 'pod', 'workload'],
  'migration': ['app', 'config', 'core', 'manifest', 'network', 'pod', 'storage', 'workload'],
  'replicated': ['backup', 'config', 'core', 'engines', 'engines/mysql', 'engines/postgresql', 'engines/rabbitmq', 'manifest', 'network', 'pod', 'workload'],
  'operators': ['core', 'manifest', 'network', 'pod', 'workload'],
  'operators/cloudnative-pg': ['backup', 'config', 'core', 'engines', 'engines/postgresql', 'network', 'operators', 'pod', 'replicated', 'workload'],
  'defaults': ['core', 'exposure', 'manifest', 'migration', 'network', 'pod', 'storage', 'workload'],
  // the public API
  'cli': ['.', 'capacity', 'diagram', 'objects', 'reachability', 'topology', 'updates'],
  'jest': ['cli', 'objects', 'updates'],
};

const SOURCES = readdirSync(LIB, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts') && file !== 'index.ts');

/** The nearest folder around a file that has an index. */
function folderOf(file: string): string {
  const parent = dirname(file);
  return existsSync(join(LIB, parent, 'index.ts')) ? parent : folderOf(parent);
}

/** The imports of a folder from other folders, as paths relative to `lib`. */
function imported(folder: string): string[] {
  return SOURCES.filter((file) => folderOf(file) === folder).flatMap((file) =>
    [...readFileSync(join(LIB, file), 'utf8').matchAll(/from '(\.[^']*)'/g)].map(([, path]) => normalize(join(file, '..', path)))
      .filter((path) => path === folder || existsSync(join(LIB, path, 'index.ts')) || folderOf(path) !== folder));
}

describe('layers of the library', () => {
  const names = Object.keys(LAYERS);

  test('are complete, and have no upward imports', () => {
    expect([...new Set(SOURCES.map(folderOf))].sort()).toEqual([...names].sort());
    expect(names.filter((folder, i) => LAYERS[folder].some((other) => !['.', ...names.slice(0, i)].includes(other)))).toEqual([]);
  });

  test.each(names)('%s imports exactly the listed folders, through their index', (folder) => {
    expect([...new Set(imported(folder))].sort()).toEqual(LAYERS[folder]);
  });
});
