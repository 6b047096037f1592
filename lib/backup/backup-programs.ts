import { readdirSync } from 'fs';
import { join } from 'path';
import { Files, script } from '../config';

/** Returns the Python modules in these subfolders of `programs`, by file name. */
export function backupPrograms(...folders: ('controller' | 'job' | 'metrics' | 'shared' | 'snapshots' | 'store')[]): Files {
  return Object.fromEntries(folders.map((folder) => join(__dirname, 'programs', folder))
    .flatMap((path) => readdirSync(path).filter((file) => file.endsWith('.py')).map((file) => [file, script(path, file)])));
}
