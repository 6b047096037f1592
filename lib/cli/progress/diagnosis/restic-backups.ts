import { KubeObject, componentOf } from '../../../analysis/objects';
import { ClusterView, parsed } from './cluster-view';
import { Diagnosis, waiting } from './diagnosis';
import { diagnosePod } from './pods/diagnose-pod';
import { constructName } from './progress';
import { rejectionProblem } from './rejections';

/** Whether an object is the status of the backups of volumes or Secrets to an object store. */
export function isResticStatus(object: KubeObject): boolean {
  return object.kind === 'ConfigMap' && componentOf(object) === 'backups' && object.metadata.name.endsWith('-status');
}

/** Diagnoses that status (settings.py). Volumes wait until they are restored, and a failed backup changes no state. */
export function diagnoseResticStatus(view: ClusterView, status: KubeObject): Diagnosis[] {
  if (!isResticStatus(status)) {
    return [];
  }
  const config =
    parsed(view.find('ConfigMap', `${constructName(status)}-backup-config`, status)?.data?.['config.json']);
  const replicaSets: string[] = config?.pods === undefined ? [] : config.replicaSets;
  const waits = replicaSets.flatMap((name, group) => {
    const task = replicaSets.length === 1 ? 'volumes' : `volumes-${group}`;
    const reason: string | undefined = parsed(status.data?.[`${task}.wait`])?.message;
    return status.data?.[`${task}.ready`] ? [] : [
      ...problemsOf(view, view.find('ReplicaSet', name, status)),
      waiting('restoring', reason ?? 'the volume has to be compared with its backups'),
    ];
  });
  const why: string | undefined = parsed(status.data?.why);
  const state = waits.length > 0 ? 'waiting' : 'done';
  return [...why ? [{ state, cause: state === 'done' ? 'controller' : 'restoring', message: why } as const] : [],
    ...waits];
}

/** The pod retries by itself, so its faults fail nothing. */
function problemsOf(view: ClusterView, workload: KubeObject | undefined): Diagnosis[] {
  const pods = workload ? view.ownedBy(workload, 'Pod').filter(({ metadata }) => !metadata.deletionTimestamp) : [];
  const found = workload && pods.length < workload.spec.replicas
    ? [rejectionProblem(view, workload, workload) ?? []].flat()
    : pods.flatMap((pod) => diagnosePod({ view, workload: workload!, pod }));
  return found.filter(({ cause }) => cause !== 'starting')
    .map((one) => ({ ...one, state: 'waiting', cause: 'restoring' }));
}
