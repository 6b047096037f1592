/** The packages that are ES modules. */
const MODULES = [
  '@exodus/bytes', 'fast-check', 'parse-duration', 'pure-rand',
  // execa, and its dependencies
  'execa', '@sec-ant/readable-stream', '@sindresorhus/merge-streams', 'figures', 'get-stream', 'human-signals', 'is-plain-obj', 'is-stream',
  'is-unicode-supported', 'npm-run-path', 'parse-ms', 'path-key', 'pretty-ms', 'strip-final-newline', 'unicorn-magic', 'which-command', 'yoctocolors',
];

module.exports = {
  testMatch: ['<rootDir>/test/**/*.test.ts'],
  // only ends a test that hangs: a busy machine can be twenty times slower than an idle one
  testTimeout: 600_000,
  // the default leaves one core free, which is half of a small machine
  maxWorkers: 2,
  // a worker without open handles can take longer than the default of 500 ms to free the heap of its test files
  workerGracefulExitTimeout: 10_000,
  setupFilesAfterEnv: ['<rootDir>/test/jest/no-output.ts', '<rootDir>/test/jest/no-proxy.ts'],
  testPathIgnorePatterns: ['/node_modules/', '<rootDir>/test/e2e/'],
  // the packages that `.ci/run` makes have package files of their own
  modulePathIgnorePatterns: ['<rootDir>/packages/', '<rootDir>/build/'],
  transform: { '\\.ts$|/node_modules/.*\\.js$': require.resolve('./test/jest/transform.js') },
  transformIgnorePatterns: [`^(?!.*/node_modules/(${MODULES.join('|')})/).*/node_modules/`],
};
