import {
  claimsOf, containersOf, differences, followsPodsOf, hasController, idFor, isController, namespaceOf, podSpecOf, podTemplateOf,
  templateChanges, withoutHookPrograms,
} from '../../objects';
import { growth, membersOf } from '../claims';
import { Finding, finding, kubectl, kubectlIn, listed } from '../finding';
import { Change, Update } from '../update';
import { isRejected } from './rejections';

const ENFORCE = 'pod-security.kubernetes.io/enforce';
const LEVELS = ['privileged', 'baseline', 'restricted'];
const field = 'spec.template';

/** What a changed pod template does to the pods. */
export function* rollout(change: Change, update: Update): Iterable<Finding> {
  const { type, before, after, fields } = change;
  if (!podTemplateOf(before) || !podTemplateOf(after) || type === 'Job' || isRejected(change, update)) {
    return;
  }
  const changed = type === 'Pod' ? fields.filter((path) => path.endsWith('].image')) : templateChanges(change);
  if (changed.length === 0) {
    yield* heldBack(after.spec) < heldBack(before.spec) ? [finding('restart', after, 'the rollout resumes for pods that have an older template')] : [];
    return;
  }
  const [reason, deferral] = [`changed: ${listed(changed)}`, deferralOf(change, update)];
  if (deferral) {
    yield finding('restart-deferred', after, `${deferral} (${reason})`, { field });
    return;
  }
  yield finding('restart', after, `${orderOf(change, update)} (${reason})`, { field });
  yield* downtime(change);
  yield* obstacles(change, update);
}

/** The number of pods that a rollout leaves as they are. */
function heldBack({ paused, updateStrategy }: any): number {
  return paused || updateStrategy?.type === 'OnDelete' ? Infinity : updateStrategy?.rollingUpdate?.partition ?? 0;
}

function deferralOf({ type, before, after }: Change, update: Update): string | undefined {
  if (type === 'CronJob') {
    return 'the next run uses the new template';
  }
  if (after.spec.paused) {
    return 'the pods are replaced when the rollout is resumed';
  }
  const waits = hasController(after, update.after) && before.spec.replicas !== 0 && after.spec.replicas !== 0
    ? differences(withoutHookPrograms(before.spec.template), withoutHookPrograms(after.spec.template), '', true).length === 0
    : type.startsWith('Replica') || before.spec.replicas === 0 || heldBack(after.spec) >= (after.spec.replicas ?? 1);
  return waits ? 'no pod is replaced, and only new pods use the new template' : undefined;
}

function orderOf({ type, after }: Change, update: Update): string {
  if (type === 'Pod') {
    return 'containers restart';
  }
  if (hasController(after, update.after)) {
    return 'the controller restarts the members one at a time';
  }
  if (heldBack(after.spec) > 0) {
    return `the pods from the ordinal ${heldBack(after.spec)} are replaced`;
  }
  return after.spec.strategy?.type === 'Recreate' ? 'the pods are replaced' : 'the pods are replaced in a rolling update';
}

function* downtime({ type, before, after }: Change): Iterable<Finding> {
  const { strategy, updateStrategy = strategy, replicas } = after.spec;
  const unavailable = updateStrategy?.rollingUpdate?.maxUnavailable;
  // a database serves its clients without its controller
  if ((updateStrategy?.type === 'Recreate' || unavailable === '100%' || (type === 'Deployment' && unavailable >= replicas))
    && !isController(after)) {
    yield finding('pods-stopped', after, 'its strategy stops all pods before new pods are ready', { solution: 'apply in a maintenance window, or replace fewer pods at a time' });
  } else if (type === 'StatefulSet' && replicas === 1) {
    yield finding('pods-stopped', after, 'its only pod stops before the new pod starts', { solution: 'apply in a maintenance window' });
  }
  const [probed, isProbed] = [before, after].map((workload) =>
    containersOf(podSpecOf(workload)).some(({ readinessProbe }) => readinessProbe));
  if (probed && !isProbed) {
    yield finding('readiness-removed', after, 'without a readiness probe, the rollout continues before new pods can serve', { solution: 'keep the readinessProbe' });
  }
}

function* obstacles({ type, before, after, status }: Change, update: Update): Iterable<Finding> {
  const { strategy, replicas, template, podManagementPolicy } = after.spec;
  if (type === 'Deployment' && strategy.type === 'RollingUpdate' && Number.parseInt(strategy.rollingUpdate.maxSurge) !== 0) {
    const modesOf = (name: string): string[] | undefined =>
      update.after.get(idFor('PersistentVolumeClaim', namespaceOf(after), name))?.spec.accessModes;
    const isBlocking = (name: string): boolean => {
      const neighbours = [...replicas > 1 ? [template] : [], ...claimsOf(before.spec.template.spec).includes(name) ? [before.spec.template] : []];
      return neighbours.some((other) => modesOf(name)?.every((mode) =>
        mode === 'ReadWriteOncePod' || (mode === 'ReadWriteOnce' && !followsPodsOf(template, other))));
    };
    const solution = followsPodsOf(template)
      ? 'deploy once with one pod and the strategy Recreate, or delete the old pods after the apply'
      : 'use one pod with the strategy Recreate, or a StatefulSet';
    yield* claimsOf(template.spec).filter(isBlocking).map((name) =>
      finding('rollout-blocked', after, `a new pod on another node waits for the ReadWriteOnce claim ${name}`, { solution }));
  }
  const isStuck = status?.updatedReplicas > 0 && status.updateRevision !== status.currentRevision
    && (status.readyReplicas ?? 0) < before.spec.replicas;
  if (podManagementPolicy === 'OrderedReady' && isStuck) {
    const pod = membersOf(before)[Math.max(0, before.spec.replicas - status.updatedReplicas)];
    yield finding('rollout-blocked', after, 'the previous rollout isn\'t complete, and with OrderedReady, Kubernetes doesn\'t replace a pod that isn\'t ready',
      { solution: 'after the apply, delete the pod if it still isn\'t ready', commands: [kubectlIn(after, 'delete', `pod/${pod}`)] });
  }
}

/** Stricter admission, which affects no running pod, but the next rollout. */
export function* admission({ type, before, after }: Change): Iterable<Finding> {
  const [from, to] = [before, after].map(({ metadata }) => metadata.labels?.[ENFORCE] ?? LEVELS[0]);
  if (type === 'Namespace' && LEVELS.indexOf(to) > LEVELS.indexOf(from)) {
    yield finding('rollout-blocked', after, `running pods that violate the Pod Security level ${to} can't be replaced`,
      { solution: 'list these pods with a dry run, and correct them first', commands: [kubectl('label', after, '--dry-run=server', '--overwrite', `${ENFORCE}=${to}`)] });
  }
  const lowered = Object.keys(type === 'ResourceQuota' ? after.spec.hard ?? {} : {}).filter((name) => !(growth(before.spec.hard?.[name], after.spec.hard[name]) >= 0));
  if (lowered.length > 0) {
    yield finding('rollout-blocked', after, `the quota for ${listed(lowered)} is lowered, so the next rollout may create no pods`,
      { solution: 'compare it with the usage, and leave room for the surge', commands: [kubectl('describe', after)] });
  }
}
