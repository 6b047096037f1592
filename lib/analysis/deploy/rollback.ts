import { KubeObject, displayName, podTemplateOf } from '../objects';
import { gatesOf, isRunningJob } from '../status';
import { ObjectSet, analyzeUpdate, componentOf, followsRollout, idOf, updateOf } from '../updates';
import type { SourceChart } from './charts';
import type { Inventory } from './leftovers';
import { constructOf } from './order';
import { targetOf } from './record';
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

/** `brokenBefore`: the constructs that have failed, if all of them were unwell before the apply. */
export function rollbackOf({ manifests, own, live }: Inventory, brokenBefore: string[] = []): Rollback {
  const targets = own.map((record) => targetOf(record, live));
  const missing = targets.filter((target): target is string => typeof target === 'string');
  if (missing.length > 0) {
    return { obstacles: missing, charts: [], unstarted: [], started: [] };
  }
  const charts = own.map(({ name, namespace }, i) => ({ name, namespace, objects: targets[i] as KubeObject[] }));
  const previous = new ObjectSet(charts.flatMap(({ objects }) => objects));
  const update = updateOf(previous.all, manifests);
  const changed = [...update.added, ...update.removed, ...update.changes.filter(({ fields }) => fields.length > 0).map(({ after }) => after)];
  // these include the Jobs of earlier runs that didn't succeed
  const jobs = own.flatMap(({ entries }) => entries).filter(({ object, isLeft }) => object.kind === 'Job' && !isLeft && !previous.get(idOf(object)))
    .flatMap(({ object }) => live.get(idOf(object)) ?? []);
  const started = jobs.filter((job) => hasStarted(job, live));
  const expired = update.added.filter((job) => job.spec.ttlSecondsAfterFinished !== undefined && !live.get(idOf(job)));
  const isUnrelated = brokenBefore.length > 0 && !changed.some((object) => brokenBefore.includes(constructOf(object)));
  const rolledBack = [...previous.all, ...manifests.filter((object) => !previous.get(idOf(object)))];
  const obstacles = [
    ...changed.length === 0 ? ['the manifests are those of the last successful deploy'] : [],
    ...changed.length > 0 && isUnrelated ? [`${brokenBefore.join(', ')} had a problem before this deploy, which doesn't change it`] : [],
    ...[...started, ...expired].flatMap((job) => obstacleOf(job, manifests) ?? []),
    ...unsafeChanges(update, live),
    ...analyzeUpdate(manifests, rolledBack).findings.filter(({ effect }) => HARMFUL.includes(effect))
      .map(({ object, message }) => `${displayName(object)}, on the way back: ${message}`),
  ];
  return { obstacles, charts, started, unstarted: jobs.filter((job) => isRunningJob(job) && !started.includes(job)) };
}

/** A Job of the library runs while the previous version serves, which therefore bears its work. These are the exceptions. */
function obstacleOf(job: KubeObject, manifests: KubeObject[]): string | undefined {
  const stopsPrevious = manifests.some((object) => object.spec?.strategy?.type === 'Recreate'
    && gatesOf(podTemplateOf(object)?.spec).some(({ name }) => job.metadata.name.startsWith(name.replace(/done$/, ''))));
  const isUnsafe = followsRollout(job) || stopsPrevious || componentOf(job) === undefined;
  return isUnsafe ? `${displayName(job)} has started, and the previous version may not work with its changes` : undefined;
}
