import { isDeepStrictEqual } from 'util';
import { loadAll } from 'js-yaml';

/** Throws unless two outputs have the same objects with the same fields, in any order. Returns their number. */
export function checkSameObjects(ours: string, helm: string): number {
  const [mine, theirs] = [byIdentity('ours', ours), byIdentity('Helm', helm)];
  for (const id of new Set([...mine.keys(), ...theirs.keys()])) {
    if (!mine.has(id) || !theirs.has(id)) {
      throw new Error(`the outputs differ: only ${mine.has(id) ? 'ours' : 'Helm'} has ${id}`);
    }
    if (!isDeepStrictEqual(mine.get(id), theirs.get(id))) {
      throw new Error(`the outputs differ: ${id} at ${differingPath(mine.get(id), theirs.get(id))}`);
    }
  }
  if (mine.size === 0) {
    throw new Error('the outputs have no objects');
  }
  return mine.size;
}

function byIdentity(side: string, yaml: string): Map<string, unknown> {
  const objects = new Map<string, unknown>();
  for (const object of (loadAll(yaml) as any[]).filter(Boolean)) {
    const id = `${object.kind} ${object.metadata.namespace}/${object.metadata.name}`;
    if (objects.has(id)) {
      throw new Error(`the outputs differ: ${side} repeats ${id}`);
    }
    objects.set(id, object);
  }
  return objects;
}

function differingPath(one: any, other: any): string {
  const key = [one, other].every((value) => typeof value === 'object' && value !== null)
    ? Object.keys({ ...one, ...other }).find((name) => !isDeepStrictEqual(one[name], other[name]))
    : undefined;
  return key === undefined ? '' : `/${key}${differingPath(one[key], other[key])}`;
}
