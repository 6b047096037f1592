import type { KubeObject } from '../objects';
import type { ObjectSet } from '../updates';
import type { ChartRecord } from './record';

/** The manifests that are to run, and what the cluster has. */
export interface Inventory {
  readonly manifests: KubeObject[];
  /** The records of their charts. */
  readonly own: ChartRecord[];
  /** The other records in the namespaces of their objects, and in those that the marks of these objects name. */
  readonly others: ChartRecord[];
  /** The objects of `own` that files outside of the source have, each with these files. */
  readonly elsewhere: Map<string, string[]>;
  readonly live: ObjectSet;
  readonly unread: string[];
}
