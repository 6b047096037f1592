import { existsSync } from 'fs';
import { InputError } from '../terminal';
import { SourceFile, localFiles, standardInput } from './files';
import { gitFiles, isRevision } from './git';
import { Manifests, parseManifests } from './parse';

/** The sentence about sources for the help of a command. */
export const SOURCES_HELP = 'Manifests are read from a file, a folder with its subfolders, - (standard input), or REVISION:PATH in git.';

/** How a source is read. */
export interface ReadOptions {
  /** The path in a git revision that is given without a path. Defaults to the output folder of cdk8s. */
  readonly gitPath?: string;
  /** Whether a source without objects is valid. It usually is the output of a command that failed. */
  readonly allowEmpty?: boolean;
}

/** Reads a file, a folder, `-` for standard input, or `REVISION[:PATH]` of git. */
export function readManifests(source: string, warn: (line: string) => void, options: ReadOptions = {}): Manifests {
  const manifests = parseManifests(filesOf(source, options.gitPath ?? 'dist'), warn);
  if (manifests.objects.length === 0 && !options.allowEmpty) {
    throw new InputError(`${source === '-' ? 'standard input' : source} has no Kubernetes objects: give rendered manifests in YAML or JSON`);
  }
  return manifests;
}

function filesOf(source: string, gitPath: string): SourceFile[] {
  if (source === '-') {
    return [standardInput()];
  }
  if (existsSync(source)) {
    return localFiles(source);
  }
  const [revision, path = gitPath] = source.split(/:(.*)/s);
  if (!isRevision(revision)) {
    throw new InputError(`'${source}' is not a file, a folder or a git revision: check the path, or fetch the revision`);
  }
  return gitFiles(revision, path);
}
