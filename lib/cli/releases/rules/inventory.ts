import type { KubeObject, ObjectSet } from '../../../analysis/objects';
import type { ConstructStatus } from '../../progress/diagnosis';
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

/** The cluster after a failed apply. */
export interface Aftermath extends Inventory {
  /** The cluster just before that apply. */
  readonly before: Inventory;
  /** The objects as that apply has left them. */
  readonly applied: ObjectSet;
  readonly constructs: ConstructStatus[];
  /** The constructs that have failed since, as `NAMESPACE/NAME`. A crashing app looks well between its crashes. */
  readonly failed: Set<string>;
}
