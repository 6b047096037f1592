import { readFileSync } from 'fs';
import { join } from 'path';

/** The folder of this package. */
export const PACKAGE_FOLDER = join(__dirname, '../../..');

/** Returns the version of this package, and the address of its repository. */
export function packageInfo(): { version: string; url: string } {
  const { version, repository } = JSON.parse(readFileSync(join(PACKAGE_FOLDER, 'package.json'), 'utf8'));
  return { version, url: repository.url.replace(/\.git$/, '') };
}
