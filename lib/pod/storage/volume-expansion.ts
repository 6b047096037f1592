import type { Size } from 'cdk8s';
import { Check, quote } from '../../core';

/**
 * Online expansion of the PersistentVolumeClaims of a StatefulSet, whose claim template is immutable. The StorageClass
 * needs `allowVolumeExpansion`. Volumes never shrink.
 *
 * @see https://kubernetes.io/docs/concepts/storage/persistent-volumes/#expanding-persistent-volumes-claims
 */
export interface VolumeExpansion {
  /**
   * The size that all volumes are expanded to, also those of members that are added later. No pod restarts.
   *
   * @default - the size of the claim template
   */
  readonly size?: Size;

  /**
   * The limit of automatic growth (storage autoscaling): a volume grows by half when 70 % of it are used, and by more if it has grown
   * within the last day. The members get a sidecar that measures their volumes, so adding or removing this prop restarts them.
   *
   * @default - volumes don't grow automatically
   */
  readonly maxSize?: Size;
}

/** A validated `VolumeExpansion`. */
export interface ResolvedExpansion extends VolumeExpansion {
  readonly size: Size;
}

/** The sizes that a volume can have. */
export interface Capacity {
  /** Of the claim template. A new volume starts with it, so settings that reserve space follow this size. */
  readonly initial: Size;
  /** What all volumes are expanded to. Checks and alerts follow this size. */
  readonly declared: Size;
  /** The limit of automatic growth. */
  readonly maximum: Size;
}

export function capacityOf({ size, expansion }: { readonly size: Size; readonly expansion?: VolumeExpansion }): Capacity {
  const declared = expansion?.size ?? size;
  return { initial: size, declared, maximum: expansion?.maxSize ?? declared };
}

/** Checks the optional prop `prop`. `initial`: the size of the claim template, which has been checked. */
export function resolveExpansion(check: Check, prop: string, given: VolumeExpansion | undefined, initial: Size):
ResolvedExpansion | undefined {
  if (given === undefined) {
    return undefined;
  }
  const { size, maxSize } = check.props(prop, given, 'VolumeExpansion');
  check.that(size !== undefined || maxSize !== undefined, `${prop} is empty: set size or maxSize, or leave it out`);
  check.each(Object.entries({ size, maxSize }), ([name, value]) =>
    value === undefined || check.size(`${prop}.${name}`, value));
  const least = size === undefined ? initial : size;
  check.that(least.toKibibytes() >= initial.toKibibytes(), () =>
    `${prop}.size must be at least the initial size (${initial.asString()}), got ${quote(size)}: volumes can't shrink, `
    + 'so raise it');
  check.that(maxSize === undefined || maxSize.toKibibytes() >= least.toKibibytes(), () =>
    `${prop}.maxSize must be at least the size (${least.asString()}), got ${quote(maxSize)}: raise it, `
    + 'or leave it out');
  return { size: least, maxSize };
}
