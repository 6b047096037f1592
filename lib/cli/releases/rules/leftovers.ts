import {
  CALLED_BY_API_SERVER, KubeObject, ObjectSet, componentOf, dependenciesOf, displayName, idFor, idOf, isVersioned,
  namespaceOf, podTemplateOf, selects, targetsOfPod,
} from '../../../analysis/objects';
import { OPERATOR_CLUSTER, hasEnded, isRunningJob } from '../../progress/diagnosis';
import { isKept, lastApplied } from '../../../analysis/updates';
import { isDisposable } from './disposable';
import type { Inventory } from './inventory';
import { constructOf } from './order';
import { Owners, adopterOf, holds, managerOf } from './ownership';
import { applicationOf, currentEntries, isRecorded } from './record';
import { hasStarted } from './started';

/** The types that may name a ConfigMap, and that a user may be unable to list. */
const OPTIONAL_USERS = ['ControllerRevision', 'CronJob', 'DaemonSet'];
/** Kubernetes would delete these with their owner. */
const WITH_DATA = ['PersistentVolumeClaim', 'Secret', 'StatefulSet', OPERATOR_CLUSTER];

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
  const withData = removed.filter((object) => ['Cluster', 'StatefulSet'].includes(object.kind) && reasonToKeep(object, inventory)).map(constructOf);
  const called = calledByApiServer(removed, inventory);
  const whole = [...withData, ...[...called.keys()].filter(podTemplateOf).map(constructOf)];
  const keep = new Map<KubeObject, string | undefined>();
  for (const object of removed.filter((one) => !isVersioned(one))) {
    const reason = reasonToKeep(object, inventory) ?? called.get(object);
    const isBusy = object.kind === 'Job' && isRunningJob(object) && hasStarted(object, live);
    if (reason || isBusy || whole.includes(constructOf(object))) {
      keep.set(object, reason);
    }
  }
  const users = usersBeside(removed.filter((object) => !keep.has(object)), inventory);
  const current = users.filter(({ kind }) => kind !== 'ReplicaSet' && (kind !== 'Pod' || isRolledOut));
  const busy = users.filter(({ kind, metadata }) => kind === 'Job' && metadata.uid).map(partOf);
  // a name with a digest is unique, so a search finds every kind of reference
  const specs = JSON.stringify(users.map(({ spec, data }) => spec ?? data));
  // no label shows which objects belong to these
  const plain = new ObjectSet([...keep.keys()]).workloads.filter((object) => !componentOf(object));
  for (const object of removed.filter((one) => !keep.has(one))) {
    const user = isVersioned(object) ? undefined
      : current.find((one) => refersTo(one, object)) ?? plain.find((one) => selectsPodsOf(object, one));
    const isNeeded = isVersioned(object)
      ? specs.includes(object.metadata.name) || OPTIONAL_USERS.some((type) => unread.includes(type))
      : componentOf(object) && !object.kind.endsWith('Job') && busy.includes(partOf(object));
    if (user || isNeeded) {
      keep.set(object, user && `${displayName(user)} uses it`);
    }
  }
  keepDependencies(removed, keep, inventory);
  keepRights(removed, keep, inventory);
  return { prune: removed.filter((object) => !keep.has(object)), keep };
}

/** Whether Kubernetes deletes an object with another. */
export function isOwnedBy({ metadata }: KubeObject, owner: KubeObject): boolean {
  return metadata.ownerReferences?.some(({ uid }: any) => uid === owner.metadata.uid) ?? false;
}

/**
 * Returns data, or an object of any source, that Kubernetes would delete with an object. The claims that a pod owns are
 * scratch space. A mark proves nothing here, because controllers copy labels to their dependents.
 */
function neededDependent(owner: KubeObject, { manifests, others, elsewhere, live }: Inventory): KubeObject | undefined {
  const family = new Set([owner]);
  for (const member of family) {
    live.all.filter((one) => one.kind !== 'Pod' && isOwnedBy(one, member)).forEach((one) => family.add(one));
  }
  const recorded = others.flatMap(currentEntries).map(({ object }) => object);
  const needed = new Set([...[...live.ofType(...WITH_DATA), ...manifests, ...recorded].map(idOf), ...elsewhere.keys()]);
  return [...family].find((one) => one !== owner && needed.has(idOf(one)));
}

