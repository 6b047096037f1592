import { KubeObject, ObjectSet, containersOf, mapsIn, podSpecOf, referencesIn } from '../../objects';
import { itemsOf } from '../../reachability';

/** Returns the command lines of a workload, and its variables and files as `name=content`. They may have secrets, so they are only searched. */
export function settingsOf(object: KubeObject, objects: ObjectSet): string[] {
  const own = containersOf(podSpecOf(object)).flatMap(({ command, args, env }) => [
    [...itemsOf(command), ...itemsOf(args)].join(' '),
    ...mapsIn(env).map(({ name, value = '' }) => `${name}=${value}`),
  ]);
  const referenced = [...referencesIn(new ObjectSet([object]))].flatMap(([id, references]) => entriesOf(objects.get(id))
    .filter(([key]) => references.some(({ part }) => part === undefined || part === `key ${key}`)).map(([key, value]) => `${key}=${value}`));
  return [...own, ...referenced];
}

function entriesOf(object: KubeObject | undefined): [string, unknown][] {
  const decode = (value: unknown) => object?.kind === 'Secret' ? Buffer.from(String(value), 'base64').toString() : value;
  const data = Object.entries(object?.data ?? {}).map(([key, value]): [string, unknown] => [key, decode(value)]);
  return [...data, ...Object.entries(object?.stringData ?? {})];
}
