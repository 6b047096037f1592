import { DECLARED, KubeObject, isOfMembers } from '../../../analysis/objects';
import { ClusterView, parsed } from './cluster-view';
import { Diagnosis, waiting } from './diagnosis';
import { diagnosePod } from './pods/diagnose-pod';
import { evictionProblem } from './pods/eviction';
import { hasEnded } from './pods/pod-state';
import { isConfirmed, progressOf } from './progress';
import { rejectionProblem } from './rejections';
import { weakCheck } from './remarks';
import { withoutFalseAlarms } from './routine';

/** The props behind the reasons of a controller. Its message has the details. */
const PROPS = new Map([
  ['SettingRejected', 'parameters'], ['SettingOverridden', 'parameters'], ['RestoreSourceChanged', 'restoreFrom'],
  ['ImageIncomplete', 'engine'], ['VolumeNotExpanded', 'expansion'], ['ImportBlocked', 'dataImport'],
]);

/** Diagnoses a Deployment, a StatefulSet or a DaemonSet. */
export function diagnoseWorkload(view: ClusterView, workload: KubeObject): Diagnosis[] {
  const { pods, pending, creator } = progressOf(view, workload);
  const isGate = workload.spec.template.metadata?.annotations?.[DECLARED] !== undefined;
  const found = [
    ...reportsOfController(view, workload, pending !== undefined),
    evictionProblem(view, workload, pods),
    creator && rejectionProblem(view, workload, creator),
    ...pods.filter((pod) => !hasEnded(pod)).flatMap((pod) => diagnosePod({ view, workload, pod })),
  ].flatMap((diagnosis) => diagnosis ?? []).filter(({ cause }) => cause !== 'starting' || pending === undefined || !(isGate || isOfMembers(workload)));
  if (found.some(({ state }) => state !== 'done')) {
    return found;
  }
  return pending === undefined
    ? [...found, ...weakCheck(view, workload, pods)]
    : [...found, waiting('rollout', isGate ? 'the controller hasn\'t finished this apply' : pending)];
}

function reportsOfController(view: ClusterView, workload: KubeObject, isPending: boolean): Diagnosis[] {
  const reports = view.reportsOf(workload);
  const failure = parsed(reports['apply-failed']);
  if (workload.spec.replicas === 0) {
    return [];
  }
  if (failure?.declared === reports.declared && !isConfirmed(view, workload)) {
    const prop = PROPS.get(failure.reason);
    const solutions = prop === undefined ? [] : [{ prop, advice: `correct ${prop} as the controller reports` }];
    return [{ state: 'failed', cause: 'apply-failed', message: `the controller reports ${failure.reason}`, evidence: [failure.message], solutions }];
  }
  const state = isPending ? 'waiting' : 'done';
  const { why, 'import': phase = 'done', 'import-status': details } = reports;
  return [
    ...why ? [{ state, cause: 'controller', message: withoutFalseAlarms(view, workload, why) } as const] : [],
    ...phase === 'done' ? [] : [{ state, cause: 'import', message: `the import is in the phase ${phase}`, evidence: details?.split('\n') } as const],
  ];
}
