import { join } from 'path';
import { buildSync } from 'esbuild';

test('no entry point loads cdk8s-plus-28 or minimatch, as SECURITY.md says', () => {
  const { metafile } = buildSync({
    entryPoints: ['index.ts', 'cli/main.ts', 'cli/jest/index.ts'].map((file) => join(__dirname, '../../lib', file)),
    bundle: true, platform: 'node', write: false, metafile: true, outdir: 'unused', logLevel: 'error',
  });
  const packages = Object.keys(metafile.inputs).map((file) => /.*node_modules\/([^/]+)/.exec(file)?.[1]);

  expect(packages).toContain('cdk8s');
  expect(packages.filter((name) => name === 'cdk8s-plus-28' || name === 'minimatch')).toEqual([]);
});
