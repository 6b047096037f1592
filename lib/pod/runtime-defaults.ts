import type { k8s } from 'cdk8s-plus-28';
import { containersOf, parseQuantity } from '../analysis/objects';
import { tidy } from '../core';
import { runsAsBuilt } from './as-built';
import { DEFAULT_USER, USER_NAME } from './security';

/** The settings of a pod that its runtime defaults depend on. */
export interface RuntimeOptions {
  /** The containers that run the user's programs. Others are the library's, or come from a patch. */
  readonly containers: string[];
  /** The prop `security.passwdFile`. */
  readonly passwdFile?: boolean;
}

const TMP = '/tmp';
/** Container runtimes mount it with the sticky bit, and with 64 MiB. */
const SHARED_MEMORY = '/dev/shm';
const SHARED_MEMORY_BYTES = 64 * 1024 ** 2;
const PASSWD = '/etc/passwd';
/** The name of the volume. The annotations with its files have this name too. */
const PASSWD_VOLUME = 'passwd';
/** The mount hides the accounts of the image. Servers such as Apache look theirs up even if they don't run as root. */
const COMMON_ACCOUNTS = { 'daemon': 1, 'www-data': 33, 'apache': 48, 'haproxy': 99, 'nginx': 101, 'nobody': 65534 };
/** The home directory that a mount such as `/home/app/.ssh` or `/.npm` is meant for. */
const HOME_OF_MOUNT = /^(\/home\/[^/:]+|\/(?=\.))/;
const RUBY_IMAGE = /(^|[/-])(j?ruby|rails)([-:@][^/]*)?$/;
const RUBY = 'ruby|bundle|rails|rake|puma|sidekiq';
const RUBY_COMMAND = new RegExp(`^((\\S*/)?\\w*sh -\\w*c (exec )?)?(\\S*/)?(${RUBY})( |$)`);

/**
 * Adds what language runtimes expect and a hardened pod lacks to a patched pod template: a temporary directory that
 * Ruby accepts, and a name for the user. It needs no program in the image, and replaces nothing that the pod has.
 */
export function addRuntimeDefaults(template: any, { containers, passwdFile }: RuntimeOptions): void {
  const { spec } = template;
  const files: string[] = [];
  for (const container of containersOf(spec).filter(({ name }) => containers.includes(name))) {
    const variables = temporaryDirectories(spec, container);
    if (variables.length > 0) {
      const { env = [] } = container;
      // Kubernetes expands references to earlier variables only
      const areUsed = env.some(({ value }: k8s.EnvVar) => String(value).includes('$(TMP'));
      container.env = areUsed ? [...variables, ...env] : [...env, ...variables];
    }
    const text = passwdOf(spec, container, passwdFile);
    if (text !== undefined) {
      const subPath = fileName(files.includes(text) ? files.indexOf(text) : files.push(text) - 1);
      const mount = { mountPath: PASSWD, name: PASSWD_VOLUME, readOnly: true, subPath };
      container.volumeMounts = [...container.volumeMounts ?? [], mount];
    }
  }
  if (files.length > 0) {
    addPasswdVolume(template, files);
  }
}

/** Returns why a container with its runtime defaults is known not to use one of its scratch volumes. */
export function rejectedScratchOf(pod: k8s.PodSpec, container: k8s.Container): string | undefined {
  const { image = '', command = [], env = [], volumeMounts = [] } = container;
  const emptyDirAt = (path: string): k8s.EmptyDirVolumeSource | undefined => pod.volumes?.find((volume) =>
    volumeMounts.some(({ name, mountPath }) => name === volume.name && mountPath === path))?.emptyDir;
  const hasVariable = (names: RegExp): boolean => env.some(({ name }) => names.test(name));
  const [run, tmp] = ['/run', TMP].map(emptyDirAt);
  const hasS6 = command.length > 0 ? command[0] === '/init' : /(^|\/)linuxserver\//.test(image) || hasVariable(/^S6_/);
  if (hasS6 && run !== undefined && run.medium !== 'Memory' && !runsAsBuilt(container)) {
    return 's6-overlay rejects the Volume.scratch() at /run, which has no sticky bit: use Volume.memory()';
  }
  const usesFallback = (runsRuby(container) || hasVariable(/^(RAILS|RACK)_ENV$/))
    && env.some(({ name, value }) => name === 'TMP' && value === SHARED_MEMORY) && !emptyDirAt(SHARED_MEMORY);
  return usesFallback && (parseQuantity(tmp?.sizeLimit) ?? 0) > SHARED_MEMORY_BYTES
    ? 'Ruby rejects the Volume.scratch() at /tmp, which has no sticky bit, and writes to the 64 MiB of /dev/shm: '
      + 'use Volume.memory(), or Volume.ephemeral() for a disk'
    : undefined;
}

