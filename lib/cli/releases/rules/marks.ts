import { createHash } from 'crypto';
import type { KubeObject } from '../../../analysis/objects';
import { MARK_PREFIX } from '../../progress/diagnosis';

/** The identity of a chart. */
export interface ChartName {
  readonly name: string;
  /** The namespace of its record. */
  readonly namespace: string;
}

export function isSameChart(one: ChartName, other: ChartName): boolean {
  return one.name === other.name && one.namespace === other.namespace;
}

/**
 * Returns the label by which a chart marks its objects. Its value is the namespace of the record. As with kubectl's
 * ApplySet, pod templates don't get it. Each chart has its own key, because charts can share an object.
 */
export function markOf({ name, namespace }: ChartName): string {
  return MARK_PREFIX + createHash('sha256').update(`${namespace}/${name}`).digest('hex').slice(0, 16);
}

/** Returns the marks of an object. */
export function marksOn({ metadata }: KubeObject): [mark: string, namespace: string][] {
  return Object.entries<string>(metadata.labels ?? {}).filter(([key]) => key.startsWith(MARK_PREFIX));
}

export function hasMark({ metadata }: KubeObject, chart: ChartName): boolean {
  return metadata.labels?.[markOf(chart)] !== undefined;
}
