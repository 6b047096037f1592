import { createHash } from 'crypto';
import { KubeObject, componentOf } from '../../analysis/objects';
import { ManifestSource, objectsOf } from './manifest-source';

const DIGEST_LENGTH = 12;
/** It marks the programs of a `Migration` or a `BootstrapJob`, whose ConfigMap has the labels of the user's files. */
const LOADER = 'cdk8s_patterns.py';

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
    && (componentOf(object) === 'programs' || LOADER in object.data);
}

function digestOf(content: string): string {
  return `sha256:${createHash('sha256').update(content).digest('hex').slice(0, DIGEST_LENGTH)}`;
}
