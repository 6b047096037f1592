import { createHash } from 'crypto';
import type { KubeObject } from '../../analysis/objects';
import { componentOf } from '../../analysis/updates';
import { ManifestSource, objectsOf } from './matchers';

const DIGEST_LENGTH = 12;
/** The ConfigMap of a `Migration` has the library's programs, and the labels of the user's files. */
const OF_MIGRATION = ['record_migration.py', 'await_rollout.py'];

/** Returns the objects for a snapshot test: each of the library's programs is replaced by its digest. Your own files remain. */
export function withProgramDigests(source: ManifestSource): object[] {
  return objectsOf(source, 'the argument').map((object) => {
    if (!hasPrograms(object)) {
      return object;
    }
    const files = Object.entries<string>(object.data).map(([name, content]) => [name, name.endsWith('.json') ? content : digestOf(content)]);
    return { ...object, data: Object.fromEntries(files) };
  });
}

function hasPrograms(object: KubeObject): boolean {
  return object.kind === 'ConfigMap' && object.data !== undefined
    && (componentOf(object) === 'programs' || OF_MIGRATION.some((name) => name in object.data));
}

function digestOf(content: string): string {
  return `sha256:${createHash('sha256').update(content).digest('hex').slice(0, DIGEST_LENGTH)}`;
}
