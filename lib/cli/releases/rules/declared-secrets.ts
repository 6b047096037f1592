import {
  DECLARED_SECRETS, KubeObject, ObjectSet, idFor, mapsIn, namespaceOf, podTemplateOf, providersIn,
} from '../../../analysis/objects';
import { controllerConfigOf } from '../../../analysis/updates';

/** A Secret that the user has to create, with the keys that the program declares. */
export interface DeclaredSecret {
  /** Its type, name and namespace. */
  readonly secret: KubeObject;
  readonly keys: string[];
}

/** Returns the Secrets that workloads need, and that no other of the objects creates. */
export function declaredSecrets(objects: KubeObject[]): DeclaredSecret[] {
  const [all, found] = [new ObjectSet(objects), new Map<string, DeclaredSecret>()];
  for (const workload of objects.filter(podTemplateOf)) {
    const namespace = namespaceOf(workload);
    for (const [name, keys] of Object.entries(keysIn(workload))) {
      const id = idFor('Secret', namespace, name);
      const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace } };
      found.set(id, { secret, keys: [...new Set([...found.get(id)?.keys ?? [], ...keys])].sort() });
    }
  }
  return [...found.values()].filter(({ secret }) => creatorOf(secret, all) === undefined);
}

/** Returns the object from which a controller or a Job creates a Secret, or that Secret if it is among the objects. */
export function creatorOf(secret: KubeObject, objects: ObjectSet): KubeObject | undefined {
  const [{ name }, namespace] = [secret.metadata, namespaceOf(secret)];
  return providersIn(objects).get(idFor('Secret', namespace, name))?.object
    ?? objects.ofType('StatefulSet').find((members) => namespaceOf(members) === namespace
      && mapsIn(controllerConfigOf(members, objects)?.secrets).some((one) => one.name === name));
}

/** Returns the declared keys that a Secret lacks. */
export function missingKeys({ keys }: DeclaredSecret, live: KubeObject | undefined): string[] {
  return keys.filter((key) => !Object.keys(live?.data ?? {}).includes(key));
}

function keysIn({ metadata }: KubeObject): { [secret: string]: string[] } {
  try {
    const entries = Object.entries(JSON.parse(metadata.annotations?.[DECLARED_SECRETS] ?? '{}'));
    return Object.fromEntries(entries.map(([name, keys]) => [name, (keys as unknown[]).map(String)]));
  } catch {
    return {};
  }
}
