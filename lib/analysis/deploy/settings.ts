import { KubeObject, containersOf, podTemplateOf } from '../objects';
import { idFor, namespaceOf, targetsOfPod } from '../updates';

/** A variable, a file or a command line. */
export type Setting = [name: string, text: string];
/** Finds an object by its identity. */
export type Lookup = (id: string) => KubeObject | undefined;

/** Returns the keys of a ConfigMap or Secret, or what the containers of a workload read, as far as `find` knows it. */
export function settingsOf(object: KubeObject, find: Lookup): Setting[] {
  const pod = podTemplateOf(object)?.spec;
  if (pod === undefined) {
    return keysOf(object);
  }
  const read = (type: string, name: string): Setting[] => keysOf(find(idFor(type, namespaceOf(object), name)));
  const readEither = (configMap: any, secret: any): Setting[] =>
    configMap ? read('ConfigMap', configMap.name) : read('Secret', secret?.name);
  const valueOf = ({ configMapKeyRef, secretKeyRef }: any): string =>
    new Map(readEither(configMapKeyRef, secretKeyRef)).get((configMapKeyRef ?? secretKeyRef)?.key) ?? '';
  return containersOf(pod).flatMap(({ command, args, env, envFrom, volumeMounts }): Setting[] => {
    // the last definition of a variable counts
    const variables = new Map<string, string>([
      ...(envFrom ?? []).flatMap(({ prefix, configMapRef, secretRef }: any) =>
        readEither(configMapRef, secretRef).map(([key, text]) => [`${prefix ?? ''}${key}`, text])),
      ...(env ?? []).map(({ name, value, valueFrom }: any) => [name, valueFrom ? valueOf(valueFrom) : value ?? '']),
    ]);
    const files = targetsOfPod({ volumes: pod.volumes, containers: [{ volumeMounts }] })
      .flatMap(({ type, name }) => read(type, name));
    return [['command', [command, args].flat().join(' ')], ...variables, ...files];
  });
}

function keysOf(object?: KubeObject): Setting[] {
  const stored = Object.entries<string>(object?.data ?? {}).map(([key, text]): Setting =>
    [key, object?.kind === 'Secret' ? Buffer.from(text ?? '', 'base64').toString() : text]);
  return [...stored, ...Object.entries<string>(object?.stringData ?? {})];
}
