import type { ContainerContext } from '../pods/pod-state';

/** A value that the manifests give to a container. It may be secret, so only its source is shown. */
export interface Setting {
  readonly prop: string;
  /** Such as `the variable DB_HOST`. */
  readonly source: string;
  readonly value: string;
  readonly variable?: string;
}

/** Returns the variables, the command line and the files of a container, without Secrets and bindings. */
export function settingsIn(context: ContainerContext): Setting[] {
  const { view, pod, container } = context;
  const dataOf = (reference: any): { [key: string]: string } =>
    (reference && view.find('ConfigMap', reference.name, pod)?.data) ?? {};
  const variable = (name: string, value: string | undefined): Setting[] =>
    value === undefined ? [] : [{ prop: 'env', source: `the variable ${name}`, value, variable: name }];
  const own = (container.env ?? []).flatMap(({ name, value, valueFrom }: any) =>
    variable(name, value ?? dataOf(valueFrom?.configMapKeyRef)[valueFrom?.configMapKeyRef?.key]));
  const imported = (container.envFrom ?? []).flatMap(({ configMapRef, prefix = '' }: any) =>
    Object.entries(dataOf(configMapRef)).flatMap(([name, value]) => variable(prefix + name, value)));
  const words = ['command', 'args'].filter((prop) => container[prop])
    .map((prop) => ({ prop, source: prop, value: container[prop].join(' ') }));
  const files = mountsIn(context).filter(({ kind }) => kind === 'files').flatMap(({ path, subPath, volume }) =>
    (volume.projected?.sources ?? [volume]).flatMap(({ configMap }: any) => Object.entries(dataOf(configMap))
      .map(([key, value]) => ({ value, file: fileOf(configMap, key) }))
      .filter(({ file }) => file !== undefined && (subPath === undefined || isWithin(file, subPath)))
      .map(({ value }) => ({ prop: 'files', source: `a file at ${path}`, value }))));
  return [...own, ...imported, ...words, ...files];
}

function fileOf({ items }: any, key: string): string | undefined {
  return items === undefined ? key : items.find((item: any) => item.key === key)?.path;
}

/** Whether a string has a host, a path or another name as a whole word. */
export function mentions(text: string, name: string): boolean {
  return new RegExp(`(?<![\\w.-])${RegExp.escape(name)}(?![\\w-]|\\.\\w|://)`).test(text);
}

/** A volume in a container. */
export interface Mount {
  readonly path: string;
  readonly subPath?: string;
  readonly kind: 'claim' | 'scratch' | 'memory' | 'binding' | 'files';
  readonly readOnly: boolean;
  readonly volume: any;
}

/** Returns the mounts of a container, the deepest first. */
export function mountsIn({ pod, container }: ContainerContext): Mount[] {
  return (container.volumeMounts ?? []).map(({ name, mountPath, subPath, readOnly = false }: any): Mount => {
    const volume = pod.spec.volumes?.find((one: any) => one.name === name) ?? { name };
    return { path: mountPath, subPath, kind: kindOf(volume), readOnly, volume };
  }).sort((a: Mount, b: Mount) => b.path.length - a.path.length);
}

function kindOf({ name, emptyDir, configMap, secret, projected, downwardAPI, csi }: any): Mount['kind'] {
  if (emptyDir) {
    return emptyDir.medium === 'Memory' ? 'memory' : 'scratch';
  }
  if (name.startsWith('binding-')) {
    return 'binding';
  }
  return configMap ?? secret ?? projected ?? downwardAPI ?? csi ? 'files' : 'claim';
}

/** Whether a path is a folder, or is in it. `/var/run` is a link to `/run`. */
export function isWithin(path: string, folder: string): boolean {
  const [inner, outer] = [path, folder].map((one) => `${one.replace(/^\/var\/run(?=\/|$)/, '/run')}/`);
  return inner.startsWith(outer);
}

/** Returns the user ID that the manifests set for a container. */
export function userOf({ pod, container }: ContainerContext): number | undefined {
  return container.securityContext?.runAsUser ?? pod.spec.securityContext?.runAsUser;
}

/** Whether a container lacks `asBuilt`. */
export function isRestricted({ container }: ContainerContext): boolean {
  return container.securityContext?.runAsNonRoot === true;
}
