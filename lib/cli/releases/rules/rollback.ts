import {
  KubeObject, ObjectSet, componentOf, displayName, followsRollout, idOf, namespaceOf, podTemplateOf,
} from '../../../analysis/objects';
import { ConstructStatus, Snapshot, gatesOf, isRunningJob, statusOf } from '../../progress/diagnosis';
import { analyzeUpdate, updateOf } from '../../../analysis/updates';
import { asRead } from './as-read';
import type { Aftermath, Inventory } from './inventory';
import { dataChanges } from './new-version';
import { isAutoscaler } from './order';
import { holds, managerOf } from './ownership';
import { isWorkload } from './recognition';
import { ChartRecord, SourceChart, currentEntries, fingerprintOf, isNamedByContent, isRecorded } from './record';
import { unsafeChanges } from './safe-changes';
import { hasStarted } from './started';

/** The findings of `diff` that the way back must not have. */
const HARMFUL = ['data-loss', 'quorum-loss', 'rejected'];
/** The causes of a wait while a healthy workload gets another pod. */
const SCALING = ['rollout', 'starting'];

/** Whether and how a failed deploy is taken back. */
export interface Rollback {
  /** The reasons against it. With any, nothing is rolled back. */
  readonly obstacles: string[];
  /** The objects as they were just before the apply, and those of them that the rollback applies. */
  readonly previous: ObjectSet;
  readonly restored: KubeObject[];
  /** The new Jobs whose command hasn't started, which are deleted first. */
  readonly unstarted: KubeObject[];
  /** The other new Jobs. Their work remains. */
  readonly started: KubeObject[];
  /** The Jobs and rollouts that must end first. */
  readonly awaited: KubeObject[];
}

/** Decides by the changes, and by what has run. `unwellIn` checks whether the previous objects were healthy. */
export function rollbackOf(now: Aftermath): Rollback {
  const { before, manifests, live, applied } = now;
  const declared = new ObjectSet(manifests);
  const read = new Set([
    ...manifests.flatMap((object) => before.live.get(idOf(object)) ?? []),
    ...before.own.flatMap((record) => recordedIn(record, before)),
  ]);
  const previous = new ObjectSet([...read].map((object) => {
    const next = declared.get(idOf(object));
    const isScaled = next && hasAutoscaler(object, before.live);
    return asRead(object, isScaled ? { ...next, spec: { ...next.spec, replicas: undefined } } : next);
  }));
  // after a plain apply, no record names the settings of a database
  const settings = before.live.ofType('ConfigMap').filter((object) => !read.has(object));
  const update = updateOf([...read], manifests, { others: settings });
  const changed = update.changes.filter(({ fields }) => fields.length > 0).map(({ after }) => after);
  const restored = [...changed, ...update.removed.filter(isAutoscaler)].filter(({ kind }) => kind !== 'Job')
    .map((object) => previous.get(idOf(object))!);
  const added = manifests.filter((object) => !previous.get(idOf(object)));
  const created = added.filter(({ kind }) => kind === 'Job');
  const jobs = created.flatMap((job) => live.get(idOf(job)) ?? []);
  const started = jobs.filter((job) => hasStarted(job, live));
  const gone = created.filter((job) => !live.get(idOf(job)))
    .filter((job) => job.spec.ttlSecondsAfterFinished !== undefined || applied.get(idOf(job)));
  const kept = manifests.filter((object) => !restored.includes(previous.get(idOf(object))!));
  const rolledBack = [...new Set([...restored, ...kept, ...previous.all.filter((one) => !declared.get(idOf(one)))])];
  const deletedClaims = live.ofType('PersistentVolumeClaim').filter(({ metadata }) => metadata.deletionTimestamp);
  const { reasons, undecided } = dataChanges(update, now);
  const isFirst = !previous.all.some((object) => isWorkload(object) || object.kind === 'Job');
  const obstacles = isFirst ? ['no earlier version was running'] : [
    ...restored.length + added.length === 0 ? ['this deploy has changed nothing'] : [],
    ...manifests.filter((object) => (added.includes(object) || !kept.includes(object)) && wasEdited(object, now))
      .map((object) => `${displayName(object)} was changed or deleted during this deploy`),
    ...[...started, ...gone].flatMap((job) => obstacleOf(job, manifests) ?? []),
    ...reasons,
    ...unsafeChanges(update),
    ...analyzeUpdate(manifests, rolledBack, { others: [...settings, ...deletedClaims] }).findings
      .filter(({ effect }) => HARMFUL.includes(effect))
      // this warns of data that no pod keeps anyway
      .filter(({ rule, severity }) => !(rule === 'volume-replaced' && severity === 'warning'))
      .map(({ object, message }) => `${displayName(object)}, on the way back: ${message}`),
  ];
  const unstarted = jobs.filter((job) => isRunningJob(job) && !started.includes(job));
  const awaited = [...started.filter(isRunningJob), ...undecided];
  return { obstacles, previous, restored, started, unstarted, awaited };
}

/** Returns a chart with the objects that it has after a rollback. */
export function chartBefore(
  chart: SourceChart, record: ChartRecord, before: Inventory, previous: ObjectSet,
): SourceChart {
  const ids = new Set([...chart.objects, ...recordedIn(record, before)].map(idOf));
  const files = new Map([...chart.files ?? []].filter(([id]) => before.live.get(id)));
  record.entries.filter((entry) => entry.files && ids.has(idOf(entry.object)) && !files.has(idOf(entry.object)))
    .forEach((entry) => files.set(idOf(entry.object), entry.files!));
  const objects = [...ids].flatMap((id) => previous.get(id) ?? []);
  return { ...chart, objects, files, workloads: record.workloads ?? chart.workloads };
}

/** Returns the constructs of manifests that weren't healthy in a snapshot. */
export function unwellIn(snapshot: Snapshot, manifests: KubeObject[]): string[] {
  const declared = manifests.filter(({ kind }) => kind !== 'Job');
  const isHealthy = ({ diagnoses, pods }: ConstructStatus): boolean =>
    diagnoses.every(({ state, cause }) => state === 'done' || (SCALING.includes(cause) && Boolean(pods?.ready)));
  return statusOf({ ...snapshot, declared, rewritten: declared.map(idOf) }).constructs
    .filter((construct) => !isHealthy(construct)).map(({ namespace, name }) => `${namespace}/${name}`);
}

function recordedIn(record: ChartRecord, { live, elsewhere }: Inventory): KubeObject[] {
  return currentEntries(record).flatMap((entry) => {
    const found = live.get(idOf(entry.object));
    return found && isRecorded(entry, found) && holds(record, entry, found) && !elsewhere.has(idOf(found)) ? found : [];
  });
}

/** Whether another client has changed an object since its apply. */
function wasEdited(manifest: KubeObject, { applied, live }: Aftermath): boolean {
  const [left, found] = [applied, live].map((objects) => objects.get(idOf(manifest)));
  if (left === undefined || isNamedByContent(manifest)) {
    return false;
  }
  if (found === undefined || managerOf(found) || fingerprintOf(found) !== fingerprintOf(left)) {
    return true;
  }
  const [rewritten, drifted] = [left, found].map((object) => updateOf([object], [manifest]).changes[0]?.fields ?? []);
  return drifted.some((field) =>
    !rewritten.includes(field) && !(field === 'spec.replicas' && hasAutoscaler(found, live)));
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
