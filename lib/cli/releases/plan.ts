import {
  Inventory, Leftovers, isDisposable, isMigration, isOwnField, isWorkload, leftoversOf, releasedReplicas,
  replacedMigrations, summaryOf,
} from './rules';
import { KubeObject, commandLine, differences, displayName, idOf, isVersioned } from '../../analysis/objects';
import { hasFailed } from '../progress/diagnosis';
import {
  Finding, LAST_APPLIED, UpdateReport, acknowledge, analyzeUpdate, finding, kubectl, lastApplied, recallConflict,
  remnantsOf,
} from '../../analysis/updates';
import { isContext } from '../cluster';
import { findingLines } from '../manifests';
import { forTerminal } from '../terminal';
import type { ReleaseOptions } from './options';
import { Untracked, untrackedIn } from './untracked';

/** The kinds that are no context for the rules of `diff`. */
const TRANSIENT = ['ControllerRevision', 'Event', 'Job', 'Pod', 'ReplicaSet'];
/** Their warnings are about tools that prune before the rollout, or without showing it. */
const OF_PRUNING = ['key-removed', 'pods-stopped', 'recreated', 'service-removed'];
/** It follows the image, on all objects of an app. */
const VERSION_LABEL = 'metadata.labels.app.kubernetes.io/version';
/** The end of the message of a restart. */
const CHANGED_FIELDS = / \(changed: .*\)$/;

/** What a deploy changes and deletes, and the findings of `diff` for that. */
export interface Plan extends UpdateReport, Leftovers {
  readonly untracked: Untracked;
  /** Whether nothing of the source runs yet. */
  readonly isFirst: boolean;
}

/** Compares the manifests with the cluster. `ofSource`: the findings of the files themselves. */
export function planOf(inventory: Inventory, options: ReleaseOptions, ofSource: Finding[] = []): Plan {
  const { manifests, own, live } = inventory;
  const { serverSide } = options;
  const leftovers = leftoversOf(inventory, false);
  const accepted = new Set(own.flatMap(({ entries }) => entries).filter(({ isLeft }) => isLeft).map(({ object }) => idOf(object)));
  const removed = [...leftovers.prune, ...leftovers.keep.keys()].filter((object) => !isVersioned(object) && !accepted.has(idOf(object)));
  const untracked = untrackedIn(inventory);
  // the other untracked objects remain, and continue to serve
  removed.push(...untracked.replaced,
    ...untracked.unreported.filter((object) => isWorkload(object) || !isDisposable(object)));
  untracked.unreported.forEach((object) =>
    leftovers.keep.set(object, 'no record proves that this source has applied it'));
  const previous = new Set([...manifests.flatMap((object) => live.get(idOf(object)) ?? []), ...removed]);
  const others = live.all.filter((object) => !previous.has(object) && !TRANSIENT.includes(object.kind) && isContext(object));
  const { findings, objects } = analyzeUpdate([...previous], manifests, { serverSide, others });
  const wasRecalled = (object: KubeObject): boolean => recallConflict(object, live.get(idOf(object))) !== undefined;
  const released = (serverSide ? manifests.filter(wasRecalled) : releasedReplicas(manifests, live)).map(idOf);
  // `secrets set` may have created the Namespace, and another stage the objects of the whole cluster
  const isInNamespace = ({ metadata }: KubeObject): boolean => metadata.namespace !== undefined;
  const isFirst = previous.size === 0 || (manifests.some(isInNamespace) && ![...previous].some(isInNamespace));
  const relevant = [...ofSource, ...findings, ...remnants(inventory)]
    .filter(({ rule, object }) => rule === 'data-renamed' || !untracked.replaced.includes(live.get(idOf(object))!))
    .filter(({ rule, object }) => !(rule === 'replicas-reset' && released.includes(idOf(object))))
    .filter(({ rule, severity, object }) => !(OF_PRUNING.includes(rule) && severity === 'warning' && removed.includes(live.get(idOf(object))!)))
    .filter(({ rule, object }) => !(OF_PRUNING.includes(rule) && leftovers.keep.has(live.get(idOf(object))!)))
    .filter(({ severity }) => !(isFirst && severity === 'note'));
  return { ...leftovers, untracked, isFirst, findings: acknowledge(relevant, options.allow),
    objects: objects.filter(({ action }) => action !== 'removed') };
}

