import { KubeObject, displayName, podTemplateOf } from '../objects';
import { hasEnded, isRunningJob } from '../status';
import { ObjectSet, componentOf, idOf, isKept, isVersioned, namespaceOf, targetsOfPod } from '../updates';
import { applicationOf } from './charts';
import { isDisposable } from './disposable';
import { constructOf } from './order';
import { managerOf } from './ownership';
import { ChartRecord, isRecorded } from './record';
import { hasStarted } from './started';

/** The types that may name a ConfigMap, and that a user may be unable to list. */
const OPTIONAL_USERS = ['ControllerRevision', 'CronJob', 'DaemonSet'];

/** The manifests that are to run, and what the cluster has. */
export interface Inventory {
  readonly manifests: KubeObject[];
  /** The records of their charts, and those of the other charts in their namespaces. */
  readonly own: ChartRecord[];
  readonly others: ChartRecord[];
  readonly live: ObjectSet;
  readonly unread: string[];
}

/** The objects that have left the manifests. */
export interface Leftovers {
  readonly prune: KubeObject[];
  /** The objects that remain, each with the reason if the user should know it. */
  readonly keep: Map<KubeObject, string | undefined>;
}

/** Decides what is pruned. Before the rollout, the pods that it will replace don't count as users of an object. */
export function leftoversOf(inventory: Inventory, isRolledOut: boolean): Leftovers {
  const { live, unread } = inventory;
  const removed = removedObjects(inventory);
  const withData = removed.filter((object) => ['Cluster', 'StatefulSet'].includes(object.kind) && reasonToKeep(object)).map(constructOf);
  const keep = new Map<KubeObject, string | undefined>();
  for (const object of removed.filter((one) => !isVersioned(one))) {
    const reason = reasonToKeep(object);
    const isBusy = object.kind === 'Job' && isRunningJob(object) && hasStarted(object, live);
    if (reason || isBusy || withData.includes(constructOf(object))) {
      keep.set(object, reason);
    }
  }
  const users = usersBeside(removed.filter((object) => !keep.has(object)), inventory);
  const current = users.filter(({ kind }) => kind !== 'ReplicaSet' && (kind !== 'Pod' || isRolledOut));
  const busy = users.filter(({ kind, metadata }) => kind === 'Job' && !metadata.ownerReferences && metadata.uid).map(constructOf);
  // a name with a digest is unique, so a search finds every kind of reference
  const specs = JSON.stringify(users.map(({ spec, data }) => spec ?? data));
  for (const object of removed.filter((one) => !keep.has(one))) {
    const user = isVersioned(object) ? undefined : current.find((one) => refersTo(one, object));
    const isNeeded = isVersioned(object)
      ? specs.includes(object.metadata.name) || OPTIONAL_USERS.some((type) => unread.includes(type))
      : componentOf(object) === 'job' && object.kind !== 'Job' && busy.includes(constructOf(object));
    if (user || isNeeded) {
      keep.set(object, user && `${displayName(user)} uses it`);
    }
  }
  return { prune: removed.filter((object) => !keep.has(object)), keep };
}

/** Returns the recorded objects that no chart has any more, and the old immutable ConfigMaps of the same applications. */
function removedObjects({ manifests, own, others, live }: Inventory): KubeObject[] {
  const ofOthers = others.flatMap(({ entries }) => entries.filter(({ isLeft }) => !isLeft).map(({ object }) => object));
  const wanted = new Set([...manifests, ...ofOthers].map(idOf));
  const recorded = own.flatMap(({ entries }) => entries).flatMap((entry) => {
    const object = live.get(idOf(entry.object));
    return object && isRecorded(entry, object) ? [object] : [];
  });
  const placeOf = (object: KubeObject): string => `${namespaceOf(object)}/${applicationOf(object)}`;
  const applications = new Set(manifests.filter(applicationOf).map(placeOf));
  const versions = live.ofType('ConfigMap').filter((object) => isVersioned(object) && object.immutable && applications.has(placeOf(object)));
  return [...new Set([...recorded, ...versions])]
    .filter((object) => !wanted.has(idOf(object)) && !managerOf(object) && !object.metadata.deletionTimestamp)
    // the Job of a Migration or a OneOffJob is the proof that it has run
    .filter((object) => !(runsOnce(object) && !isRunningJob(object)));
}

const runsOnce = (object: KubeObject): boolean => object.kind === 'Job' && componentOf(object) === 'job';

function reasonToKeep(object: KubeObject): string | undefined {
  if (object.metadata.namespace === undefined) {
    return 'it is cluster-wide';
  }
  if (!isDisposable(object)) {
    return 'it may hold data';
  }
  return isKept(object) && !runsOnce(object) ? 'an annotation excludes it from pruning' : undefined;
}

/** Returns the pods, and all that can create pods, as they are once the manifests are applied and `pruned` is deleted. */
function usersBeside(pruned: KubeObject[], { manifests, live }: Inventory): KubeObject[] {
  const byUid = new Map(live.all.map((object) => [object.metadata.uid, object]));
  const isPruned = (object?: KubeObject): boolean =>
    object !== undefined && (pruned.includes(object) || isPruned(byUid.get(object.metadata.ownerReferences?.[0]?.uid)));
  const declared = new ObjectSet(manifests);
  const running = [...live.workloads, ...live.ofType('ControllerRevision')]
    .filter((object) => !declared.get(idOf(object)) && !isPruned(object) && !object.metadata.deletionTimestamp)
    .filter((object) => object.kind === 'Job' ? isRunningJob(object) : !hasEnded(object));
  return [...manifests.filter(({ spec }) => spec), ...running];
}

function refersTo(user: KubeObject, object: KubeObject): boolean {
  return namespaceOf(user) === namespaceOf(object)
    && targetsOfPod(podTemplateOf(user)?.spec ?? {}).some(({ type, name }) => type === object.kind && name === object.metadata.name);
}
