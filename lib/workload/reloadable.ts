import type { ApiObject } from 'cdk8s';
import { Slot } from '../core';

export const RELOADABLE = new Slot<true>('reloadable');

/** Declares that pods which mount a ConfigMap as a directory reload it, so that a change doesn't restart them. */
export function markReloadable(configMap: ApiObject): void {
  RELOADABLE.set(configMap, true);
}
