import { posix } from 'path';
import type { KubeObject } from '../../../analysis/objects';

/**
 * The objects of a deploy. A location is `git:REPOSITORY/PATH`, which all checkouts share, or an absolute path.
 */
export interface Source {
  /** The locations of the files that have each object. */
  readonly files: Map<KubeObject, string[]>;
  /** The locations of the files and folders that were read. */
  readonly roots: string[];
  /** The git repository, as `ACCOUNT/NAME`, if it is known. */
  readonly repository?: string;
  /** The namespace of a record whose objects have none. */
  readonly namespace: string;
}

/** Whether the source would have included a file. */
export function covers({ roots }: Source, file: string): boolean {
  return roots.some((root) => file === root || file.startsWith(`${root}/`));
}

const nameIn = (file: string): string | undefined => /^(?:pipe:)?git:([^/]+)/.exec(file)?.[1];

/** Returns the git repository of a location, if it is known. */
export const repositoryOf = (file: string, account = ''): string | undefined =>
  nameIn(file) && posix.join(account, nameIn(file)!);

/** Whether two locations may be the same file in two copies of a project. */
export function mayBeSameFile(one: string, other: string): boolean {
  return repositoryOf(one) && repositoryOf(other) ? one === other : posix.basename(one) === posix.basename(other);
}
