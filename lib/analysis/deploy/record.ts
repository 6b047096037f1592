import { createHash } from 'crypto';
import { KubeObject, containersOf, displayName, podTemplateOf } from '../objects';
import { ObjectSet, idOf, isVersioned, lastApplied, withoutContent } from '../updates';
import { SourceChart, applicationOf } from './charts';
import { isAutoscaler } from './order';

/** An object that `deploy` has applied, or was about to apply. */
export interface Entry {
  /** Its type and name. */
  readonly object: KubeObject;
  readonly uid?: string;
  readonly application?: string;
  /** One for each version that `deploy` has applied since the last success. */
  readonly fingerprints: string[];
  /** Whether it had left the manifests at the last success, and wasn't deleted. */
  readonly isLeft?: boolean;
}

/** What the cluster remembers of a chart. */
export interface ChartRecord {
  readonly name: string;
  readonly namespace: string;
  readonly entries: Entry[];
  /** The manifests of the last success, or the reason why there are none to return to. */
  readonly previous: KubeObject[] | string;
}

export function isSameChart(one: SourceChart | ChartRecord, other: SourceChart | ChartRecord): boolean {
  return one.name === other.name && one.namespace === other.namespace;
}

/** Changes with an apply and with `kubectl set`, but not by the work of controllers and autoscalers. */
function fingerprintOf(live: KubeObject): string {
  const programs = containersOf(podTemplateOf(live)?.spec).map(({ image, command, args, env }) => [image, command, args, env]);
  return createHash('sha256').update(JSON.stringify([lastApplied(live), programs])).digest('base64').slice(0, 16);
}

/** Whether an object in the cluster is the one that `deploy` has applied. A run that was killed may not have recorded the UID. */
export function isRecorded({ uid, application, fingerprints }: Entry, live: KubeObject): boolean {
  return application === applicationOf(live) && (uid ? uid === live.metadata.uid : fingerprints.includes(fingerprintOf(live)));
}

/** Returns the record to write before an apply. `predicted`: the result of its dry run. */
export function recordBefore(chart: SourceChart, record: ChartRecord | undefined, live: ObjectSet, predicted: ObjectSet): ChartRecord {
  const entries = new Map(record?.entries.map((entry) => [idOf(entry.object), entry]));
  const adopted = chart.objects.find((object) => live.get(idOf(object)) && !entries.has(idOf(object)) && !isNamedByContent(object));
  for (const object of chart.objects) {
    const id = idOf(object);
    const fingerprints = [...entries.get(id)?.fingerprints ?? [], ...entryOf(object, predicted).fingerprints];
    entries.set(id, { ...entryOf(object, live), fingerprints: [...new Set(fingerprints)] });
  }
  const drift = record && (driftOf(record, live) ?? (adopted && `${displayName(adopted)} existed before it joined the chart ${chart.name}`));
  const previous = drift ?? record?.previous ?? `no deploy of the chart ${chart.name} has succeeded yet`;
  return { name: chart.name, namespace: chart.namespace, entries: [...entries.values()], previous };
}

/** Adds the UIDs of the objects that an apply has returned. */
export function recordApplied(record: ChartRecord, applied: ObjectSet): ChartRecord {
  return { ...record, entries: record.entries.map((entry) => ({ ...entry, uid: applied.get(idOf(entry.object))?.metadata.uid ?? entry.uid })) };
}

/** Returns the record of manifests that are running. `left`: the objects outside of them that a later run may prune. */
export function recordAfter(record: ChartRecord, manifests: KubeObject[], live: ObjectSet, left: ObjectSet): ChartRecord {
  const remaining = record.entries.filter(({ object }) => left.get(idOf(object))).map((entry) => ({ ...entry, isLeft: true }));
  const previous = manifests.map((object) => isInCluster(object) ? { ...object, data: undefined, binaryData: undefined } : object);
  return { ...record, previous, entries: [...manifests.map((object) => entryOf(object, live)), ...remaining] };
}

/** Returns the complete manifests of the last success, or the reason why they are no target of a rollback. */
export function targetOf(record: ChartRecord, live: ObjectSet): KubeObject[] | string {
  return typeof record.previous === 'string' ? record.previous : driftOf(record, live) ?? record.previous.map((object) => {
    const { data, binaryData } = isInCluster(object) ? live.get(idOf(object))! : object;
    return { ...object, data, binaryData };
  });
}

function driftOf({ entries, previous }: ChartRecord, live: ObjectSet): string | undefined {
  const fingerprints = new Map(entries.map((entry) => [idOf(entry.object), entry.fingerprints]));
  for (const object of typeof previous === 'string' ? [] : previous.filter(({ kind }) => kind !== 'Job')) {
    const found = live.get(idOf(object));
    const isIntact = found ? isVersioned(found) || fingerprints.get(idOf(object))?.includes(fingerprintOf(found)) : isAutoscaler(object);
    if (!isIntact) {
      return `${displayName(object)} was ${found ? 'changed' : 'deleted'} since the last successful deploy`;
    }
  }
  return undefined;
}

function entryOf(object: KubeObject, objects: ObjectSet): Entry {
  const live = objects.get(idOf(object));
  const fingerprints = live ? [fingerprintOf(live)] : [];
  return { object: withoutContent(object), uid: live?.metadata.uid, application: applicationOf(object), fingerprints };
}

/** Whether the record leaves out the content of an object. Immutable ConfigMaps are most of the bytes. */
function isInCluster(object: KubeObject): boolean {
  return isVersioned(object) && object.immutable;
}

function isNamedByContent(object: KubeObject): boolean {
  return object.kind === 'Job' || isVersioned(object);
}