/** Adds annotations to a rendered pod template. */
export function annotatePod(template: any, annotations: { [key: string]: string }): void {
  const { metadata } = template;
  template.metadata = tidy({ ...metadata, annotations: { ...metadata?.annotations, ...annotations } });
}

function runsRuby({ image = '', command = [], args = [] }: k8s.Container): boolean {
  return RUBY_IMAGE.test(image) || RUBY_COMMAND.test([...command, ...args].join(' '));
}

/**
 * An `emptyDir` on disk is writable by all and has no sticky bit, so Ruby rejects it, and tries `TMP` next. `TMPDIR`
 * keeps Node.js and Python in `/tmp`, at the price of a warning from Ruby.
 *
 * @see https://github.com/kubernetes/kubernetes/issues/110835
 */
function temporaryDirectories(pod: k8s.PodSpec, container: k8s.Container): k8s.EnvVar[] {
  const { env = [], volumeMounts = [] } = container;
  const variable = (wanted: string) => env.find(({ name }) => name === wanted);
  const tmpdir = variable('TMPDIR');
  const mount = volumeMounts.find(({ mountPath }) => mountPath === (tmpdir?.value ?? TMP));
  const { emptyDir } = pod.volumes?.find(({ name }) => name === mount?.name) ?? {};
  if (emptyDir === undefined || emptyDir.medium === 'Memory' || (variable('TMP') ?? variable('TEMP')) !== undefined) {
    return [];
  }
  // an init container may have prepared the directory
  const isRejected = runsRuby(container) && mount!.subPath === undefined && pod.initContainers === undefined;
  const fallback = { name: 'TMP', value: SHARED_MEMORY };
  return tmpdir !== undefined || isRejected ? [fallback] : [fallback, { name: 'TMPDIR', value: TMP }];
}

/** ssh, Java and `os.userInfo()` of Node.js read the name and the home directory of the user from this file alone. */
function passwdOf(pod: k8s.PodSpec, container: k8s.Container, passwdFile: boolean | undefined): string | undefined {
  const { runAsUser: user, runAsGroup: group = 0 } = { ...pod.securityContext, ...container.securityContext };
  const paths = (container.volumeMounts ?? []).map(({ mountPath }) => mountPath);
  if (user === undefined || !(passwdFile ?? user === DEFAULT_USER) || paths.includes(PASSWD) || paths.includes('/etc')
    || pod.volumes?.some(({ name }) => name === PASSWD_VOLUME)) {
    return undefined;
  }
  const { value = '' } = container.env?.find(({ name }) => name === 'HOME') ?? {};
  const home = /^\/[^:$\n]*$/.test(value) ? value : paths.map((path) => HOME_OF_MOUNT.exec(path)?.[1]).find(Boolean);
  return [
    'root:x:0:0::/root:/bin/sh',
    `${USER_NAME}:x:${user}:${group}::${home ?? TMP}:/bin/sh`,
    ...Object.entries(COMMON_ACCOUNTS).map(([name, id]) => `${name}:x:${id}:${id}::/:`),
    '',
  ].join('\n');
}

/** The files are annotations of the pod, so they need no ConfigMap, and belong to its revision. */
function addPasswdVolume(template: any, files: string[]): void {
  const annotation = (i: number) => `cdk8s-patterns/${fileName(i)}`;
  annotatePod(template, Object.fromEntries(files.map((text, i) => [annotation(i), text])));
  const items = files.map((_, i) =>
    ({ fieldRef: { apiVersion: 'v1', fieldPath: `metadata.annotations['${annotation(i)}']` }, path: fileName(i) }));
  template.spec.volumes = [...template.spec.volumes ?? [], { downwardAPI: { items }, name: PASSWD_VOLUME }];
}

function fileName(index: number): string {
  return index === 0 ? PASSWD_VOLUME : `${PASSWD_VOLUME}-${index + 1}`;
}
