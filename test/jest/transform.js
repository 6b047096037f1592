// Compiles TypeScript for jest with swc. `npm run typecheck` checks the types.
const { transformSync } = require('@swc/core');

exports.process = (source, filename) => transformSync(source, {
  filename,
  swcrc: false,
  sourceMaps: true,
  module: { type: 'commonjs' },
  // `hidden.jest` moves the calls of jest.mock above the imports
  jsc: { parser: { syntax: 'typescript' }, target: 'es2022', transform: { hidden: { jest: true } } },
});
