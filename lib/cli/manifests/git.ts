import { posix, relative, sep } from 'path';
import { git, outputOf } from '../system';
import { InputError } from '../terminal';
import { SourceFile, checkSize, isIgnored, isManifestName } from './files';

/** Whether the repository of the current folder has a revision. */
export function isRevision(revision: string): boolean {
  return git('.', 'rev-parse', '--verify', '--quiet', '--end-of-options', `${revision}^{tree}`) !== undefined;
}

/** Reads a file or a folder of a revision, without changing the work tree. The path is relative to the current folder. */
export function gitFiles(revision: string, path: string): SourceFile[] {
  const root = relative('.', path).split(sep).join('/') || '.';
  const listed = outputOf('git', ['--literal-pathspecs', 'ls-tree', '-r', '-z', '--name-only', revision, '--', root]).toString().split('\0').filter(Boolean);
  if (listed.length === 0) {
    throw new InputError(`revision '${revision}' has no '${path}': commit the manifests, or render this revision into a folder`);
  }
  const paths = listed.filter((file) => file === root || (isManifestName(file) && !posix.relative(root, file).split('/').some(isIgnored)));
  const prefix = outputOf('git', ['rev-parse', '--show-prefix']).toString().replace(/\n$/, '');
  const batch = (mode: string) =>
    outputOf('git', ['cat-file', `${mode}=%(objecttype) %(objectsize)`, '--follow-symlinks'], paths.map((file) => `${revision}:${posix.join(prefix, file)}\n`).join(''));
  const headers = batch('--batch-check').toString().split('\n');
  const sizes = paths.map((file, i) => {
    if (!/^blob \d+$/.test(headers[i])) {
      throw new InputError(`${revision}:${file} is not a file of the repository: give the target of the link or submodule`);
    }
    return Number(headers[i].split(' ')[1]);
  });
  checkSize(`${revision}:${path}`, sizes.reduce((sum, size) => sum + size, 0));
  const contents = batch('--batch');
  let end = -1;
  return paths.map((file, i) => {
    const start = contents.indexOf('\n', end + 1) + 1;
    end = start + sizes[i];
    return { path: file, content: contents.subarray(start, end), inFolder: file !== root, revision };
  });
}
