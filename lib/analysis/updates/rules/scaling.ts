import {
  HIBERNATED, KubeObject, ObjectSet, WHEN_SCALED, componentOf, containersOf, hasController, idFor, idOf, isController,
  isOfMembers, namespaceOf, selects,
} from '../../objects';
import { claimNames, membersOf } from '../claims';
import { Finding, finding, kubectl, listed } from '../finding';
import { productOf } from '../products';
import type { Change, Update } from '../update';

const SCALABLE = ['Deployment', 'StatefulSet'];
const AUTOSCALERS = ['HorizontalPodAutoscaler', 'ScaledObject.keda.sh'];
const field = 'spec.replicas';

/** Changes of the number of pods. */
export function* scaling(change: Change, update: Update): Iterable<Finding> {
  const { type, before, after, manifest, fields } = change;
  if (change.conflictsWithRecall) {
    yield finding('replicas-reset', after, 'its controller owns replicas since it has recalled removed members, so a server-side apply reports a conflict',
      { field, solution: 'pass --force-conflicts to Helm or kubectl once; deploy, Argo CD and Flux need nothing' });
  }
  if (type === 'StatefulSet' && [before, after].some(isHibernated)) {
    yield* hibernation(change, update);
    return;
  }
  if (!SCALABLE.includes(type) || hibernatesWithMembers(after, update) || !fields.some((path) => /^spec\.(replicas|ordinals)/.test(path))) {
    return;
  }
  const [from, to] = [before.spec.replicas, after.spec.replicas];
  const isOmitted = (manifest.spec?.replicas ?? null) === null;
  // the autoscaler owns the field as soon as it has scaled
  if (isOmitted && update.serverSide && isAutoscaled(before, update.before)) {
    return;
  }
  if (isOmitted && from > to) {
    yield finding('replicas-reset', after, `replicas leaves the manifest, so the apply scales from ${from} pods to 1`, update.serverSide
      ? { field, solution: 'keep replicas until an autoscaler has changed it' }
      : { field, solution: 'remove replicas from the last applied configuration first', commands: [kubectl('apply edit-last-applied', after)] });
  } else if (from !== to && isAutoscaled(after, update.after)) {
    yield finding('replicas-reset', after, `the apply sets replicas from ${from} to ${to}, although an autoscaler manages it`, { field, solution: 'leave replicas out of the manifest' });
  } else if (from === 0 && to > 0 && change.applied.spec?.replicas !== 0 && !isOfMembers(after) && !isController(after)) {
    yield finding('stopped-app-starts', after, `it was scaled to zero manually, as for a repair of its data, and the apply starts it with ${to}`,
      { field, solution: 'wait until that work has ended, and then accept this finding' });
  } else if (from !== to) {
    yield to === 0
      ? finding('pods-stopped', after, `it is scaled from ${from} to 0 pods`, { field, solution: 'keep at least one pod while it has clients' })
      : finding('scaled', after, `it is scaled from ${from} to ${to}`, { field });
  }
  yield* type === 'StatefulSet' ? [...shiftedOrdinals(change), ...unreadyScaleDown(change, update), ...removedMembers(change, update)] : [];
}

/** Only the cluster shows that the members which remain may lack the data. */
function* unreadyScaleDown({ before, after, status }: Change, update: Update): Iterable<Finding> {
  const [from, to, ready] = [before.spec.replicas, after.spec.replicas, status?.readyReplicas ?? 0];
  if (status !== undefined && to < from && ready < to && hasController(after, update.after)) {
    yield finding('below-quorum', after, `it is scaled to ${to} while ${ready} of ${from} members are ready, so the removed members may have the only data`,
      { field, solution: `apply when the members are ready; ${otherwise(after, update)}`, commands: [kubectl('get', after)] });
  }
}

/** What follows if removed members stop too early. The controller of a custom engine may not scale. */
function otherwise(statefulSet: KubeObject, { after }: Update): string {
  const role = after.get(idFor('Role', namespaceOf(statefulSet), `${statefulSet.metadata.name}-controller`));
  return JSON.stringify(role?.rules ?? []).includes('"statefulsets/scale"')
    ? 'otherwise clients may wait until the controller has started the removed members again'
    : 'otherwise you may have to scale up again';
}

