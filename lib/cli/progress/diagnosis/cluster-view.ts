import {
  KubeObject, ObjectSet, Provider, Reports, idFor, namespaceOf, providersIn, reportsName, reportsOf,
} from '../../../analysis/objects';
import { Network, networkOf } from '../../../analysis/reachability';

/** The label of the objects of `cdk8s-patterns run`, with the name of their Job. They are no part of any status. */
export const TASK_LABEL = 'cdk8s-patterns/run';

/** The input of `statusOf`. Times are in milliseconds since the epoch. */
export interface Snapshot {
  readonly now: number;
  /** The start of a wait. A rejection that Kubernetes retries is a failure only when it recurs after this time. */
  readonly since?: number;
  /** The namespaces that were read. Without `declared`, the first is checked. */
  readonly namespaces: string[];
  /** The manifests that were applied, with their namespaces. */
  readonly declared?: KubeObject[];
  /** The identities of the manifests that an admission controller has changed in their apply. */
  readonly rewritten?: string[];
  /** The flags that select the cluster in the commands that a diagnosis suggests. */
  readonly flags?: string[];
  /** The constructs to check, instead of all. */
  readonly names?: string[];
  /** The objects in the cluster, including pods and Events. */
  readonly live: KubeObject[];
  /** The types that weren't read. */
  readonly unread: string[];
  /** The ends of logs, by `LogRequest.key`. */
  readonly logs: { readonly [key: string]: string };
}

/** A log that may explain a fault. */
export interface LogRequest {
  readonly key: string;
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly previous: boolean;
  /** Whether its container is ready, so that the log can only add a remark. */
  readonly isOptional: boolean;
}

/** Returns a time of the API in milliseconds, or 0. */
export const timeOf = (time: string | undefined): number => Date.parse(time ?? '') || 0;

/** Returns the last time at which an Event occurred. */
export const lastSeen = (event: KubeObject): number => timeOf(event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime);

/** Returns for how many seconds an Event has recurred. */
export const secondsSeen = (event: KubeObject): number => (lastSeen(event) - timeOf(event.firstTimestamp ?? event.eventTime)) / 1000;

/** Returns how often these Events have occurred. */
export const timesSeen = (events: KubeObject[]): number => events.reduce((sum, { count = 1 }) => sum + count, 0);

/** Returns a condition of an object. */
export function conditionOf({ status }: { readonly [field: string]: any }, type: string): any {
  return status?.conditions?.find((condition: any) => condition.type === type);
}

/** Returns a value that a program has written as JSON, or nothing. */
export function parsed(json: string | undefined): any {
  try {
    return JSON.parse(json!);
  } catch {
    return undefined;
  }
}

/** The indexes of a snapshot. It notes the logs and namespaces that a rule has missed. */
export class ClusterView {
  public readonly live: ObjectSet;
  public readonly missingLogs = new Map<string, LogRequest>();
  public readonly missingNamespaces = new Set<string>();
  private readonly children: Map<string | undefined, KubeObject[]>;
  private readonly events: Map<string | undefined, KubeObject[]>;
  private providers?: Map<string, Provider>;
  private policies?: Network;

  constructor(public readonly snapshot: Snapshot) {
    this.live = new ObjectSet(snapshot.live.filter(({ metadata }) => metadata.labels?.[TASK_LABEL] === undefined));
    this.children = Map.groupBy(snapshot.live, ({ metadata }) => metadata.ownerReferences?.[0]?.uid);
    const events = this.live.ofType('Event').sort((a, b) => lastSeen(b) - lastSeen(a));
    this.events = Map.groupBy(events, ({ involvedObject }) => involvedObject?.uid);
  }

  /** The workloads and their NetworkPolicies. */
  public get network(): Network {
    return this.policies ??= networkOf(this.live.all.filter(({ kind }) => !['Pod', 'ReplicaSet'].includes(kind)));
  }

  /** Returns an object in the namespace of another. */
  public find(type: string, name: string, beside: KubeObject): KubeObject | undefined {
    return this.live.get(idFor(type, namespaceOf(beside), name));
  }

  /** Returns the objects of a type in the namespace of another. */
  public list(type: string, beside: KubeObject): KubeObject[] {
    return this.live.ofType(type).filter((object) => namespaceOf(object) === namespaceOf(beside));
  }

  /** Returns what the controller of a workload reports. */
  public reportsOf(workload: KubeObject): Reports {
    return reportsOf(workload, this.find('ConfigMap', reportsName(workload.metadata.name), workload));
  }

  public ownedBy(owner: KubeObject, kind: string): KubeObject[] {
    return (this.children.get(owner.metadata.uid) ?? []).filter((child) => child.kind === kind);
  }

  /** Returns the Events of an object that have one of the reasons, or else all, the newest first. */
  public eventsOf(object: KubeObject, ...reasons: string[]): KubeObject[] {
    return (this.events.get(object.metadata.uid) ?? []).filter(({ reason }) => reasons.length === 0 || reasons.includes(reason));
  }

  /** Whether an Event has occurred since the wait began. The cause of an older one may have been removed. */
  public isCurrent(event: KubeObject): boolean {
    return lastSeen(event) >= (this.snapshot.since ?? 0);
  }

  /** Returns the manifest or live object that is, or that creates, an object. */
  public providerOf(type: string, name: string, beside: KubeObject): Provider | undefined {
    this.providers ??= providersIn(new ObjectSet([...this.live.all, ...this.snapshot.declared ?? []].map((object) => ({ spec: {}, ...object }))));
    return this.providers.get(idFor(type, namespaceOf(beside), name));
  }

  public secondsSince(time: string | number | undefined): number {
    return (this.snapshot.now - (typeof time === 'number' ? time : timeOf(time))) / 1000;
  }

  /** Returns the end of a container's log, or nothing if it wasn't read. */
  public logOf(pod: KubeObject, container: string, previous: boolean, isOptional = false): string | undefined {
    const namespace = namespaceOf(pod);
    const key = [namespace, pod.metadata.name, container, previous ? 'previous' : 'current'].join('/');
    if (!(key in this.snapshot.logs)) {
      this.missingLogs.set(key, { key, namespace, pod: pod.metadata.name, container, previous, isOptional });
    }
    return this.snapshot.logs[key];
  }
}
