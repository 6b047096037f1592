// `npm test`: the tests of the constructs. `npm run test:all` adds the others.
const all = require('../../jest.config');

/** They test the command, other tools, the docs and the tests themselves, or sweep over the whole API. */
const FOLDERS = [
  'analysis', 'apps', 'architecture', 'bench', 'cli', 'defaults/profiles', 'delivery', 'docs', 'hostile', 'lint',
  'released', 'schemas', 'security', 'suite',
];

/** They are slow, or need another program than Node and Python. */
const FILES = [
  'app/static-site-nginx',
  'core/manifest/json-values',
  'core/manifest/synthesis',
  'core/structs',
  'engines/built-in-specs',
  'pod/config/separate-programs',
  'replicated/alerts/firing',
  'replicated/import',
  'workload/schedules',
];

const leftOut = [...FOLDERS.map((folder) => `${folder}/`), ...FILES.map((name) => `${name}.test.ts`)];

module.exports = {
  ...all,
  rootDir: '../..',
  testPathIgnorePatterns: [...all.testPathIgnorePatterns, ...leftOut.map((path) => `<rootDir>/test/${path}`)],
  // a worker grows and slows down with each file, so jest replaces it
  workerIdleMemoryLimit: '600MB',
};