function isHibernated({ metadata, spec }: KubeObject): boolean {
  return spec.replicas === 0 && metadata.annotations?.[HIBERNATED] !== undefined;
}

/** Whether it is the controller of a StatefulSet that hibernates or wakes, whose finding covers both. */
function hibernatesWithMembers(object: KubeObject, { before, after }: Update): boolean {
  return (isController(object) || componentOf(object) === 'pooler') && [before, after].some((objects) => {
    const members = objects.get(idFor('StatefulSet', namespaceOf(object), object.metadata.labels!['app.kubernetes.io/instance']));
    return members !== undefined && isHibernated(members);
  });
}

/** All members stop and start together. Only running members can hand their data over to fewer members. */
function* hibernation({ before, after, status }: Change, update: Update): Iterable<Finding> {
  const [from, to] = [before, after].map((one) =>
    isHibernated(one) ? Number(one.metadata.annotations![HIBERNATED]) : one.spec.replicas);
  if (!isHibernated(before)) {
    yield finding('pods-stopped', after, 'hibernation stops all members, and keeps their volumes',
      { field, solution: 'stop its clients first, and let a scale-down finish' });
    if (status?.replicas > from) {
      yield finding('below-quorum', after, `it hibernates during its scale-down to ${from}, so the removed members may have the only data`,
        { field, solution: `apply when the removed members have stopped; ${otherwise(after, update)}`, commands: [kubectl('get', after)] });
    }
  } else if (after.spec.replicas > 0) {
    yield finding('scaled', after, `it wakes from hibernation with ${to} members`, { field });
  }
  if (from > 0 && to > 0 && to !== from) {
    yield finding('below-quorum', after, `it changes from ${from} to ${to} members while they are stopped, so it may not start again`,
      { field, severity: to < from ? 'error' : 'warning', solution: `keep ${from} members, and scale while it runs` });
  }
}

/** The scale-down that an autoscaler causes at once, because its new maximum is below its previous minimum. */
export function* autoscalerLimits({ type, before, after }: Change, update: Update): Iterable<Finding> {
  if (!AUTOSCALERS.includes(type)) {
    return;
  }
  const [from, to] = [before.spec.minReplicas ?? before.spec.minReplicaCount, after.spec.maxReplicas ?? after.spec.maxReplicaCount];
  const target = update.after.ofType(...SCALABLE).find((workload) => scales(before, workload) && scales(after, workload));
  if (target === undefined || !(to < from)) {
    return;
  }
  const withReplicas = (replicas: number): KubeObject => ({ ...target, spec: { ...target.spec, replicas } });
  yield finding('scaled', target, `its autoscaler scales it from at least ${from} to at most ${to}`);
  yield* target.kind === 'StatefulSet' ? removedMembers({ before: withReplicas(from), after: withReplicas(to) }, update) : [];
}

function scales(scaler: KubeObject, workload: KubeObject): boolean {
  const target = scaler.spec.scaleTargetRef;
  return namespaceOf(scaler) === namespaceOf(workload) && target?.name === workload.metadata.name && (target.kind ?? 'Deployment') === workload.kind;
}

function isAutoscaled(workload: KubeObject, objects: ObjectSet): boolean {
  return objects.ofType(...AUTOSCALERS).some((scaler) => scales(scaler, workload));
}

/** Another `ordinals.start` replaces members by members with other names, and so with other claims. */
function* shiftedOrdinals({ before, after }: Change): Iterable<Finding> {
  const [previous, next] = [membersOf(before), membersOf(after)];
  const [removed, added] = [[previous, next], [next, previous]].map(([members, others]) => members.filter((member) => !others.includes(member)));
  if (removed.length > 0 && added.length > 0) {
    const message = `ordinals.start replaces ${listed(removed)} by ${listed(added)}`;
    const options = { field: 'spec.ordinals', solution: 'keep ordinals.start, or add the new members first and remove the others in a second apply' };
    yield claimNames(before).length > 0
      ? finding('volume-replaced', after, `${message}, with other claims`, options)
      : finding('recreated', after, message, options);
  }
}

