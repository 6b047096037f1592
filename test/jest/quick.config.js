// `npm test`: all files but the slow ones, which `npm run test:all` adds.
const all = require('../../jest.config');

/** Each imports test/sweep.ts, by which .ci/run finds it. */
const SLOW = [
  'analysis/deploy/rollback',
  'analysis/updates/constructs',
  'analysis/updates/programs',
  'analysis/updates/props/table',
  'cli/deploy-model/apps',
  'cli/deploy-model/model',
  'cli/prove/copy',
  'core/manifest/json-values',
  'core/manifest/synthesis',
  'defaults/profiles/matrix',
  'docs/documented-defaults',
  'engines/built-in-specs',
  'hostile/engines',
  'hostile/hostile',
  'hostile/undefined-props',
  'hostile/unknown-props',
  'lint/matrix',
  'pod/config/separate-programs',
  'released/released',
  'replicated/import',
  'schemas/random-props',
  'suite/engines',
  'workload/schedules',
];

module.exports = {
  ...all,
  rootDir: '../..',
  testPathIgnorePatterns: [...all.testPathIgnorePatterns, ...SLOW.map((name) => `<rootDir>/test/${name}.test.ts`)],
  // a worker grows and slows down with each file, so jest replaces it
  workerIdleMemoryLimit: '600MB',
};
