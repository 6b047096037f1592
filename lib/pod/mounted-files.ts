import type { k8s } from 'cdk8s-plus-28';
import { Configuration, EXECUTABLE, MountedFile, referenceTo } from './config';
import { Mount } from './container';
import { PodTemplate } from './pod-template';
import { volumeName } from './volume';

/** Readable by the pod's group, which fsGroup sets. */
const SECRET_MODE = 0o440;

/**
 * Adds the volumes of the configurations to a pod, and mounts those of `own`. Sidecars and init containers mount those of `helpers` themselves.
 * Returns the configurations whose changes restart the pod.
 */
export function mountConfigurations(pod: PodTemplate, own: Configuration[], helpers: Configuration[], hasFixedNames = false): Configuration[] {
  addFiles(pod, [...own, ...helpers], hasFixedNames);
  fileMounts(own.flatMap(({ files }) => files)).forEach((mount) => pod.addMount(mount));
  return [...own, ...helpers.filter(({ configMap }) => configMap !== undefined)];
}

/** One volume for each ConfigMap and Secret, however many of its keys are used. */
function addFiles(pod: PodTemplate, configurations: Configuration[], hasFixedNames: boolean): void {
  const volumes = new Map<string, k8s.KeyToPath[]>();
  for (const [configuration, file] of configurations.flatMap((one) => one.files.map((mounted) => [one, mounted] as const))) {
    const { configMap, secret, optional, executableKeys = [] } = file;
    // a completed Job would run again with another mode, so it gets one only if it can't start without
    const keepsModes = executableKeys.length > 0 && (!hasFixedNames || pod.starts(file.path));
    const items = file.items.map((item) => keepsModes && executableKeys.includes(item.key) ? { ...item, mode: EXECUTABLE } : item);
    const volume = volumeOf(file);
    const known = volumes.get(volume);
    const all = known ?? [];
    all.push(...items.filter(({ key }) => !all.some((other) => other.key === key)));
    volumes.set(volume, all);
    if (known === undefined) {
      // with `items`, a missing key fails the mount instead of leaving an empty directory
      pod.addVolume(configMap === undefined
        ? { name: volume, secret: { secretName: secret!.name, items: all, defaultMode: SECRET_MODE, optional } }
        : { name: volume, configMap: referenceTo(hasFixedNames ? configuration.configMap! : configuration.versionedConfigMap(), all) });
    }
  }
  // sorted, so that the order of the props doesn't change the manifest
  volumes.forEach((items) => items.sort((a, b) => a.key < b.key ? -1 : 1));
}

/** The volume mounts of these files. */
export function fileMounts(files: MountedFile[]): Mount[] {
  return files.map((file) => ({ volume: volumeOf(file), path: file.path, readOnly: true, ...(file.isFile ? { subPath: file.items[0].path } : {}) }));
}

function volumeOf({ path, configMap, secret, isFile, optional, content, isPathTaken, items: [{ mode }] }: MountedFile): string {
  if (configMap === undefined) {
    // options apply to a whole volume
    return volumeName('secret', [secret!.name, mode?.toString(8), optional && 'optional'].filter(Boolean).join(' '));
  }
  // each directory needs a volume of its own for its relative paths
  return isFile ? volumeName('config', configMap) : volumeName('folder', isPathTaken ? `${path} ${content}` : path);
}
