import { timeOf } from '../cluster-view';
import { Diagnosis, failedIf, waiting } from '../diagnosis';
import { readLog } from '../logs/read-log';
import { asBuilt, isApp, setProp } from '../solutions';
import { crashProblem } from './crash';
import { withFurtherEvidence } from './further-evidence';
import { imageProblem } from './image';
import { ContainerContext, PodContext, containersIn, hasEnded, isReady, reportedReason } from './pod-state';
import { probeProblem, stillRunning } from './probes';
import { readinessGateProblem } from './readiness-gates';
import { referenceProblem } from './references';
import { schedulingProblem } from './scheduling';

/** A member writes it while it restores a backup (progress_report.py). */
const RESTORE_PROGRESS = 'cdk8s-patterns/restore-progress';
/** The log of a shorter run is only noise. */
const SHORT_JOB_SECONDS = 20;

/** Returns the reasons why a pod isn't ready, or doesn't stay ready. */
export function diagnosePod(context: PodContext): Diagnosis[] {
  const { pod } = context;
  const ofPod = schedulingProblem(context) ?? referenceProblem(context);
  const found = ofPod ? [ofPod] : containersIn(context).flatMap(diagnoseContainer);
  const progress = restoreProgress(context);
  if (progress && !ofPod && !isReady(pod) && !hasEnded(pod)) {
    found.push(waiting('restoring', `the backup is being restored: ${progress}`));
  }
  if (found.every(({ state }) => state === 'done') && !isReady(pod) && !hasEnded(pod)) {
    found.push(readinessGateProblem(context) ?? waiting('starting', `a pod is starting: ${reportedReason(pod)}`));
  }
  return found.map((diagnosis) => ({ ...diagnosis, object: `Pod ${pod.metadata.name}` }));
}

function diagnoseContainer(context: ContainerContext): Diagnosis[] {
  const found = imageProblem(context) ?? creationProblem(context) ?? crashProblem(context) ?? probeProblem(context)
    ?? hangingJob(context);
  return found ? [withFurtherEvidence(context, found)] : [];
}

/** A killed container leaves its annotation behind. */
function restoreProgress({ pod }: PodContext): string | undefined {
  const { [RESTORE_PROGRESS]: progress, [`${RESTORE_PROGRESS}-at`]: at } = pod.metadata.annotations ?? {};
  const statuses: any[] = pod.status?.containerStatuses ?? [];
  return statuses.some(({ state }) => state?.running && timeOf(state.running.startedAt) > timeOf(at)) ? undefined : progress;
}

function creationProblem(context: ContainerContext): Diagnosis | undefined {
  const { reason, message = '' } = context.status.state?.waiting ?? {};
  if (!['CreateContainerConfigError', 'CreateContainerError'].includes(reason)) {
    return undefined;
  }
  const solutions = [
    .../runAsNonRoot/.test(message) ? [setProp(context, 'security.user', '10001', 'name a numeric user'), asBuilt(context, 'it starts as root')] : [],
    .../no command specified/.test(message) ? [setProp(context, 'command', '[\'<program>\']', 'the image has no command: name one')] : [],
  ];
  return {
    state: failedIf(solutions.length > 0),
    cause: 'start-error',
    message: `the container ${context.container.name} can't be created`,
    evidence: [message],
    solutions,
  };
}

/** A Job has no probe that would show that it retries indefinitely. */
function hangingJob(context: ContainerContext): Diagnosis | undefined {
  if (context.workload.kind !== 'Job' || !context.status.state?.running) {
    return undefined;
  }
  const log = readLog(context);
  const since = timeOf(context.status.state.running.startedAt);
  // a sidecar runs for as long as the Job does
  const isAwaited = isApp(context.workload) && context.container.restartPolicy !== 'Always';
  const isLong = isAwaited && context.view.secondsSince(since) >= SHORT_JOB_SECONDS;
  return isLong || log.solutions.length > 0 ? stillRunning(context, log, since) : undefined;
}
