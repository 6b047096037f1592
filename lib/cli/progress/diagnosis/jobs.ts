import { KubeObject, componentOf } from '../../../analysis/objects';
import { ClusterView, conditionOf, timeOf } from './cluster-view';
import { Diagnosis, waiting } from './diagnosis';
import { diagnosePod } from './pods/diagnose-pod';
import { evictionProblem } from './pods/eviction';
import { hasEnded } from './pods/pod-state';
import { gatesOf } from './pods/references';
import { constructName, hasFailed, isRunningJob, progressOf } from './progress';
import { rejectionProblem } from './rejections';
import { setProp } from './solutions';

/** Returns the object that was created last. */
export function newestOf(objects: KubeObject[]): KubeObject | undefined {
  return [...objects].sort((a, b) => timeOf(b.metadata.creationTimestamp) - timeOf(a.metadata.creationTimestamp))[0];
}

/** Returns the workloads whose pods start only after a Job. */
export function gatedBy(view: ClusterView, job: KubeObject): KubeObject[] {
  return ['Deployment', 'StatefulSet'].flatMap((type) => view.list(type, job))
    .filter(({ spec }) => gatesOf(spec.template.spec).some(({ key }) => key === job.metadata.name));
}

/** Diagnoses a Job. It is waiting while it has retries left, unless its pods can't work at all. */
export function diagnoseJob(view: ClusterView, job: KubeObject): Diagnosis[] {
  if (!isRunningJob(job) && !hasFailed(job)) {
    return [];
  }
  const pods = view.ownedBy(job, 'Pod').filter(({ metadata }) => !metadata.deletionTimestamp);
  const active = pods.filter((pod) => !hasEnded(pod));
  const lastFailed = newestOf(pods.filter(({ status }) => status.phase === 'Failed'));
  const judged = [lastFailed ?? [], active].flat();
  const blocked = evictionProblem(view, job, judged) ?? (pods.length === 0 ? rejectionProblem(view, job, job) : undefined);
  const found = blocked ? [blocked] : judged.flatMap((pod) => diagnosePod({ view, workload: job, pod }));
  if (hasFailed(job)) {
    return [failure(view, job, found[0])];
  }
  const isSingle = job.spec.podFailurePolicy?.rules.some(({ onExitCodes }: any) => onExitCodes?.operator === 'NotIn');
  const failures = isSingle ? 'pods have ended before the command' : 'attempts have failed';
  const retries = job.status?.failed ? `, after ${job.status.failed} of ${job.spec.backoffLimit + 1} ${failures}` : '';
  const running = waiting('job-running', `the Job ${job.metadata.name} is ${job.spec.suspend ? 'suspended' : 'running'}${retries}`);
  return [...found.filter(({ cause }) => cause !== 'starting'), running];
}

/** Whether a Job was created from its CronJob by `kubectl create job`. */
export function isManualRun({ metadata }: KubeObject): boolean {
  return metadata.annotations?.['cronjob.kubernetes.io/instantiate'] === 'manual';
}

/** Diagnoses the latest run of a CronJob. It is no part of an apply, so only a manual run counts, and only for a whole namespace. */
export function diagnoseCronJob(view: ClusterView, cronJob: KubeObject): Diagnosis[] {
  const job = newestOf(view.ownedBy(cronJob, 'Job'));
  const found = job ? diagnoseJob(view, job) : [];
  const isAwaited = job !== undefined && isManualRun(job) && view.snapshot.declared === undefined;
  return isAwaited ? found : found.filter(({ state }) => state === 'failed').map((diagnosis) => ({ ...diagnosis, state: 'done' }));
}

function failure(view: ClusterView, job: KubeObject, ofPod: Diagnosis | undefined): Diagnosis {
  const { reason, message } = conditionOf(job, 'Failed') ?? conditionOf(job, 'FailureTarget');
  // an earlier success of the same Job has let its apps start
  const blocked = gatedBy(view, job).filter((app) => progressOf(view, app).pending).map(constructName);
  const longer = `Duration.seconds(${4 * job.spec.activeDeadlineSeconds})`;
  const more = 'unless it hangs, give the Job more time';
  const known = (ofPod?.solutions ?? []).filter(({ prop }) => reason !== 'DeadlineExceeded' || prop !== 'resources.memory');
  // the launcher of a BootstrapJob doesn't replace a failed Job of its own version
  const launched = componentOf(job) === 'launcher' ? view.find('Job', constructName(job), job) : undefined;
  const names = [job, ...launched && conditionOf(launched, 'Failed') ? [launched] : []].map(({ metadata }) => metadata.name);
  const again = `to run it again unchanged, run "kubectl -n ${job.metadata.namespace} delete job ${names.join(' ')}", and apply`;
  return {
    state: 'failed',
    cause: 'job-failed',
    message: `the Job ${job.metadata.name} has failed${blocked.length > 0 ? `, which blocks ${blocked.join(', ')}` : ''}`,
    object: ofPod?.object,
    commands: ofPod?.commands,
    egress: ofPod?.egress,
    evidence: [...explanationOf(reason, message, ofPod), ...ofPod ? [ofPod.message, ...ofPod.evidence ?? []] : []],
    solutions: [
      // more time doesn't help a Job that hangs for a known reason
      ...reason === 'DeadlineExceeded' && known.length === 0 ? [setProp({ workload: job }, 'deadline', longer, more)] : known,
      ...job.metadata.ownerReferences ? [] : [{ advice: again }],
    ],
  };
}

/** The message of a `podFailurePolicy` names its rule by an index, and repeats the exit code of the pod. */
function explanationOf(reason: string, message: string, ofPod: Diagnosis | undefined): string[] {
  if (reason === 'PodFailurePolicy' && /condition PodReadyToStartContainers/.test(message)) {
    return ['the node of its pod was lost, so the command may have run: check the data before you run it again'];
  }
  return reason === 'PodFailurePolicy' && ofPod?.cause === 'crash' ? [] : [message];
}
