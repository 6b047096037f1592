import { spawnSync } from 'child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { PACKAGE_FOLDER } from '../../system';
import { InputError } from '../../terminal';

/** Returns this package as a tarball, so that a project needs neither a registry nor a checkout for it. */
export function packedLibrary(): Buffer {
  if (!existsSync(join(PACKAGE_FOLDER, 'build', 'index.js'))) {
    throw new InputError(`${PACKAGE_FOLDER} isn't built: run npm run build there, or give --library`);
  }
  const folder = mkdtempSync(join(tmpdir(), 'cdk8s-patterns-'));
  try {
    // Windows needs a shell for npm, so no path is an argument
    const { status, stderr } = spawnSync('npm pack --offline --no-update-notifier --ignore-scripts --loglevel=error', {
      shell: true, cwd: PACKAGE_FOLDER, env: { ...process.env, npm_config_pack_destination: folder }, encoding: 'utf8',
    });
    if (status !== 0) {
      throw new InputError(`npm pack failed with '${stderr?.trim().split('\n')[0]}': correct that, or give --library`);
    }
    return readFileSync(join(folder, readdirSync(folder)[0]));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
