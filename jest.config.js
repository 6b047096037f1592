module.exports = {
  testEnvironment: '<rootDir>/test/jest/environment.js',
  testMatch: ['<rootDir>/test/**/*.test.ts'],
  // only ends a test that hangs: a busy machine can be twenty times slower than an idle one
  testTimeout: 600_000,
  // the default leaves one core free, and each further worker loads the library again
  maxWorkers: 2,
  // a worker without open handles can take longer than the default of 500 ms to free the heap of its test files
  workerGracefulExitTimeout: 10_000,
  setupFilesAfterEnv: ['<rootDir>/test/jest/shared-modules.ts', '<rootDir>/test/jest/no-output.ts'],
  // globals are slow to read in jest's sandbox
  sandboxInjectedGlobals: ['Array', 'JSON', 'Math', 'Number', 'Object', 'String'],
  testPathIgnorePatterns: ['/node_modules/', '<rootDir>/test/e2e/'],
  // the packages that `.ci/run` makes have package files of their own
  modulePathIgnorePatterns: ['<rootDir>/packages/', '<rootDir>/build/'],
  transform: { '\\.ts$': '<rootDir>/test/jest/transform.js' },
};