/** Webhooks and APIs are never pruned, and fail requests without their servers. Returns these, each with the reason. */
function calledByApiServer(removed: KubeObject[], { manifests, live }: Inventory): Map<KubeObject, string> {
  const called = new Map<KubeObject, string>();
  for (const caller of removed.filter(({ kind }) => CALLED_BY_API_SERVER.includes(kind))) {
    const ids = dependenciesOf(caller).map(({ type, namespace = '', name }) => idFor(type, namespace, name));
    for (const service of ids.flatMap((id) => live.get(id) ?? [])) {
      const serves = (workload: KubeObject): boolean => selectsPodsOf(service, workload);
      const servers = manifests.some(serves) ? [] : removed.filter(serves);
      [service, ...servers].forEach((object) => called.set(object, `${displayName(caller)} uses it`));
    }
  }
  return called;
}

/** Whether a plain ConfigMap has content that its manifest wouldn't restore. */
function wasWrittenTo(object: KubeObject): boolean {
  return object.kind === 'ConfigMap' && !componentOf(object) && ['data', 'binaryData'].some((field) => {
    const declared = lastApplied(object)[field];
    return Object.entries(object[field] ?? {}).some(([key, value]) => value !== (declared?.[key] ?? ''));
  });
}

/** An object that remains keeps what it needs, as a certificate needs its issuer. */
function keepDependencies(removed: KubeObject[], keep: Leftovers['keep'], { manifests, live }: Inventory): void {
  const declared = new ObjectSet(manifests);
  const pruned = new ObjectSet(removed.filter((object) => !keep.has(object)));
  const others = live.all.filter((one) => !declared.get(idOf(one)) && !pruned.get(idOf(one))
    && !pruned.all.some((owner) => isOwnedBy(one, owner)));
  for (const user of [...manifests, ...others].filter(({ spec }) => spec)) {
    dependenciesOf(user)
      .flatMap(({ type, namespace, name }) => pruned.get(idFor(type, namespace ?? namespaceOf(user), name)) ?? [])
      .forEach((object) => keep.set(object, `${displayName(user)} uses it`));
  }
}

/** A removed ServiceAccount that remains keeps its bindings, and a binding outside of the manifests keeps its Role. */
function keepRights(removed: KubeObject[], keep: Leftovers['keep'], { manifests, live }: Inventory): void {
  const names = (binding: KubeObject, object: KubeObject): boolean => [binding.roleRef ?? [], binding.subjects ?? []].flat()
    .some(({ kind, name, namespace }) => idFor(kind, namespace || namespaceOf(binding), name) === idOf(object));
  const isPruned = (object: KubeObject): boolean => removed.includes(object) && !keep.has(object);
  const keepFor = (object: KubeObject, user?: KubeObject) => user && keep.set(object, `${displayName(user)} uses it`);
  const declared = new ObjectSet(manifests);
  const bindings = live.ofType('RoleBinding').filter((binding) => !declared.get(idOf(binding)));
  for (const binding of bindings.filter(isPruned)) {
    keepFor(binding, live.ofType('ServiceAccount').find((account) => keep.has(account) && names(binding, account)));
  }
  for (const role of live.ofType('Role').filter(isPruned)) {
    keepFor(role, bindings.find((binding) => !isPruned(binding) && names(binding, role)));
  }
}

/** Returns the objects that an earlier plan has reported as removed, and that can't be pruned for lack of proof. */
export function reportedIn({ manifests, own, live }: Inventory): KubeObject[] {
  const declared = new ObjectSet(manifests);
  return own.flatMap(({ entries }) => entries).filter(({ object, isLeft, uid }) => isLeft && !uid && !declared.get(idOf(object)))
    .filter(({ fingerprints }) => fingerprints.length === 0).flatMap(({ object }) => live.get(idOf(object)) ?? []);
}

