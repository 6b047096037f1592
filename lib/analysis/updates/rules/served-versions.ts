import { KubeObject, ObjectSet, idOf, isMap, mapsIn } from '../../objects';
import { Finding, finding } from '../finding';
import type { Update } from '../update';

/** Objects that have, or that refer to, a version that their CustomResourceDefinition doesn't serve after the update. */
export function unservedVersions({ before, after }: Update): Finding[] {
  const keyOf = ({ object, message }: Finding): string => `${idOf(object)} ${message}`;
  const known = new Set(unservedIn(before).map(keyOf));
  return unservedIn(after).filter((found) => !known.has(keyOf(found)));
}

function unservedIn(objects: ObjectSet): Finding[] {
  const definitions = new Map(objects.ofType('CustomResourceDefinition').map((one) => [`${one.spec.group}/${one.spec.names?.kind}`, one]));
  return definitions.size === 0 ? [] : objects.all.flatMap((object) => versionsIn(object).flatMap(([field, { apiVersion, kind }]) => {
    const [group, version] = String(apiVersion).split('/');
    const definition = definitions.get(`${group}/${kind}`);
    const served = mapsIn(definition?.spec.versions).filter((one) => one.served).map(({ name }) => name);
    if (definition === undefined || served.includes(version)) {
      return [];
    }
    const message = `${field} has the version ${version}, which the CustomResourceDefinition ${definition.metadata.name} doesn't serve`;
    const solution = [`serve ${version}`, ...served.map((name) => `use ${name}`)].join(', or ');
    return finding(field === 'apiVersion' ? 'invalid-update' : 'reference-broken', object, message, { field, solution });
  }));
}

/** Returns the object itself, and references such as `spec.scaleTargetRef`, by the field with their version. */
function versionsIn(object: KubeObject): [field: string, reference: any][] {
  const references = Object.entries(object.spec ?? {}).filter(([field, value]) => /Ref$|^paramKind$/.test(field) && isMap(value));
  return [['apiVersion', object], ...references.map(([field, value]): [string, any] => [`spec.${field}.apiVersion`, value])];
}
