// The end-to-end suite: it needs KUBECONFIG, and the images that README.md names.
const { passedFiles } = require('./suite-report');
const { compilerOptions } = require('../../tsconfig.json');

const ENGINE = process.env.E2E_ENGINE ?? 'postgresql';
// all scenarios and operations of the engine, as .ci/suite runs them
const SUITE = process.env.E2E === 'suite';
const SMOKE = ['01', '02', '04', '09', '10', '11'];

// the scenarios in these folders deploy their own apps
const OWN_APPS = [
  'status', 'walkthroughs', 'deploy',
  'updates', 'real', 'profiles', 'snapshots', 'prove', 'operators', 'comparison', 'traefik', 'readme', 'expansion', 'hibernation',
  'pooler', 'import', 'cert-manager', 'monitoring', 'recipes', 'helm', 'pauses',
];
// they, `mutation`, `operations` and `measurements` run only when they are named on the command line
const ARGUMENTS = process.argv.slice(2).filter((argument) => !argument.startsWith('--'));
const isNamed = (folder) => ARGUMENTS.some((argument) => argument.includes(folder));
const APART = (SUITE ? ['mutation'] : ['mutation', 'operations', 'measurements', ...OWN_APPS]).find(isNamed);
// the scenarios of apps use the shop with PostgreSQL, but don't test the engine
const HAS_APPS = ENGINE === 'postgresql' && (!SUITE || isNamed('app/'));
const FOLDERS = ['.', ENGINE, ...(HAS_APPS ? ['app'] : [])];
const SCENARIOS = process.env.E2E === 'smoke' ? SMOKE.map((n) => `${n}-*`) : ['*'];
const FILES = APART ? [`${APART}/*`] : SUITE ? ['*', 'operations/*'] : SCENARIOS;

// over websockets, kubectl may discard the first output of a command ("Unknown stream id 1, discarding message")
process.env.KUBECTL_REMOTE_COMMAND_WEBSOCKETS ??= 'false';

module.exports = {
  rootDir: __dirname,
  testEnvironment: 'node',
  testMatch: FOLDERS.flatMap((folder) => FILES.map((name) => `<rootDir>/${folder === '.' ? '' : `${folder}/`}${name}.test.ts`)),
  testPathIgnorePatterns: SUITE ? passedFiles(process.env.E2E_RESULTS).map((file) => `<rootDir>/${file}`) : [],
  reporters: SUITE ? ['default', ['<rootDir>/suite-report.js', { file: process.env.E2E_RESULTS }]] : ['default'],
  // `npm run typecheck` checks the types
  transform: { '^.+\\.ts$': ['ts-jest', { tsconfig: { ...compilerOptions, isolatedModules: true } }] },
  globalSetup: ['updates', 'status', 'deploy', 'readme', 'recipes'].includes(APART) ? `<rootDir>/${APART}/set-up.ts` : OWN_APPS.includes(APART) ? '<rootDir>/real/set-up.ts' : '<rootDir>/helpers/set-up.ts',
  globalTeardown: '<rootDir>/helpers/tear-down.ts',
  // the files share one app
  setupFilesAfterEnv: OWN_APPS.includes(APART) ? [] : ['<rootDir>/helpers/before-each-file.ts'],
  maxWorkers: 1,
  testSequencer: '<rootDir>/file-order.js',
  // ten repetitions of a fault with a slow recovery take an hour
  testTimeout: (SUITE ? 15 : 90) * 60 * 1000,
};
