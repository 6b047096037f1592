import { isDeepStrictEqual } from 'util';
import { KubeObject, componentOf } from '../../../../analysis/objects';
import { deadAddress } from '../checks/addresses';
import { checkListeners, listenerIn } from '../checks/listeners';
import { lastSeen, timeOf } from '../cluster-view';
import { prerequisitesOf } from '../dependencies';
import { Diagnosis, failedIf, waiting } from '../diagnosis';
import { excerptOf, isError, redacted } from '../logs/log-lines';
import { LogReading, readLog, readingOf } from '../logs/read-log';
import { guesses, isApp, isOfUser } from '../solutions';
import { responseCommands } from './further-evidence';
import { isLivenessUnproven } from './liveness';
import { ContainerContext, containerEvents, isReady } from './pod-state';
import { DEFAULT_PATHS, REFUSED, probeSolutions, rejectionIn } from './probe-solutions';
import { AFTER_ROTATION, foldersFromStart } from '../checks/rotation';

/** How long a probe is rejected before that is a failure. */
const REJECTED_SECONDS = 20;
/** The time of a start in a workload without a progress deadline: that of a Deployment of this library. */
const USUAL_DEADLINE_SECONDS = 300;
/** An ordinary start, whose failed probes aren't worth showing. */
const START_SECONDS = 10;
const REJECTED =
  /statuscode: 4(?!08|25|29)\d\d|HTTP response to HTTPS|not look like a TLS|malformed HTTP|executable file not found|does not implement the grpc/;
/** The shell of a probe can't run a program. */
const NO_PROGRAM = /sh: .*: ((command )?not found|No such file|Permission denied)/;
/** A rejection in the words of curl or wget, or a loop of redirects. */
const NO_PAGE = /(returned error: (HTTP\S+ )?|ERROR )4(?!08|25|29)\d\d\b|stopped after \d+ redirects/;

/** Diagnoses a container that runs, and doesn't pass its probes. */
export function probeProblem(context: ContainerContext): Diagnosis | undefined {
  const { view, workload, container, status } = context;
  // the controller of a database explains its members
  if (!status.state?.running || (componentOf(workload) && !isApp(workload))) {
    return undefined;
  }
  if (status.ready) {
    return container && problemOfReady(context);
  }
  const startedAt = timeOf(status.state.running.startedAt);
  if (view.secondsSince(startedAt) < START_SECONDS) {
    return waiting('starting', `the container ${container.name} is starting`);
  }
  const { pending, doneAt } = prerequisitesOf(view, workload);
  if (pending.length > 0) {
    const solutions = foldersFromStart(context).length === 0 ? []
      : readLog(context).solutions.filter(({ advice }) => advice.includes(AFTER_ROTATION));
    const found = waiting('dependency-pending', `the container ${container.name} runs, and waits for ${pending.join(', ')}`);
    return solutions.length > 0 ? { ...found, solutions } : found;
  }
  const log = readLog(context);
  const kind = status.started ? 'readiness' : 'startup';
  const since = Math.max(startedAt, doneAt);
  if (container[`${kind}Probe`] === undefined) {
    return stillRunning(context, log, since);
  }
  const event = failureOf(context, kind);
  // some servers respond with 404 on their real path until the app is loaded
  const mayBeLoading = /statuscode: 404/.test(event?.message) && !DEFAULT_PATHS.includes(container[`${kind}Probe`].httpGet?.path);
  // the kubelet stops repeating an Event after a while, so only its first time counts
  const rejectedFor = REJECTED.test(event?.message) ? view.secondsSince(Math.max(since, timeOf(event!.firstTimestamp))) : 0;
  const isRejected = rejectedFor >= REJECTED_SECONDS && !mayBeLoading;
  // the kubelet ends a start that outlasts its startup probe
  const seconds = kind === 'readiness' ? view.secondsSince(Math.max(since, readinessChangedAt(context))) : 0;
  const state = failedIf(isRejected || seconds > workload.spec.progressDeadlineSeconds);
  const found = { ...failedProbe(context, log, kind), state };
  return state === 'waiting' && hasTime(context, seconds) ? { ...found, solutions: [] } : found;
}

/** Whether a container is in its first run, and within its deadline. A healthy start logs errors too. */
function hasTime({ workload, status }: ContainerContext, seconds: number): boolean {
  return !status.restartCount && seconds <= (workload.spec.progressDeadlineSeconds ?? USUAL_DEADLINE_SECONDS);
}

function problemOfReady(context: ContainerContext): Diagnosis | undefined {
  const failure = failureOf(context, 'liveness');
  const hasFailed = failure !== undefined && lastSeen(failure) >= timeOf(context.status.state.running.startedAt);
  const isOfLibrary = componentOf(context.workload) !== undefined && !isOfUser(context);
  const isUnproven = !isOfLibrary && isLivenessUnproven(context, hasFailed);
  const failing = failingProbeOfReady(context);
  if (failing) {
    return { ...failedProbe(context, readLog(context), failing), state: 'waiting' };
  }
  const message = `the container ${context.container.name} is ready, and must yet survive its liveness probe`;
  const evidence = hasFailed ? [redacted(failure!.message.trim())] : [];
  return isUnproven ? { ...waiting('starting', message), evidence } : undefined;
}

