import { KubeObject, ObjectSet, differences, hookOf, idOf, inNamespace, typeOf } from '../objects';
import type { PluginBehaviour } from '../reachability';
import { isLive, lastApplied } from './apply/last-applied';
import { merged } from './apply/merge';
import { fill } from './apply/pod-defaults';
import { recallConflict } from './apply/recall';
import { stored } from './apply/stored';
import { createdByCluster } from './cluster-objects';

/** How manifests are applied. */
export interface UpdateOptions {
  /** The namespace of objects without one. */
  readonly namespace?: string;
  /** Whether the apply is server-side. */
  readonly serverSide?: boolean;
  readonly networkPlugin?: PluginBehaviour;
  /** Other objects in the cluster, which remain as they are. */
  readonly others?: KubeObject[];
}

/** An object that exists before and after an update. */
export interface Change {
  readonly type: string;
  /** The object as the API server stores it. */
  readonly before: KubeObject;
  /** The object after the apply, if the API server accepts it. */
  readonly after: KubeObject;
  /** The previous manifest, without defaults. */
  readonly applied: KubeObject;
  /** The new manifest, without defaults. */
  readonly manifest: KubeObject;
  /** The paths of the fields that change. */
  readonly fields: string[];
  /** Undefined unless the object is from a cluster. */
  readonly status?: any;
  /** Whether the apply is server-side, and changes `replicas` after the controller has scaled. */
  readonly conflictsWithRecall?: boolean;
}

/** The input of all rules. */
export interface Update {
  readonly before: ObjectSet;
  readonly after: ObjectSet;
  readonly changes: Change[];
  readonly added: KubeObject[];
  /** The added objects and the new or changed hooks, each with its manifest. */
  readonly created: Pick<Change, 'manifest' | 'after'>[];
  readonly removed: KubeObject[];
  /** Objects that Helm or Argo CD create for each update. */
  readonly hooks: KubeObject[];
  /** Existing objects that a hook of the same name replaces in this update. */
  readonly replacedByHooks: KubeObject[];
  /** Whether a hook differs from its previous manifest. */
  readonly hooksChange: boolean;
  /** Definitions that a later, different definition overwrites. */
  readonly overwritten: KubeObject[];
  readonly serverSide: boolean;
  readonly networkPlugin?: PluginBehaviour;
}

/** Whether a hook runs in an update, as opposed to those for the installation, tests and deletion. */
export const runsInUpdate = (hook: KubeObject): boolean => /upgrade|Sync\b/.test(hookOf(hook)!);

/** Simulates the apply of manifests over previous manifests, or over objects from a cluster. */
export function updateOf(previous: KubeObject[], manifests: KubeObject[], options: UpdateOptions = {}): Update {
  const { namespace, serverSide = false, networkPlugin, others = [] } = options;
  const [exported, given] = [previous, manifests].map((objects) => objects.map((object) => inNamespace(object, namespace)));
  const automatic = new Set([exported, given].flatMap((objects) => [...createdByCluster(objects)]));
  const later = given.filter((object) => !automatic.has(object));
  const next = new Map(later.map((object) => [idOf(object), object]));
  const old = new Map(exported.filter((object) => object.metadata.name && (!automatic.has(object) || next.has(idOf(object))))
    .map((object) => [idOf(object), object]));
  [...old].filter(([id, object]) => isDeletedHook(object) && next.has(id) && !hookOf(next.get(id)!)).forEach(([id]) => old.delete(id));
  const regular = [...next].filter(([, object]) => !hookOf(object));
  const changes = regular.filter(([id]) => old.has(id)).map(([id, manifest]) => changeOf(old.get(id)!, manifest, serverSide));
  const added = regular.filter(([id]) => !old.has(id)).map(([, object]) => stored(object));
  const removed = [...old].filter(([id, object]) => !next.has(id) && !hookOf(object)).map(([, object]) => stored(object));
  const hooks = [...next.values()].filter(hookOf).map(stored);
  const unchanged = others.map(stored);
  return {
    before: new ObjectSet([...changes.map(({ before }) => before), ...removed, ...hooks, ...unchanged]),
    after: new ObjectSet([...changes.map(({ after }) => after), ...added, ...hooks, ...unchanged]),
    overwritten: later.filter((object) => object.metadata.name
      && differences(object, next.get(idOf(object))).some((field) => field !== 'metadata.namespace')),
    replacedByHooks: hooks.filter((hook) => old.has(idOf(hook)) && replaces(hook, old.get(idOf(hook))!))
      .map((hook) => stored(old.get(idOf(hook))!)),
    hooksChange: hooks.map(idOf).some((id) => old.has(id) && changeOf(old.get(id)!, next.get(id)!, serverSide).fields.length > 0),
    created: [...next].filter(([id, object]) => !old.has(id) || (hookOf(object) && differences(old.get(id), object).length > 0))
      .filter(([, object]) => !hookOf(object) || runsInUpdate(object)).map(([, manifest]) => ({ manifest, after: stored(manifest) })),
    changes, added, removed, hooks, serverSide, networkPlugin,
  };
}

/** Whether a manifest is that of a hook that is deleted when it has run. */
function isDeletedHook(object: KubeObject): boolean {
  const { annotations } = object.metadata;
  return !isLive(object) && /succeeded/i.test(annotations?.['argocd.argoproj.io/hook-delete-policy']
    ?? annotations?.['helm.sh/hook-delete-policy'] ?? '');
}

/** By default, a hook is deleted before it is created again. Helm also deletes an object that leaves the release to become a hook. */
function replaces(hook: KubeObject, previous: KubeObject): boolean {
  const { annotations } = hook.metadata;
  const policy = annotations!['argocd.argoproj.io/hook-delete-policy'] ?? annotations!['helm.sh/hook-delete-policy'];
  const leavesRelease = !hookOf(previous) && annotations!['helm.sh/hook'] && previous.metadata.annotations?.['helm.sh/resource-policy'] !== 'keep';
  return leavesRelease || (runsInUpdate(hook) && (policy === undefined || /before/i.test(policy)));
}

function changeOf(previous: KubeObject, manifest: KubeObject, serverSide: boolean): Change {
  const [type, before, applied] = [typeOf(manifest), stored(previous), lastApplied(previous)];
  // an apply always sends annotations, so those of controllers remain
  const metadata = { ...manifest.metadata, annotations: { ...manifest.metadata.annotations } };
  const after = stored(merged(before, applied, { ...manifest, metadata }));
  if (type === 'Service' && after.spec.type !== 'ExternalName') {
    fill(after.spec, { clusterIP: before.spec.clusterIP, ipFamilies: before.spec.ipFamilies });
  }
  // the patch strategy `retainKeys`
  if (type === 'Deployment' && !serverSide && after.spec.strategy.type === 'Recreate' && !manifest.spec?.strategy?.rollingUpdate) {
    delete after.spec.strategy.rollingUpdate;
  }
  const fields = differences(before, after, '', type === 'StatefulSet' || type === 'DaemonSet')
    .filter((field) => !['apiVersion', 'metadata.namespace'].includes(field));
  const conflictsWithRecall = serverSide && recallConflict(manifest, previous) !== undefined;
  return { type, before, after, applied, manifest, fields, conflictsWithRecall, status: isLive(previous) ? previous.status ?? {} : undefined };
}
