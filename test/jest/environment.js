// Jest loads all modules again for each file, which takes longer than most tests. This environment has the function
// `requireShared`, which loads a module with Node itself, so once for each worker. shared-modules.ts uses it.
const hooks = require('node:async_hooks');
const { setFlagsFromString } = require('node:v8');
const { mapSourcePosition } = require('@cspotcode/source-map-support');
const { TestEnvironment } = require('jest-environment-node');

const AT = '\n    at ';
const inSources = (stack) => stack.replace(/([^ (]+\.ts):(\d+):(\d+)/g, (_, source, line, column) => {
  const position = mapSourcePosition({ source, line: Number(line), column: column - 1 });
  return `${source}:${position.line}:${position.column + 1}`;
});

// Node 20 optimises functions so early that it costs a tenth of the tests' CPU time. Later versions have other thresholds.
if (process.versions.node.startsWith('20.')) {
  setFlagsFromString('--interrupt-budget=1000000');
}

// jest makes a storage for each file, and never disables it. Before Node 24, each enabled one slows down every later promise.
const storages = [];
hooks.AsyncLocalStorage = class extends hooks.AsyncLocalStorage {
  constructor(...options) {
    super(...options);
    storages.push(this);
  }
};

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
      // and they read its variables
      this.ownVariables = { ...process.env };
      this.global.process.env = process.env;
    }
  }

  async teardown() {
    if (this.shares) {
      globalThis.console = this.ownConsole;
      Object.keys(process.env).filter((name) => !(name in this.ownVariables)).forEach((name) => delete process.env[name]);
      Object.assign(process.env, this.ownVariables);
    }
    storages.splice(0).forEach((storage) => storage.disable());
    await super.teardown();
  }
};
