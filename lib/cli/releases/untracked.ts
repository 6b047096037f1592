import { Inventory, Owners, currentEntries, isRecorded, refersTo } from './rules';
import { KubeObject, ObjectSet, idOf, isVersioned } from '../../analysis/objects';
import { LAST_APPLIED, wasApplied } from '../../analysis/updates';
import { RELATED, WITH_DATA, ofSameApplication, resourceOf } from '../cluster';

/** The objects beside the manifests that the gate must consider, although nothing proves that they have left them. */
export interface Untracked {
  /** Those that `diff --cluster` would count as removed, and that no plan has reported yet. */
  readonly unreported: KubeObject[];
  /** Those with data that another file or chart of the same app has, while the source adds one of their kind. */
  readonly replaced: KubeObject[];
  /** Those that nothing links to any source. */
  readonly unrelated: KubeObject[];
}

/** Finds the untracked objects in the cluster, with or without a record. None of them is ever pruned. */
export function untrackedIn(inventory: Inventory): Untracked {
  const { manifests, own, others, elsewhere, live } = inventory;
  const [declared, owners] = [new ObjectSet(manifests), new Owners(inventory)];
  const entries = new Map(own.flatMap((record) => record.entries).map((entry) => [idOf(entry.object), entry]));
  const candidates = live.all.filter((object) => RELATED.includes(resourceOf(object)) && !declared.get(idOf(object))
    && isFromManifest(object) && !manifests.some((user) => refersTo(user, object)));
  const related = ofSameApplication(candidates, manifests, manifests.flatMap((object) => live.get(idOf(object)) ?? []));
  const unknown = candidates.filter((object) => {
    const entry = entries.get(idOf(object));
    return owners.of(object).length === 0 && !(entry && (entry.isLeft || isRecorded(entry, object)));
  });
  const unreported = unknown.filter((object) => related.includes(object) || entries.has(idOf(object)));
  const ofPredecessors = others.map((record) => currentEntries(record).map(({ object }) => idOf(object)))
    .filter((ids) => declared.workloads.some((workload) => ids.includes(idOf(workload)))).flat();
  const addedKinds = manifests.filter((object) => !live.get(idOf(object))).map(({ kind }) => kind);
  const replaced = related.filter((object) => WITH_DATA.includes(object.kind) && addedKinds.includes(object.kind)
    && (elsewhere.has(idOf(object)) || ofPredecessors.includes(idOf(object))));
  return { unreported, replaced, unrelated: unknown.filter((object) => !unreported.includes(object)) };
}

/** The programs of this library apply objects too. */
function isFromManifest(object: KubeObject): boolean {
  const { namespace, annotations, managedFields = [], deletionTimestamp } = object.metadata;
  const isOfTool = annotations?.[LAST_APPLIED]
    || managedFields.some(({ manager }: any) => /^(kubectl|helm)$/.test(manager));
  return !!namespace && !deletionTimestamp && !!isOfTool && wasApplied(object) && !isVersioned(object);
}
