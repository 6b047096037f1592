import { Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, quote } from '../core';
import { HelperOptions, Mount } from './container';
import { PodTemplate } from './pod-template';
import { ResolvedResources } from './resources';
import type { PersistentFolder } from './storage';
import { PodClaim, Volume, VolumeSource, checkSubPath, volumeName } from './volume';

const TMP = '/tmp';

/** The volumes of a pod. Each is named after the first path that it is mounted at. */
export class Volumes {
  /** The first volume that only one pod can use, by its name in error messages. */
  public exclusiveVolume?: string;

  private readonly check: Check;
  private readonly resolved = new Map<Volume, { readonly name: string; readonly source: VolumeSource }>();

  /** `hasStableNames`: whether a recreated pod keeps its name, and with it its claims, as in a StatefulSet. */
  public constructor(private readonly workload: Construct, private readonly hasStableNames: boolean) {
    this.check = new Check(workload);
  }

  /** Checks the volumes of a container, and returns their mounts. `helper`: the container, unless it is the main one. */
  public mounts(prop: string, volumes: { [path: string]: Volume }, helper?: Pick<HelperOptions, 'name' | 'role'>): Mount[] {
    this.check.map(prop, volumes);
    return this.check.each(Object.entries(volumes), ([path, volume]) => {
      // an init container prepares directories for others, so another volume at the same path is a mistake there
      const isTaken = path === TMP || (helper?.role === 'sidecar' && [...this.resolved.values()].some(({ name }) => name === volumeName('at', path)));
      return this.mount(prop, path, volume, helper && isTaken ? volumeName('own', `/${helper.name}${path}`) : undefined);
    });
  }

  /** Checks a volume, and returns its mount. `volumeName`: its name in the pod, by default derived from the path. */
  public mount(prop: string, path: string, volume: Volume, volumeName?: string): Mount {
    this.check.mountPath(`${prop}: a path`, path);
    this.check.instance(`${prop}: ${path}`, volume, Volume, 'a factory such as Volume.scratch()');
    const { volume: whole, subPaths, readOnly } = volume._view;
    subPaths.forEach((subPath = '') => checkSubPath(this.check, `${prop}: ${path}`, subPath));
    const { name, source } = this.resolve(`${prop}: ${path}`, path, whole, volumeName);
    this.check.that(source.claim === undefined || this.hasStableNames,
      `${prop}: ${path} is a Volume.perPod(), but a recreated pod of this workload has a new name and wouldn't get its claim again: use StatefulApp, or Volume.scratch() for temporary files`);
    if (source.isExclusive) {
      this.exclusiveVolume ??= `${prop}: ${path}`;
    }
    const subPath = (source.subPath === undefined ? subPaths : [source.subPath, ...subPaths]).join('/') || undefined;
    return { volume: name, path, readOnly: readOnly ?? source.readOnly, subPath };
  }

  public addTo(pod: PodTemplate): void {
    const inPod = [...this.resolved.values()].filter(({ source }) => source.claim === undefined);
    const byName = new Map(inPod.map(({ name, source }) => [name, source.source]));
    byName.forEach((source, name) => pod.addVolume({ name, ...source }));
  }

  /** Returns the source of a mounted volume. */
  public sourceOf({ volume }: Mount): VolumeSource {
    return [...this.resolved.values()].find(({ name }) => name === volume)!.source;
  }

  /** The volume claim templates. */
  public get claims(): PodClaim[] {
    return [...this.resolved.values()].flatMap(({ source }) => source.claim ?? []);
  }

  /** The mounted folders. */
  public get folders(): PersistentFolder[] {
    return [...new Set([...this.resolved.values()].flatMap(({ source }) => source.folder ?? []))];
  }

  /** The total size of the `emptyDir` volumes on the node's disk. */
  public get scratch(): Size {
    return Size.kibibytes(this.sum('disk'));
  }

  /** Rejects `emptyDir` volumes that don't fit in the container's limits. */
  public checkLimits({ memory, ephemeralStorage }: ResolvedResources): void {
    const [disk, inMemory] = [this.sum('disk'), this.sum('memory')];
    this.check.that(disk <= ephemeralStorage.toKibibytes(),
      `resources.ephemeralStorage must be at least the size of the scratch volumes (${disk} KiB together), got ${quote(ephemeralStorage)}: the pod would be evicted before they are full, so raise it`);
    this.check.that(inMemory * 2 <= memory.toKibibytes(),
      `resources.memory must be at least twice the size of the memory volumes (${inMemory} KiB together), got ${quote(memory)}: they count as memory of the container, so raise it`);
  }

  private resolve(prop: string, path: string, volume: Volume, ownName?: string): { readonly name: string; readonly source: VolumeSource } {
    const known = this.resolved.get(volume);
    if (known !== undefined) {
      return known;
    }
    const source = volume._resolve(this.workload, this.check, prop);
    // mounts of the same claim share one volume
    const claim = claimOf(source.source);
    const other = claim === undefined ? undefined : [...this.resolved.values()].find((one) => claimOf(one.source.source) === claim);
    const resolved = { name: source.claim?.name ?? other?.name ?? ownName ?? (path === TMP ? 'tmp' : volumeName('at', path)), source };
    const isTaken = other === undefined && [...this.resolved.values()].some(({ name }) => name === resolved.name);
    this.check.that(!isTaken || source.claim === undefined,
      `${prop} has the name '${resolved.name}', like another volume of the pod: give it another name, or use the same Volume`);
    this.check.that(!isTaken, `${prop} differs from the volume that another container mounts at this path: use the same Volume, or another path`);
    this.resolved.set(volume, resolved);
    return resolved;
  }

  private sum(of: 'disk' | 'memory'): number {
    return [...this.resolved.values()].reduce((sum, { source }) => sum + (source[of]?.toKibibytes() ?? 0), 0);
  }
}

function claimOf(source: Omit<k8s.Volume, 'name'> | undefined): string | undefined {
  return source?.persistentVolumeClaim?.claimName;
}
