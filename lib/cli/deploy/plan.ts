import { Inventory, Leftovers, leftoversOf, releasedReplicas } from '../../analysis/deploy';
import { KubeObject, commandLine, displayName } from '../../analysis/objects';
import { UpdateReport, acknowledge, analyzeUpdate, idOf, isControllerConfig, isVersioned, kubectl, listed, recallConflict } from '../../analysis/updates';
import type { Invocation } from '../command';
import { findingLines } from '../diff/text';
import { forTerminal } from '../escape';

/** The kinds that are no context for the rules of `diff`. */
const TRANSIENT = ['ConfigMap', 'ControllerRevision', 'Event', 'Job', 'Pod', 'ReplicaSet', 'Secret'];
/** Their warnings are about tools that prune before the rollout, or without showing it. */
const OF_PRUNING = ['key-removed', 'pods-stopped', 'recreated', 'service-removed'];

/** What a deploy changes and deletes, and the findings of `diff` for that. */
export interface Plan extends UpdateReport, Leftovers {}

/** Compares the manifests with the cluster. The record has the objects that have left them. */
export function planOf(inventory: Inventory, options: Invocation['options']): Plan {
  const { manifests, own, live } = inventory;
  const serverSide = options['server-side'];
  const leftovers = leftoversOf(inventory, false);
  const accepted = new Set(own.flatMap(({ entries }) => entries).filter(({ isLeft }) => isLeft).map(({ object }) => idOf(object)));
  const removed = [...leftovers.prune, ...leftovers.keep.keys()].filter((object) => !isVersioned(object) && !accepted.has(idOf(object)));
  const previous = new Set([...manifests.flatMap((object) => live.get(idOf(object)) ?? []), ...removed]);
  const others = live.all.filter((object) => !previous.has(object) && (!TRANSIENT.includes(object.kind) || isControllerConfig(object)));
  const { findings, objects } = analyzeUpdate([...previous], manifests, { serverSide, others });
  const wasRecalled = (object: KubeObject): boolean => recallConflict(object, live.get(idOf(object))) !== undefined;
  const released = (serverSide ? manifests.filter(wasRecalled) : releasedReplicas(manifests, live)).map(idOf);
  const isFirst = previous.size === 0;
  const relevant = findings
    .filter(({ rule, object }) => !(rule === 'replicas-reset' && released.includes(idOf(object))))
    .filter(({ rule, severity, object }) => !(OF_PRUNING.includes(rule) && severity === 'warning' && removed.includes(live.get(idOf(object))!)))
    .filter(({ rule, object }) => !(OF_PRUNING.includes(rule) && leftovers.keep.has(live.get(idOf(object))!)))
    .filter(({ severity }) => !(isFirst && severity === 'note'));
  return { ...leftovers, findings: acknowledge(relevant, options.allow), objects: objects.filter(({ action }) => action !== 'removed') };
}

/** Formats a plan. `flags` select the cluster in the commands that it suggests. */
export function planText({ objects, findings, prune, keep }: Plan, manifests: KubeObject[], flags: string[], listsAll: boolean): string {
  const forCluster = (line: string): string => line.replace(/(?<=^|\$\()kubectl/g, () => commandLine('kubectl', ...flags));
  const added = objects.filter(({ action }) => action === 'added');
  const shown = added.length < manifests.length || listsAll ? objects : [];
  const lines = [
    `Plan: ${added.length} to add, ${objects.length - added.length} to change, ${prune.length} to delete`,
    ...shown.map(({ action, object, fields }) => action === 'added' ? `  + ${displayName(object)}` : `  ~ ${displayName(object)}: ${listed(fields)}`),
    ...prune.map((object) => `  - ${displayName(object)}`),
    ...[...keep].filter(([, reason]) => reason).map(([object, reason]) =>
      `  ! ${displayName(object)} has left the manifests, and remains because ${reason}. To delete it: ${forCluster(kubectl('delete', object))}`),
  ];
  return [...lines.map(forTerminal), '', ...findingLines(findings.map((found) => ({ ...found, commands: found.commands?.map(forCluster) })))].join('\n');
}
