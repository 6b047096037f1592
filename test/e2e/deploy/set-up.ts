import { join } from 'node:path';
import { build } from 'esbuild';
import { NAMESPACE, createNamespaces } from '../helpers/cluster';

const ROOT = join(__dirname, '../../..');

/** Creates the namespaces. Without E2E_CLI, it bundles the command, which then starts as fast as that of the package. */
export default async function setUp(): Promise<void> {
  await createNamespaces();
  if (process.env.E2E_CLI === undefined) {
    const outfile = join(ROOT, `dist/cli/bundles/${NAMESPACE}.js`);
    await build({ entryPoints: [join(ROOT, 'lib/cli/main.ts')], outfile, bundle: true, platform: 'node', packages: 'external', logLevel: 'error' });
    process.env.E2E_CLI = outfile;
  }
}
