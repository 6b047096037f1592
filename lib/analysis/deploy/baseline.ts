import { KubeObject, displayName } from '../objects';
import { ConstructStatus, Snapshot, statusOf } from '../status';
import { ObjectSet, idOf, isVersioned } from '../updates';
import type { Inventory } from './inventory';
import { holds } from './ownership';
import {
  ChartRecord, Entry, SourceChart, currentEntries, driftedFields, fingerprintOf, isInCluster,
} from './record';

/** The causes of a wait while a healthy workload gets another pod. */
const SCALING = ['rollout', 'starting'];

/**
 * Returns a chart as it ran just before an apply, or the reason why that isn't known. The manifests of its record
 * count only if the cluster confirms each of them.
 */
export function baselineOf(record: ChartRecord, { manifests, elsewhere, live }: Inventory): SourceChart | string {
  if (typeof record.previous === 'string') {
    return record.previous;
  }
  const [declared, previous] = [new ObjectSet(manifests), new ObjectSet(record.previous)];
  const entries = currentEntries(record).filter((entry) => holds(record, entry, live.get(idOf(entry.object))));
  const objects: KubeObject[] = [];
  for (const entry of entries.filter(({ object }) => declared.get(idOf(object)) || !elsewhere.has(idOf(object)))) {
    const [manifest, found] = [previous, live].map((side) => side.get(idOf(entry.object)));
    const doubt = doubtAbout(entry, manifest, found);
    if (doubt !== undefined) {
      return `${displayName(entry.object)} ${doubt}`;
    }
    const { data, binaryData } = isInCluster(manifest!) ? found! : manifest!;
    objects.push({ ...manifest!, data, binaryData });
  }
  const files = new Map(elsewhere);
  entries.filter((entry) => entry.files).forEach((entry) => files.set(idOf(entry.object), entry.files!));
  return { ...record, objects, files };
}

/** Returns the constructs of manifests that weren't healthy in a snapshot. */
export function unwellIn(snapshot: Snapshot, manifests: KubeObject[]): string[] {
  const declared = manifests.filter(({ kind }) => kind !== 'Job');
  const isHealthy = ({ diagnoses, pods }: ConstructStatus): boolean =>
    diagnoses.every(({ state, cause }) => state === 'done' || (SCALING.includes(cause) && Boolean(pods?.ready)));
  return statusOf({ ...snapshot, declared, rewritten: declared.map(idOf) }).constructs
    .filter((construct) => !isHealthy(construct)).map(({ namespace, name }) => `${namespace}/${name}`);
}

function doubtAbout({ fingerprints, rewritten }: Entry, manifest?: KubeObject, live?: KubeObject): string | undefined {
  if (manifest === undefined || fingerprints.length > 1) {
    return 'is from a deploy that hasn\'t succeeded';
  }
  if (manifest.kind === 'Job' || (live && isVersioned(live))) {
    return undefined;
  }
  const isIntact = live && fingerprints.includes(fingerprintOf(live))
    && driftedFields(manifest, live).every((field) => rewritten?.includes(field));
  return isIntact ? undefined : `was ${live ? 'changed' : 'deleted'} since the last successful deploy`;
}
