import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'fs';
import { dump } from 'js-yaml';
import { dirname } from 'path';

/** The part of a matcher's `this` that a snapshot needs. */
export interface SnapshotContext {
  readonly isNot?: boolean;
  /** `all` with `-u`, `none` with `--ci`, and otherwise `new`. */
  readonly snapshotState?: { readonly _updateSnapshot: 'all' | 'new' | 'none' };
  readonly utils: { diff(expected: string, received: string, options: object): string | null };
}

const HEADER = '# A snapshot for tests, which can\'t be applied: it has only digests of the library\'s programs.\n';
const DIFF = { aAnnotation: 'Snapshot', bAnnotation: 'Received', expand: false };

/** Compares objects with a YAML file, which it writes whenever jest would write a snapshot. Returns the difference. */
export function compareWithFile(context: SnapshotContext, objects: object[], file: string): string | undefined {
  if (context.isNot || typeof file !== 'string') {
    throw new Error('toMatchManifests needs the path of a YAML file, and doesn\'t work with .not');
  }
  const received = HEADER + objects.map((object) => dump(object, { lineWidth: -1, noRefs: true })).join('---\n');
  // a checkout on Windows can have other line endings
  const stored = existsSync(file) ? readFileSync(file, 'utf8').replace(/\r\n/g, '\n') : undefined;
  if (stored === received) {
    return undefined;
  }
  const mode = context.snapshotState?._updateSnapshot;
  if (mode === 'all' || (mode === 'new' && stored === undefined)) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, received);
    return undefined;
  }
  return stored === undefined
    ? `${file} doesn't exist, and jest writes no snapshot in CI: run the tests with -u, and commit it`
    : `the manifests differ from ${file}, which -u updates:\n\n${context.utils.diff(stored, received, DIFF)}`;
}
