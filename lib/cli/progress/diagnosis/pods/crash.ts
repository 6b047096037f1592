import { isOfMembers } from '../../../../analysis/objects';
import { WRONG_FORMAT, moreMemory, otherPlatform } from '../checks/process';
import { mentions } from '../checks/settings';
import { conditionOf, lastSeen, timeOf, timesSeen } from '../cluster-view';
import { ENDPOINT_SECONDS, prerequisitesOf } from '../dependencies';
import { Diagnosis, Solution, failedIf } from '../diagnosis';
import { isError, linesOf } from '../logs/log-lines';
import { LogReading, readLastRun, readingOf } from '../logs/read-log';
import { hasFailed } from '../progress';
import { adviseProp, guesses, isApp, setProp } from '../solutions';
import { mayHaveBeenKilled } from './liveness';
import { ContainerContext, containerEvents, hasEnded, isOnProbation, isReady, secondsOfRun, statusesOf } from './pod-state';
import { failedProbe } from './probes';
import { isOwnFault, isWorthNote, mayEndAgain, wasLost } from './restarts';
import { AFTER_ROTATION } from '../checks/rotation';

/** The kubelet's delays between restarts. It starts again after a run of `reset` seconds. */
const BACK_OFF = { first: 10, longest: 300, reset: 600 };
/** The crashes that make a loop. Members of a database also restart in a failover. */
const CRASHES = { app: 3, member: 4 };
/** The longest usual time between the kubelet's decision to kill a container and its end. */
const KILL_SECONDS = 120;
/** The Events of an image or a variable, which have the same reason as those of a failed start. */
const OF_PREPARATION = /^Failed to pull|^Error: (\w*Image\w*$|secret |configmap |couldn't find key)/;

/** Diagnoses a container that has ended, and hasn't recovered since. */
export function crashProblem(context: ContainerContext): Diagnosis | undefined {
  const { view, workload, container: { name }, status } = context;
  const run = status.state?.terminated ?? status.lastState?.terminated;
  if (run === undefined || isFinished(context)) {
    return undefined;
  }
  const hasRecovered = status.state.running && status.ready && !isOnProbation(view, status);
  const probe = killingProbe(context, run);
  const wasLong = secondsOfRun(run) >= BACK_OFF.reset;
  const isUnproven = hasRecovered && mayEndAgain(context, run);
  // a server that handles SIGTERM exits with 0 when a probe kills it
  if (isUnproven && !wasLong && isOwnFault(context, run, probe !== undefined)) {
    return slowLoop(context, run, probe);
  }
  if (run.reason === 'OOMKilled') {
    return outOfMemory(context, hasRecovered, wasLong);
  }
  if (isUnproven && isWorthNote(run)) {
    return { state: 'done', cause: 'restarts', message: restartsOf(context, run) };
  }
  if (hasRecovered || (status.state.running && !isOnProbation(view, status) && !probe)) {
    return undefined;
  }
  if (['StartError', 'ContainerCannotRun'].includes(run.reason)) {
    return status.state.running ? undefined : startError(context, run.message ?? '');
  }
  const { pending, doneAt } = prerequisitesOf(view, workload);
  const log = readLastRun(context, probe === 'startup');
  if (wasLost(run)) {
    const message = `the container ${name} has ended without a result, as when its node restarts`;
    return { state: 'waiting', cause: 'crash', message, evidence: log.evidence };
  }
  if (pending.length > 0 && !hasFailed(workload)) {
    // the client of a shared server may never be allowed to read its state
    const solutions = log.solutions.filter(({ prop, advice }) => /volumes|security|memory/.test(prop ?? '') || advice.includes(AFTER_ROTATION));
    const message = `the container ${name} restarts while it waits for ${pending.join(', ')}`;
    return { state: 'waiting', cause: 'dependency-pending', message, ...solutions.length > 0 && { evidence: log.evidence, solutions } };
  }
  if (probe) {
    const isFinal = !wasLong && timeOf(run.startedAt) > doneAt && (probe === 'startup' || status.restartCount > 1);
    return { ...failedProbe(context, log, probe), state: failedIf(isFinal), message: `the container ${name} was killed by its ${probe} probe` };
  }
  const hook = containerEvents(context, 'FailedPostStartHook').find((event) => lastSeen(event) >= timeOf(run.startedAt));
  const ofHook = hook && [{ prop: 'lifecycle.postStart', advice: 'the command of postStart has failed: correct it' }];
  const isEarly = timeOf(run.startedAt) <= doneAt;
  return {
    state: failedIf(workload.kind !== 'Job' && !wasLong && !status.state.running && isLoop(context, run, doneAt)),
    cause: 'crash',
    message: `the container ${name} exited with code ${run.exitCode}${isEarly ? ' before its connections were ready' : ''}`,
    evidence: [...new Set([...linesOf(hook?.message ?? run.message ?? ''), ...log.evidence])],
    solutions: ofHook ?? (log.solutions.length > 0 ? log.solutions : byExitCode(context, run, log)),
  };
}

/** Returns the kind of the probe that has ended a run. */
function killingProbe(context: ContainerContext, run: any): string | undefined {
  const since = Math.max(timeOf(run.startedAt), timeOf(run.finishedAt) - KILL_SECONDS * 1000);
  return containerEvents(context, 'Killing').filter((event) => lastSeen(event) >= since)
    .map(({ message }) => /failed (\w+) probe/.exec(message)?.[1]).find(Boolean);
}

function restartsOf({ container, status }: ContainerContext, run: any): string {
  return `the container ${container.name} has restarted ${status.restartCount} times, `
    + `last after a run of ${secondsOfRun(run)} s with the exit code ${run.exitCode}`;
}

/** An app that takes minutes to crash, as after a connection's timeout, is ready most of the time. */
function slowLoop(context: ContainerContext, run: any, probe: string | undefined): Diagnosis {
  if (run.reason === 'OOMKilled') {
    return { ...outOfMemory(context, false, false), state: 'waiting' };
  }
  const log = readLastRun(context);
  const { evidence, solutions, commands }: Partial<Diagnosis> = probe ? failedProbe(context, log, probe) : log;
  const message = `${restartsOf(context, run)}, and must stay up for longer`;
  return { state: 'waiting', cause: 'crash', message, evidence, solutions, commands };
}

/** Whether a container has ended as it should. */
function isFinished({ pod, container, status }: ContainerContext): boolean {
  if (container.restartPolicy === 'Always') {
    return hasEnded(pod) && status.state.terminated?.reason !== 'OOMKilled';
  }
  const runsOnce = pod.spec.restartPolicy !== 'Always' || pod.spec.initContainers?.includes(container);
  return runsOnce && status.state.terminated?.exitCode === 0;
}

/**
 * Whether a container keeps crashing although its prerequisites are done. If another pod started at the same time, both may have migrated the
 * schema, so it takes a second crash, whose time is derived from the back-off.
 */
function isLoop(context: ContainerContext, run: any, doneAt: number): boolean {
  const { workload, status: { restartCount } } = context;
  const start = timeOf(run.startedAt);
  const backOff = Math.min(BACK_OFF.first * 2 ** (restartCount - 2), BACK_OFF.longest);
  const margin = hasStartedBeside(context, start) ? 1.5 * backOff + secondsOfRun(run) : ENDPOINT_SECONDS;
  return restartCount + 1 >= CRASHES[isOfMembers(workload) ? 'member' : 'app'] && start - margin * 1000 > doneAt;
}

function hasStartedBeside({ view, pod }: ContainerContext, start: number): boolean {
  return view.list('Pod', pod).filter((other) => other !== pod && statusesOf(other).some(({ state }) => state?.running))
    .some((other) => !isReady(other) || timeOf(conditionOf(other, 'Ready').lastTransitionTime) >= start);
}

function outOfMemory(context: ContainerContext, hasRecovered: boolean, wasLong: boolean): Diagnosis {
  const { name, resources } = context.container;
  const log = hasRecovered ? undefined : readLastRun(context);
  return {
    state: hasRecovered ? 'done' : failedIf(!wasLong),
    cause: 'out-of-memory',
    message: `the container ${name} was OOMKilled`,
    evidence: [`its memory limit is ${resources?.limits?.memory ?? 'that of its node'}`, ...log?.lines.length ? log.evidence : []],
    solutions: [moreMemory(context)],
  };
}

function startError(context: ContainerContext, reported: string): Diagnosis {
  const isOfCommand = /exec: |executable file/.test(reported) || WRONG_FORMAT.test(reported);
  const error = reported.replace(/^.*unable to start container process: /, '');
  // a runtime can fail one start, as after its node's return, and earlier restarts may have had other causes
  const failures = timesSeen(containerEvents(context, 'Failed').filter(({ message }) => !OF_PREPARATION.test(message)));
  return {
    state: failedIf(isOfCommand || (failures > 1 && context.status.restartCount + 1 >= CRASHES.app)),
    cause: 'start-error',
    message: `the container ${context.container.name} can't be started`,
    evidence: [error],
    solutions: isOfCommand ? missingProgram(context, error) : /OOM-killed/.test(reported) ? [moreMemory(context)] : [],
  };
}

function missingProgram(context: ContainerContext, error: string): Solution[] {
  if (WRONG_FORMAT.test(error)) {
    return otherPlatform(context);
  }
  const ofMounts = readingOf(context, error, true).solutions.filter(({ prop = '' }) => /volumes|files/.test(prop));
  const { command, args } = context.container;
  const isOfImage = command === undefined && !error.includes(`"${args?.[0]}"`);
  if (ofMounts.length > 0 || isOfImage) {
    return ofMounts;
  }
  if (command?.[0].startsWith('-')) {
    return [adviseProp(context, 'args', 'command replaces the image\'s ENTRYPOINT: move these options to args')];
  }
  return setCommand(context, 'name an executable file of the image, with each argument as an item, or leave command out');
}

function setCommand(context: ContainerContext, advice: string): Solution[] {
  return isApp(context.workload) ? [setProp(context, 'command', '[\'<program>\', \'<argument>\']', advice)] : [];
}

function byExitCode(context: ContainerContext, run: any, { lines }: LogReading): Solution[] {
  const code: number = run.exitCode;
  const rejected = /([\w./-]+): (?:command )?not found|(?:unknown|unrecognized|invalid|illegal|no such|not defined).*?[ '"](--?\w[\w-]*)/i;
  const word = lines.map((line) => rejected.exec(line)?.slice(1).find(Boolean)).filter(Boolean).pop();
  const prop = ['args', 'command'].find((one) => word && mentions(context.container[one]?.join(' ') ?? '', word));
  if (prop !== undefined) {
    return guesses([adviseProp(context, prop, `${prop} has ${word}, which the image doesn't know: correct it`)]);
  }
  if (lines.some(isError) || mayHaveBeenKilled(context, secondsOfRun(run))) {
    return [];
  }
  // after any other last words, such as a request to edit a file, the program may be the right one
  if (code === 0 && (lines.length === 0 || lines.some((line) => /usage|--help|commands:|background|daemon/i.test(line)))) {
    const advice = 'run a program that stays in the foreground, or use a OneOffJob or ScheduledJob for one that ends';
    // `command` would replace the image's entry point, which often only lacks a subcommand
    return isApp(context.workload) && context.container.command === undefined
      ? [setProp(context, 'args', '[\'<argument>\']', advice)] : setCommand(context, advice);
  }
  if ([126, 127].includes(code) && lines.length === 0) {
    return missingProgram(context, '');
  }
  return code === 137 ? guesses([moreMemory(context)]) : [];
}
