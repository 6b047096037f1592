import { readFileSync } from 'fs';
import { join } from 'path';

/** Returns the version of this package, and the address of its repository. */
export function packageInfo(): { version: string; url: string } {
  const { version, repository } = JSON.parse(readFileSync(join(__dirname, '..', '..', 'package.json'), 'utf8'));
  return { version, url: repository.url.replace(/\.git$/, '') };
}
