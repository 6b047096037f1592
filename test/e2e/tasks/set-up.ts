import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Plugin, build } from 'esbuild';
import { NAMESPACE, createNamespaces } from '../helpers/cluster';

const ROOT = join(__dirname, '../../..');

/** `load` reads its programs relative to its source. */
const KEEP_FOLDERS: Plugin = {
  name: 'keep-folders',
  setup: ({ onLoad }) => onLoad({ filter: /\.ts$/ }, ({ path }) =>
    ({ contents: readFileSync(path, 'utf8').replace(/\b__dirname\b/g, JSON.stringify(dirname(path))), loader: 'ts' })),
};

/** Creates the namespaces. Without E2E_CLI, it bundles the command, which then starts as fast as the package's. */
export default async function setUp(): Promise<void> {
  await createNamespaces();
  if (process.env.E2E_CLI === undefined) {
    const [entryPoints, outfile] = [[join(ROOT, 'lib/cli/main.ts')], join(ROOT, `dist/cli/${NAMESPACE}.js`)];
    const plugins = [KEEP_FOLDERS];
    await build({ entryPoints, outfile, plugins, bundle: true, platform: 'node', packages: 'external' });
    process.env.E2E_CLI = outfile;
  }
}
