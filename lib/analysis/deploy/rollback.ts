import { KubeObject, displayName, podTemplateOf } from '../objects';
import { gatesOf, isRunningJob } from '../status';
import { ObjectSet, analyzeUpdate, componentOf, followsRollout, idOf, namespaceOf, updateOf } from '../updates';
import { baselineOf } from './baseline';
import { isDisposable } from './disposable';
import type { Inventory } from './inventory';
import { isAutoscaler } from './order';
import { managerOf } from './ownership';
import { isWorkload } from './recognition';
import { SourceChart, driftedFields, fingerprintOf, isNamedByContent } from './record';
import { unrestored } from './round-trip';
import { unsafeChanges } from './safe-changes';
import { hasStarted } from './started';

/** The findings of `diff` that the way back must not have. */
const HARMFUL = ['data-loss', 'quorum-loss', 'rejected'];

/** Whether and how a failed deploy is taken back. */
export interface Rollback {
  /** The reasons against it. With any, nothing is rolled back. */
  readonly obstacles: string[];
  readonly charts: SourceChart[];
  /** The new Jobs whose command hasn't started, which are deleted first. */
  readonly unstarted: KubeObject[];
  /** The other new Jobs. They must end first, and their work remains. */
  readonly started: KubeObject[];
}

/** The cluster after a failed apply. */
export interface Aftermath extends Inventory {
  /** The cluster just before that apply. */
  readonly before: Inventory;
}

/** Decides by the changes and the Jobs. `unwellIn` checks whether the charts of the result were healthy. */
export function rollbackOf(now: Aftermath): Rollback {
  const { before, manifests, live } = now;
  const targets = before.own.map((record) => baselineOf(record, before));
  const missing = targets.filter((target): target is string => typeof target === 'string');
  if (missing.length > 0) {
    return { obstacles: missing, charts: [], unstarted: [], started: [] };
  }
  const charts = targets as SourceChart[];
  const previous = new ObjectSet(charts.flatMap(({ objects }) => objects));
  const update = updateOf(previous.all, manifests);
  const changed = [...update.added, ...update.removed, ...update.changes.filter(({ fields }) => fields.length > 0).map(({ after }) => after)];
  const existed = (object: KubeObject): boolean => before.live.get(idOf(object)) !== undefined;
  // the apply also runs a Job of the previous version again if it was gone
  const created = manifests.filter((job) => job.kind === 'Job' && !(previous.get(idOf(job)) && existed(job)));
  const jobs = created.flatMap((job) => live.get(idOf(job)) ?? []);
  const started = jobs.filter((job) => hasStarted(job, live));
  const applied = now.own.flatMap(({ entries }) => entries).filter(({ uid }) => uid).map(({ object }) => idOf(object));
  const gone = created.filter((job) => !live.get(idOf(job)))
    .filter((job) => job.spec.ttlSecondsAfterFinished !== undefined || applied.includes(idOf(job)));
  const rolledBack = [...previous.all, ...manifests.filter((object) => !previous.get(idOf(object)))];
  const deletedClaims = live.ofType('PersistentVolumeClaim').filter(({ metadata }) => metadata.deletionTimestamp);
  const obstacles = [
    ...changed.length === 0 ? ['the manifests are those of the last successful deploy'] : [],
    ...manifests.filter((object) => !previous.get(idOf(object)) && existed(object))
      .filter((object) => isWorkload(object) || driftedFields(object, before.live.get(idOf(object))!).length > 0)
      .map((object) => `${displayName(object)} existed before it joined the source`),
    ...changedByOthers(previous, now).map((object) => `${displayName(object)} was changed or deleted during this deploy`),
    ...[...started, ...gone].flatMap((job) => obstacleOf(job, manifests) ?? []),
    ...unsafeChanges(update, live, before.live),
    ...unrestored(update, previous, before.live),
    ...analyzeUpdate(manifests, rolledBack, { others: deletedClaims }).findings.filter(({ effect }) => HARMFUL.includes(effect))
      .map(({ object, message }) => `${displayName(object)}, on the way back: ${message}`),
  ];
  return { obstacles, charts, started, unstarted: jobs.filter((job) => isRunningJob(job) && !started.includes(job) && !existed(job)) };
}

/**
 * Returns the objects that a rollback would write or delete, and that are neither as they were nor as this run has
 * applied them. It may have deleted an autoscaler.
 */
function changedByOthers(previous: ObjectSet, { manifests, own, live, before }: Aftermath): KubeObject[] {
  const declared = new ObjectSet(manifests);
  // a field that differed before the apply is one that the cluster rewrites
  const isEdited = (object: KubeObject, found: KubeObject): boolean => driftedFields(object, found).some((field) =>
    driftedFields(declared.get(idOf(object)) ?? object, found).includes(field)
    && !driftedFields(object, before.live.get(idOf(object)) ?? object).includes(field));
  const isScaledUp = (object: KubeObject, found: KubeObject): boolean => !hasAutoscaler(found, live)
    && [object, declared.get(idOf(object)) ?? before.live.get(idOf(object))]
      .every((version) => found.spec?.replicas > version?.spec?.replicas);
  const entries = own.flatMap((record) => record.entries);
  const knownOf = (object: KubeObject): string[] =>
    entries.filter((entry) => idOf(entry.object) === idOf(object)).flatMap(({ fingerprints }) => fingerprints);
  const added = manifests.filter((object) =>
    !previous.get(idOf(object)) && live.get(idOf(object)) && isDisposable(object) && knownOf(object).length > 0);
  return [...previous.all, ...added].filter((object) => !isNamedByContent(object)).filter((object) => {
    const found = live.get(idOf(object));
    if (found === undefined) {
      return !isAutoscaler(object);
    }
    // nothing shows which fields of a new object the cluster rewrites
    const hasOtherFields = !added.includes(object) && (isEdited(object, found) || isScaledUp(object, found));
    return hasOtherFields || managerOf(found) !== undefined || !knownOf(object).includes(fingerprintOf(found));
  });
}

function hasAutoscaler(workload: KubeObject, live: ObjectSet): boolean {
  return live.all.some((one) => isAutoscaler(one) && namespaceOf(one) === namespaceOf(workload)
    && one.spec?.scaleTargetRef?.name === workload.metadata.name);
}

/** A Job of the library runs while the previous version serves, which therefore bears its work. These are the exceptions. */
function obstacleOf(job: KubeObject, manifests: KubeObject[]): string | undefined {
  const stopsPrevious = manifests.some((object) => object.spec?.strategy?.type === 'Recreate'
    && gatesOf(podTemplateOf(object)?.spec).some(({ name }) => job.metadata.name.startsWith(name.replace(/done$/, ''))));
  const isUnsafe = followsRollout(job) || stopsPrevious || componentOf(job) === undefined;
  return isUnsafe ? `${displayName(job)} has started, and the previous version may not work with its changes` : undefined;
}
