// Runs the files that the runner has selected: see `variablesOf` in runner/plan.ts.
const { join } = require('node:path');
const { transform, transformIgnorePatterns } = require('../../jest.config');

const { E2E, E2E_FILES, E2E_SET_UP } = process.env;
if (!E2E_FILES) throw new Error('run scenarios with `npm run test:e2e` or .ci/suite');

// over websockets, kubectl may discard the first output of a command ("Unknown stream id 1, discarding message")
process.env.KUBECTL_REMOTE_COMMAND_WEBSOCKETS ??= 'false';

module.exports = {
  rootDir: __dirname,
  testEnvironment: 'node',
  roots: ['<rootDir>', '<rootDir>/../../bench/scenarios'],
  testMatch: E2E_FILES.split(',').map((file) => join(__dirname, file)),
  transform,
  transformIgnorePatterns,
  globalSetup: `<rootDir>/${E2E_SET_UP || 'helpers/set-up.ts'}`,
  globalTeardown: '<rootDir>/helpers/tear-down.ts',
  // files without a set-up share one app
  setupFilesAfterEnv: E2E_SET_UP ? [] : ['<rootDir>/helpers/before-each-file.ts'],
  maxWorkers: 1,
  testSequencer: '<rootDir>/file-order.js',
  // ten repetitions of a fault with a slow recovery take an hour
  testTimeout: (E2E === 'suite' ? 20 : 90) * 60 * 1000,
};
