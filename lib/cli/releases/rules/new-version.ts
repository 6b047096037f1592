// How far the workloads of a failed deploy have got. A program may convert its volume or its schema when it starts.
import { isDeepStrictEqual } from 'util';
import {
  KubeObject, componentOf, containersOf, displayName, idOf, namespaceOf, podSpecOf, podTemplateOf,
} from '../../../analysis/objects';
import { ClusterView, constructName, gatesOf, isApp, progressOf, statusesOf } from '../../progress/diagnosis';
import { Update, dataMounts } from '../../../analysis/updates';
import type { Aftermath } from './inventory';
import { constructOf } from './order';
import { hasRun } from './started';

const WITH_ROLLOUT = ['DaemonSet', 'Deployment', 'StatefulSet'];
/** The waits that may last for as long as the failure does. */
const BLOCKED = ['dependency-pending', 'migration-pending', 'not-applied', 'reference-missing', 'unschedulable'];

/** Returns why the new version may have changed data, and the workloads whose rollouts have yet to decide that. */
export function dataChanges(update: Update, now: Aftermath): { reasons: string[]; undecided: KubeObject[] } {
  const view = new ClusterView({ now: 0, namespaces: [], live: now.live.all, unread: [], logs: {} });
  const [reasons, undecided]: [string[], KubeObject[]] = [[], []];
  const shared = new Set(now.manifests.filter(isRolling).flatMap(claimsOf));
  const onOwnVolumes = (workload: KubeObject): ReturnType<typeof onVolumes> => onVolumes(workload, shared);
  for (const id of now.manifests.filter(podTemplateOf).map(idOf)) {
    const [old, workload] = [now.before.live.get(id), now.live.get(id)];
    if (workload === undefined || (old && isDeepStrictEqual(podTemplateOf(old), podTemplateOf(workload)))) {
      continue;
    }
    const known = (old ? [old] : update.before.workloads).flatMap(onOwnVolumes).map(({ image }) => image);
    const fresh = onOwnVolumes(workload).filter(({ image }) => !known.includes(image));
    const progress = WITH_ROLLOUT.includes(workload.kind) ? progressOf(view, workload) : undefined;
    const ran = (progress?.pods ?? view.ownedBy(workload, 'Pod')).flatMap(statusesOf).filter(hasRun);
    const wasScheduled = workload.status?.lastScheduleTime !== old?.status?.lastScheduleTime;
    const started = fresh.find(({ name }) => wasScheduled || ran.some((status) => status.name === name));
    const counts = (fresh.length > 0 || mayMigrate(workload)) && !now.failed.has(constructOf(workload));
    if (started) {
      reasons.push(`${displayName(workload)} may have converted its data with ${started.image}`);
    } else if (counts && progress?.wanted && !progress.pending) {
      reasons.push(`${displayName(workload)} has finished its rollout, and may have migrated data at its start`);
    } else if (counts && progress?.pending && !isBlocked(workload, now)) {
      undecided.push(workload);
    }
  }
  return { reasons, undecided };
}

/** An app leaves that to a `Migration` that runs before it. */
function mayMigrate(workload: KubeObject): boolean {
  return (isApp(workload) || !componentOf(workload)) && gatesOf(podSpecOf(workload)).length === 0;
}

function isBlocked(workload: KubeObject, { constructs }: Aftermath): boolean {
  return constructs.some(({ namespace, name, diagnoses }) => namespace === namespaceOf(workload)
    && name === constructName(workload) && diagnoses.some(({ cause }) => BLOCKED.includes(cause)));
}

/** The old and the new version of such a workload use its claims at the same time, so both must bear that. */
function isRolling({ kind, spec }: KubeObject): boolean {
  return kind === 'Deployment' && spec?.strategy?.type !== 'Recreate';
}

function claimsOf(workload: KubeObject): string[] {
  return (podTemplateOf(workload)?.spec.volumes ?? []).flatMap((volume) => claimIn(workload, volume) ?? []);
}

function claimIn(workload: KubeObject, { persistentVolumeClaim: claim }: any): string | undefined {
  return claim ? `${namespaceOf(workload)}/${claim.claimName}` : undefined;
}

/**
 * Returns the containers that mount a persistent volume other than the `shared` claims, with the init containers, in
 * which migrations often run.
 */
function onVolumes(workload: KubeObject, shared: Set<string>): { name: string; image: string }[] {
  const copy: KubeObject = JSON.parse(JSON.stringify(workload));
  const pod = podSpecOf(copy);
  const volumes = pod.volumes?.filter((volume) => !shared.has(claimIn(workload, volume)!));
  Object.assign(pod, { containers: containersOf(pod), initContainers: [], volumes });
  return dataMounts(copy).map(({ container }) => container);
}
