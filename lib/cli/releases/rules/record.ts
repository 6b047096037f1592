import { createHash } from 'crypto';
import {
  KubeObject, ObjectSet, componentOf, containersOf, idOf, isVersioned, podTemplateOf,
} from '../../../analysis/objects';
import { lastApplied, withoutContent } from '../../../analysis/updates';
import { ChartName, hasMark } from './marks';

/** An object that `deploy` has applied, was about to apply, or has reported. */
export interface Entry {
  /** Its type and name. */
  readonly object: KubeObject;
  readonly uid?: string;
  readonly application?: string;
  /** That of the last success, and that of an apply since. */
  readonly fingerprints: string[];
  /** Whether it had left the manifests at the last success, and wasn't deleted. */
  readonly isLeft?: boolean;
  /** The locations of the files that have it. The format of e2e04b37 has neither these nor the fields below. */
  readonly files?: string[];
  /** Whether it got the mark of the chart. */
  readonly isMarked?: boolean;
}

/** What a record keeps of the source of its chart. */
interface ChartOrigin extends ChartName {
  /** Whether the chart has a name, and was all in one file. Any source with this name then replaces it. */
  readonly isWhole?: boolean;
  /** For plain files, the workloads by which a copy in another folder is recognised. */
  readonly workloads?: string[];
  /** The git repositories that may remove its objects: the first, and those that have taken it over. */
  readonly repositories?: string[];
}

/** What the cluster remembers of a chart. */
export interface ChartRecord extends ChartOrigin {
  readonly entries: Entry[];
  /** Whether its last run has neither succeeded nor been rolled back. */
  readonly isUnfinished?: boolean;
}

/** The unit that is recorded and pruned. */
export interface SourceChart extends ChartOrigin {
  readonly objects: KubeObject[];
  /** The files in and outside of the source that have each object, by its identity. */
  readonly files?: Map<string, string[]>;
}

/** Returns the application that this library has rendered an object for. It defaults to the id of the chart. */
export function applicationOf(object: KubeObject): string | undefined {
  return componentOf(object) && object.metadata.labels!['app.kubernetes.io/part-of'];
}

/** Returns the entries of the objects that a chart had in its last deploy. */
export const currentEntries = ({ entries }: ChartRecord): Entry[] => entries.filter(({ isLeft }) => !isLeft);

/** Changes with an apply and with `kubectl set`, but not by the work of controllers and autoscalers. */
export function fingerprintOf(live: KubeObject): string {
  const programs = containersOf(podTemplateOf(live)?.spec).map(({ image, command, args, env }) => [image, command, args, env]);
  return createHash('sha256').update(JSON.stringify([lastApplied(live), programs])).digest('base64').slice(0, 16);
}

/** Whether an object in the cluster is the one that `deploy` has applied. A run that was killed may not have recorded the UID. */
export function isRecorded({ uid, application, fingerprints }: Entry, live: KubeObject): boolean {
  return application === applicationOf(live) && (uid ? uid === live.metadata.uid : fingerprints.includes(fingerprintOf(live)));
}

/** Returns the record to write before an apply. `predicted`: the result of its dry run. */
export function recordBefore(chart: SourceChart, record: ChartRecord | undefined, live: ObjectSet, predicted: ObjectSet): ChartRecord {
  const { name, namespace, isWhole, workloads, repositories } = chart;
  const entries = new Map(record?.entries.map((entry) => [idOf(entry.object), entry]));
  for (const object of chart.objects) {
    const fingerprints = [live, predicted].flatMap((objects) => objects.get(idOf(object)) ?? []).map(fingerprintOf);
    entries.set(idOf(object), { ...entryOf(chart, object, live), fingerprints: [...new Set(fingerprints)] });
  }
  return { name, namespace, isWhole, workloads, repositories, entries: [...entries.values()], isUnfinished: true };
}

/** Adds the UIDs of the objects that an apply has returned. */
export function recordApplied(record: ChartRecord, applied: ObjectSet): ChartRecord {
  const entries = record.entries.map((entry) => {
    const live = applied.get(idOf(entry.object));
    return live ? { ...entry, uid: live.metadata.uid } : entry;
  });
  return { ...record, entries };
}

/** Returns the record of a chart that is running. `left`: the objects outside of it that a later run may prune. */
export function recordAfter(chart: SourceChart, record: ChartRecord, live: ObjectSet, left: ObjectSet): ChartRecord {
  const { name, namespace, isWhole, workloads, repositories, objects } = chart;
  const declared = new ObjectSet(objects);
  const isOutside = (object: KubeObject): boolean => !declared.get(idOf(object)) && Boolean(chart.files?.has(idOf(object)) && live.get(idOf(object)));
  const entries: Entry[] = objects.map((object) => entryOf(chart, object, live));
  for (const entry of record.entries.filter(({ object }) => !declared.get(idOf(object)))) {
    if (isOutside(entry.object)) {
      entries.push({ ...entry, files: entry.files && chart.files!.get(idOf(entry.object)) });
    } else if (left.get(idOf(entry.object))) {
      entries.push({ ...entry, isLeft: true });
    }
  }
  return { name, namespace, isWhole, workloads, repositories, entries };
}

/** Notes objects that a plan has reported. Without a UID and a fingerprint, they are never pruned. */
export function recordReported(record: ChartRecord, objects: KubeObject[]): ChartRecord {
  const ids = objects.map(idOf);
  const reported = objects.map((object) => ({ object: withoutContent(object), fingerprints: [], isLeft: true }));
  return { ...record, entries: [...record.entries.filter(({ object }) => !ids.includes(idOf(object))), ...reported] };
}

function entryOf(chart: SourceChart, object: KubeObject, objects: ObjectSet): Entry {
  const live = objects.get(idOf(object));
  return {
    object: withoutContent(object),
    uid: live?.metadata.uid,
    application: applicationOf(object),
    fingerprints: live ? [fingerprintOf(live)] : [],
    files: chart.files?.get(idOf(object)),
    isMarked: live && hasMark(live, chart),
  };
}

/** Whether another content gives an object another name. */
export function isNamedByContent(object: KubeObject): boolean {
  return object.kind === 'Job' || isVersioned(object);
}
