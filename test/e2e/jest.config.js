// The end-to-end suite: it needs KUBECONFIG, and the images that README.md names.
const { OWN_APPS, SMOKE } = require('./folders');

const ENGINE = process.env.E2E_ENGINE ?? 'postgresql';
// the one file that .ci/suite runs
const FILE = process.env.E2E_FILE;

// folders with their own apps, `mutation`, `operations` and `measurements` run only when they are named on the command line
const ARGUMENTS = process.argv.slice(2).filter((argument) => !argument.startsWith('--'));
const isNamed = (folder) => ARGUMENTS.some((argument) => argument.includes(folder));
const APART = FILE?.split('/')[0] ?? ['mutation', 'operations', 'measurements', ...OWN_APPS].find(isNamed);
// the scenarios of apps use the shop with PostgreSQL, but don't test the engine
const HAS_APPS = ENGINE === 'postgresql';
const FOLDERS = ['.', ENGINE, ...(HAS_APPS ? ['app'] : [])];
const SCENARIOS = process.env.E2E === 'smoke' ? SMOKE.map((n) => `${n}-*`) : ['*'];
const FILES = APART ? [`${APART}/*`] : SCENARIOS;

// over websockets, kubectl may discard the first output of a command ("Unknown stream id 1, discarding message")
process.env.KUBECTL_REMOTE_COMMAND_WEBSOCKETS ??= 'false';

module.exports = {
  rootDir: __dirname,
  testEnvironment: 'node',
  testMatch: FILE ? [`<rootDir>/${FILE}`] : FOLDERS.flatMap((folder) => FILES.map((name) => `<rootDir>/${folder === '.' ? '' : `${folder}/`}${name}.test.ts`)),
  transform: { '^.+\\.ts$': '<rootDir>/../jest/transform.js' },
  globalSetup: ['updates', 'status', 'deploy', 'readme', 'recipes', 'teams'].includes(APART) ? `<rootDir>/${APART}/set-up.ts` : OWN_APPS.includes(APART) ? '<rootDir>/real/set-up.ts' : '<rootDir>/helpers/set-up.ts',
  globalTeardown: '<rootDir>/helpers/tear-down.ts',
  // the files share one app
  setupFilesAfterEnv: OWN_APPS.includes(APART) ? [] : ['<rootDir>/helpers/before-each-file.ts'],
  maxWorkers: 1,
  testSequencer: '<rootDir>/file-order.js',
  // ten repetitions of a fault with a slow recovery take an hour
  testTimeout: (FILE ? 20 : 90) * 60 * 1000,
};
