// Compiles TypeScript for jest with swc. `npm run typecheck` checks the types.
const { transformSync } = require('@swc/core');

/** This dependency of execa exports nothing to `require`. A `moduleNameMapper` wouldn't apply to a global set-up. */
const withPaths = (source) => source.replace(/^(import .* from )'unicorn-magic'/m, '$1\'../unicorn-magic/node.js\'');

exports.process = (source, filename) => transformSync(withPaths(source), {
  filename,
  swcrc: false,
  sourceMaps: true,
  module: { type: 'commonjs' },
  // `hidden.jest` moves the calls of jest.mock above the imports
  jsc: { parser: { syntax: 'typescript' }, target: 'es2022', transform: { hidden: { jest: true } } },
});