function* removedMembers({ before, after }: Pick<Change, 'before' | 'after'>, update: Update): Iterable<Finding> {
  const kept = new Set([...membersOf(after), ...claimNames(after, before.spec.volumeClaimTemplates)]);
  const claims = claimNames(before).filter((claim) => !kept.has(claim));
  if (claims.length > 0 && after.spec.persistentVolumeClaimRetentionPolicy.whenScaled === 'Delete') {
    yield finding('claims-deleted', after, `the claims ${listed(claims)} are deleted with their pods, because whenScaled is Delete`, {
      solution: 'move their data first, or set whenScaled to Retain in the manifest and in the cluster',
      commands: [kubectl('patch', after, '-p', '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}')],
    });
  } else if (claims.length > 0 && after.metadata.annotations?.[WHEN_SCALED] === 'Delete') {
    yield finding('claims-deleted', after, `the controller deletes the claims ${listed(claims)} once the remaining members have their data`,
      { severity: 'warning', solution: 'to keep them, set storage.whenScaled to RETAIN' });
  }
  const members = membersOf(before);
  const [remaining, majority] = [members.filter((member) => kept.has(member)).length, Math.floor(members.length / 2) + 1];
  if (members.length === 0 || remaining >= majority) {
    return;
  }
  const message = `it keeps ${remaining} of ${members.length} members, fewer than the majority of ${majority}`;
  if (hasController(after, update.after)) {
    yield finding('below-quorum', after, `${message}; the controller removes them safely only if no member fails meanwhile`,
      { field, severity: 'warning', solution: 'take a backup, and apply when all members are ready', commands: [kubectl('get', after)] });
  } else if (members.length > 1 || after.spec.replicas > 0) {
    const isLikely = needsQuorum(before, update.before);
    yield finding('below-quorum', after, `${message}, so a program that needs a quorum stops`, {
      field,
      severity: isLikely ? 'error' : 'warning',
      solution: 'remove one member at a time, first from the membership of the program, then from the StatefulSet',
      commands: [kubectl('scale', after, `--replicas=${members.length - 1}`)],
    });
  }
}

/** A manifest doesn't declare a quorum. Its signs are a known product, a node for each member, or a PodDisruptionBudget. */
function needsQuorum(statefulSet: KubeObject, objects: ObjectSet): boolean {
  const pod = statefulSet.spec.template?.spec;
  const isProtected = pod?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined
    || objects.ofType('PodDisruptionBudget').some((budget) => covers(budget, statefulSet));
  return containersOf(pod).some(({ image }) => productOf(image)?.hasQuorum) || (statefulSet.spec.replicas > 2 && isProtected);
}

function covers(budget: KubeObject, workload: KubeObject): boolean {
  return namespaceOf(budget) === namespaceOf(workload)
    && budget.spec.selector && selects(budget.spec.selector, workload.spec.template?.metadata?.labels);
}

/** PodDisruptionBudgets that allow no eviction after the update. */
export function* disruptionBudgets({ before, after }: Update): Iterable<Finding> {
  for (const budget of after.ofType('PodDisruptionBudget').filter((candidate) => blocksDrains(candidate, after))) {
    const previous = before.get(idOf(budget));
    if (!previous || !blocksDrains(previous, before)) {
      yield finding('drain-blocked', budget, 'it allows no eviction, so node drains hang', { solution: 'use maxUnavailable: 1, or run more pods' });
    }
  }
}

function blocksDrains(budget: KubeObject, objects: ObjectSet): boolean {
  const { minAvailable, maxUnavailable } = budget.spec;
  if (minAvailable === undefined) {
    return Number.parseInt(maxUnavailable) === 0;
  }
  const covered = objects.ofType(...SCALABLE).filter((workload) => covers(budget, workload));
  const pods = covered.reduce((sum, { spec }) => sum + spec.replicas, 0);
  const required = typeof minAvailable === 'string' ? Math.ceil(Number.parseInt(minAvailable) * pods / 100) : minAvailable;
  return pods > 0 && required >= pods && !covered.some((workload) => isAutoscaled(workload, objects));
}