/** A container stays ready until a probe has failed several times, and during the grace period of a kill. */
function failingProbeOfReady(context: ContainerContext): string | undefined {
  const { pod, container: { livenessProbe, readinessProbe }, status: { state, lastState } } = context;
  const startedAt = timeOf(state.running.startedAt);
  // these times have whole seconds, and a rejection may have preceded the success
  const afterReady = Math.max(startedAt, readinessChangedAt(context)) + 1000;
  const isSameRequest = livenessProbe?.httpGet && isDeepStrictEqual(livenessProbe.httpGet, readinessProbe?.httpGet);
  const failure = currentFailure(context, 'liveness', isSameRequest ? afterReady : startedAt);
  const failsAgain = failure && lastState?.terminated && isKilledAfter(context, timeOf(lastState.terminated.startedAt));
  if (isKilledAfter(context, startedAt) || failsAgain || isLasting(failure)) {
    return 'liveness';
  }
  return isReady(pod) && isLasting(currentFailure(context, 'readiness', afterReady)) ? 'readiness' : undefined;
}

function isKilledAfter(context: ContainerContext, time: number): boolean {
  return containerEvents(context, 'Killing')
    .some((event) => /failed liveness probe/.test(event.message) && lastSeen(event) > time);
}

/** A timeout or a 503 may pass, unlike a 404. */
function isLasting(failure: string | undefined): boolean {
  return [REJECTED, NO_PROGRAM, NO_PAGE].some((pattern) => pattern.test(failure ?? ''));
}

/** Returns the kubelet's message if the latest run of a probe has failed. */
function currentFailure(context: ContainerContext, kind: string, since: number): string | undefined {
  const event = failureOf(context, kind);
  const { periodSeconds = 10, timeoutSeconds = 1 } = context.container[`${kind}Probe`] ?? {};
  // a probe that has "errored" changes nothing
  if (event === undefined || !/probe failed/.test(event.message) || lastSeen(event) < since) {
    return undefined;
  }
  return context.view.secondsSince(lastSeen(event)) <= periodSeconds + timeoutSeconds ? event.message : undefined;
}

/** Explains the failures of a container's `startup`, `readiness` or `liveness` probe. */
export function failedProbe(context: ContainerContext, log: LogReading, kind: string): Omit<Diagnosis, 'state'> {
  const { container } = context;
  const probe = container[`${kind}Probe`] ?? {};
  const reported: string = failureOf(context, kind)?.message ?? '';
  const given = (probe.httpGet ?? probe.tcpSocket ?? probe.grpc)?.port;
  const port = container.ports?.find(({ name }: any) => name === given)?.containerPort ?? given;
  const target = probe.httpGet ? ` (GET ${probe.httpGet.path} on port ${port})` : port ? ` (port ${port})` : '';
  const message = `the container ${container.name} hasn't passed its ${kind} probe${target}`;
  const evidence = reported ? [redacted(reported.trim())] : [];
  const announced = REFUSED.test(reported) ? checkListeners(context, log.lines, port) : undefined;
  // an app may open a side port, and then fail before it opens its main one
  const listener = announced && hasFaultAfter(context, log, announced.line, port) ? undefined : announced;
  const rejection = rejectionIn(log.lines, reported);
  const shown = rejection && !log.evidence.includes(rejection) ? [rejection, ...log.evidence] : log.evidence;
  return {
    cause: REJECTED.test(reported) ? 'probe-rejected' : REFUSED.test(reported) ? 'port-closed' : 'probe-failing',
    message,
    evidence: [...evidence, ...listener ? excerptOf(log.lines, listener.line) : shown],
    commands: responseCommands(context, probe, port),
    solutions: listener ? guesses([listener.solution]) : probeSolutions(context, { kind, probe, port, reported, log }),
  };
}

/** Diagnoses an init container or a Job. Its first run may be a long migration, so that is never a failure. */
export function stillRunning(context: ContainerContext, log: LogReading, since: number): Diagnosis {
  const { view, workload, status, container: { name } } = context;
  const [seconds, deadline] = [view.secondsSince(since), workload.spec.progressDeadlineSeconds];
  const found = log.lines.length > 0 || !isOfUser(context) ? log.solutions : guesses(deadAddress(context));
  return {
    state: failedIf(seconds > deadline && status.restartCount > 0),
    cause: 'running',
    message: `the container ${name} ${seconds > deadline ? `is still running after ${deadline} s` : 'is running'}`,
    evidence: log.evidence,
    // the deadline of a Job deletes its log
    solutions: workload.kind !== 'Job' && hasTime(context, seconds) ? [] : found,
  };
}

function hasFaultAfter(
  context: ContainerContext, { lines, solutions }: LogReading, line: string, port: number,
): boolean {
  const rest = lines.slice(lines.lastIndexOf(line) + 1).join('\n');
  const endsWithError = rest !== '' && isError(lines[lines.length - 1]);
  return (endsWithError && listenerIn(line)?.port !== port)
    || (solutions.length > 0 && readingOf(context, rest, false).solutions.length > 0);
}

function readinessChangedAt({ pod }: ContainerContext): number {
  return timeOf(pod.status.conditions?.find(({ type }: any) => type === 'Ready')?.lastTransitionTime);
}

function failureOf(context: ContainerContext, kind: string): KubeObject | undefined {
  return containerEvents(context, 'Unhealthy').find(({ message }) => message.toLowerCase().includes(`${kind} probe`));
}