/** Returns the manifests for which a client-side apply would send nothing. Each would cost a request, also in a dry run. */
export function unchangedOf(
  { objects }: Plan, { manifests, live }: Inventory, options: ReleaseOptions,
): Set<KubeObject> {
  const changed = new Set(objects.map(({ object }) => idOf(object)));
  const asApplied = (object: KubeObject): object => ({ ...object, metadata: { annotations: {}, ...object.metadata } });
  return new Set(manifests.filter((manifest) => {
    const found = live.get(idOf(manifest));
    return !options.serverSide && !changed.has(idOf(manifest)) && manifest.kind !== 'Secret'
      && found?.metadata.annotations?.[LAST_APPLIED]
      && differences(asApplied(lastApplied(found)), asApplied(manifest)).length === 0;
  }));
}

function remnants({ manifests, live }: Inventory): Finding[] {
  return manifests.flatMap((manifest) => {
    const fields = remnantsOf(manifest, live.get(idOf(manifest)) ?? manifest);
    const message = `another tool or a manual change has set ${fields.join(', ')}, which the manifest lacks, and the apply doesn't remove`;
    return fields.length === 0 ? [] : finding('change-ignored', manifest, message, { solution: 'remove it manually, or add it to the manifest', commands: [kubectl('edit', manifest)] });
  });
}

/** Whether the first lines of the plan say the same as a finding. */
function isSummarised({ rule, severity, message, object }: Finding): boolean {
  return severity === 'note' && (CHANGED_FIELDS.test(message) || (rule === 'job-runs' && object.kind === 'Job' && /\bis new\b/.test(message)));
}

/** Formats a plan. `flags` select the cluster in the commands that it suggests. */
export function planText(plan: Plan, inventory: Inventory, flags: string[], options: ReleaseOptions): string {
  const [{ prune, keep }, { manifests, live }] = [plan, inventory];
  const objects = plan.objects.filter(({ fields }) => fields.join() !== VERSION_LABEL);
  const fieldsOf = (all: string[]): string => {
    const fields = options.verbose ? all.filter((field) => !isOwnField(field)) : [];
    return fields.length > 0 ? `: ${fields.join(', ')}` : '';
  };
  const findings = plan.findings.filter((found) => options.verbose || !isSummarised(found))
    .map((found) => ({ ...found, message: found.message.replace(CHANGED_FIELDS, '') }));
  const forCluster = (line: string): string => line.replace(/(?<=^|\$\()kubectl/g, () => commandLine('kubectl', ...flags));
  const added = objects.filter(({ action }) => action === 'added');
  const shown = plan.isFirst && !options.verbose ? objects.filter(({ action }) => action !== 'added') : objects;
  const lines = [
    ...summaryOf(plan, manifests, prune, live),
    ...replacedMigrations(inventory).jobs.map((job) => `the unfinished ${displayName(job)} gets no further attempt`),
    ...manifests.filter(isMigration).flatMap((job) => live.get(idOf(job)) ?? []).filter(hasFailed).map((job) =>
      `${displayName(job)} has failed earlier, and doesn't run again until you delete it: ${forCluster(kubectl('delete', job))}`),
    `Plan: ${added.length} to add, ${objects.length - added.length} to change, ${prune.length} to delete`,
    ...shown.map(({ action, object, fields }) => action === 'added' ? `  + ${displayName(object)}` : `  ~ ${displayName(object)}${fieldsOf(fields)}`),
    ...prune.map((object) => `  - ${displayName(object)}`),
    ...[...keep].filter(([, reason]) => reason).map(([object, reason]) =>
      `  ! ${displayName(object)} has left the manifests, and remains because ${reason}. To delete it: ${forCluster(kubectl('delete', object))}`),
  ];
  return [...lines.map(forTerminal), '', ...findingLines(findings.map((found) => ({ ...found, commands: found.commands?.map(forCluster) })))].join('\n');
}
