// Jest loads all modules again for each file, which takes longer than most tests. This environment has the function
// `requireShared`, which loads a module with Node itself, so once for each worker. shared-modules.ts uses it.
const { mapSourcePosition } = require('@cspotcode/source-map-support');
const { TestEnvironment } = require('jest-environment-node');

const AT = '\n    at ';
const inSources = (stack) => stack.replace(/([^ (]+\.ts):(\d+):(\d+)/g, (_, source, line, column) => {
  const position = mapSourcePosition({ source, line: Number(line), column: column - 1 });
  return `${source}:${position.line}:${position.column + 1}`;
});

module.exports = class extends TestEnvironment {
  constructor(config, context) {
    super(config, context);
    // jest must load the sources itself to see changes and to measure coverage, and `npm run test:all` isolates each file
    const { watch, watchAll, collectCoverage } = config.globalConfig;
    this.shares = !watch && !watchAll && !collectCoverage && !process.env.ISOLATE;
  }

  async setup() {
    await super.setup();
    if (this.shares) {
      // jest has no source maps of what ts-node compiles
      const format = Error.prepareStackTrace;
      require('ts-node/register');
      // jest's own maps of a file remain from an earlier test that loaded it in the sandbox
      const mapped = (error, frame) =>
        frame.getFileName() in require.cache ? inSources(`${frame}`) : format(error, [frame]).split(AT).at(-1);
      Error.prepareStackTrace = (error, frames) =>
        [Error.prototype.toString.call(error), ...frames.map((frame) => mapped(error, frame))].join(AT);
      this.global.requireShared = require;
      // shared modules print to the console of the test file, with its mocks
      this.ownConsole = globalThis.console;
      globalThis.console = this.global.console;
    }
  }

  async teardown() {
    globalThis.console = this.ownConsole ?? globalThis.console;
    await super.teardown();
  }
};