/** Returns the recorded objects that no chart has any more, and the old immutable ConfigMaps of the same applications. */
function removedObjects(inventory: Inventory): KubeObject[] {
  const { manifests, own, live } = inventory;
  const [wanted, owners] = [new Set(manifests.map(idOf)), new Owners(inventory)];
  const recorded = own.flatMap((record) => record.entries.flatMap((entry) => {
    const object = live.get(idOf(entry.object));
    return object && isRecorded(entry, object) && holds(record, entry, object) ? [object] : [];
  }));
  const placeOf = (object: KubeObject): string => `${namespaceOf(object)}/${applicationOf(object)}`;
  const applications = new Set(manifests.filter(applicationOf).map(placeOf));
  const versions = live.ofType('ConfigMap').filter((object) => isVersioned(object) && object.immutable && applications.has(placeOf(object)));
  return [...new Set([...recorded, ...versions])]
    .filter((object) => !wanted.has(idOf(object)) && owners.of(object).length === 0 && !managerOf(object) && !object.metadata.deletionTimestamp)
    // the Job of a Migration or a OneOffJob is the proof that it has run
    .filter((object) => !(runsOnce(object) && !isRunningJob(object)));
}

const partOf = (object: KubeObject): string => `${constructOf(object)}/${componentOf(object)}`;

/** Whether a CronJob has a run in progress, which must outlive it. */
export function hasRunningJob({ kind, metadata: { uid } }: KubeObject, live: ObjectSet): boolean {
  return kind === 'CronJob' && live.ofType('Job')
    .some((job) => job.metadata.ownerReferences?.[0]?.uid === uid && isRunningJob(job) && hasStarted(job, live));
}

const runsOnce = (object: KubeObject): boolean => object.kind === 'Job' && componentOf(object) === 'job';

function reasonToKeep(object: KubeObject, inventory: Inventory): string | undefined {
  if (object.metadata.namespace === undefined) {
    return 'it is cluster-wide';
  }
  if (!isDisposable(object) || wasWrittenTo(object)) {
    return 'it may hold data';
  }
  if (adopterOf(object)) {
    return `${adopterOf(object)} has it too`;
  }
  const dependent = neededDependent(object, inventory);
  if (dependent) {
    return `${displayName(dependent)} would be deleted with it`;
  }
  return isKept(object) && !runsOnce(object) ? 'an annotation excludes it from pruning' : undefined;
}

/** Returns the pods, and all that can create pods, as they are once the manifests are applied and `pruned` is deleted. */
function usersBeside(pruned: KubeObject[], { manifests, live }: Inventory): KubeObject[] {
  const byUid = new Map(live.all.map((object) => [object.metadata.uid, object]));
  const isPruned = (object: KubeObject): boolean => {
    const owner = byUid.get(object.metadata.ownerReferences?.[0]?.uid);
    return pruned.includes(object) || (owner !== undefined && isPruned(owner) && !hasRunningJob(owner, live));
  };
  const declared = new ObjectSet(manifests);
  const running = [...live.workloads, ...live.ofType('ControllerRevision')]
    .filter((object) => !declared.get(idOf(object)) && !isPruned(object) && !object.metadata.deletionTimestamp)
    .filter((object) => object.kind === 'Job' ? isRunningJob(object) : !hasEnded(object));
  return [...manifests.filter(({ spec }) => spec), ...running];
}

/** Whether an object, such as a Service, a policy or a budget, is for the pods of a workload, and not for all pods. */
export function selectsPodsOf(object: KubeObject, workload: KubeObject): boolean {
  const { kind, spec } = object;
  const selector = kind === 'Service' ? { matchLabels: spec?.selector } : spec?.podSelector ?? spec?.selector;
  return namespaceOf(object) === namespaceOf(workload) && !podTemplateOf(object)
    && !selects(selector, {}) && selects(selector, podTemplateOf(workload)?.metadata?.labels);
}

/** Whether the pods of a workload need an object. */
export function refersTo(user: KubeObject, object: KubeObject): boolean {
  return namespaceOf(user) === namespaceOf(object)
    && targetsOfPod(podTemplateOf(user)?.spec ?? {}).some(({ type, name }) => type === object.kind && name === object.metadata.name);
}
