import { isDeepStrictEqual } from 'util';
import { UNREACHED, checkAddress } from '../checks/addresses';
import type { Check, Clue } from '../checks/clue';
import { listenerIn } from '../checks/listeners';
import { checkPath } from '../checks/paths';
import { checkProcess } from '../checks/process';
import { checkRefusal } from '../checks/refusals';
import { checkVariable } from '../checks/variables';
import type { Solution } from '../diagnosis';
import type { ContainerContext } from '../pods/pod-state';
import { guesses, isOfUser } from '../solutions';
import { GOES_ON, STACK_FRAME, excerptOf, isBug, isError, isTolerated, linesOf, shapeOf } from './log-lines';

const CHECKS: Check[] = [checkRefusal, checkProcess, checkPath, checkAddress, checkVariable];
const NEARBY_LINES = 3;
/** An error that has no cause of its own. */
const GIVES_UP = /exit(ed with)? (code|status)|command failed|giving up|attempts|retries|^npm (ERR|error)|HTTP\/1/i;
const PROGRESS = /^(\S+ +){0,4}(starting|started|launching)\b/i;
/** Calls that apps make by themselves, and can do without. */
const CALLS_HOME =
  /telemetry|analytics|(update|version)s?[ ._-]?check|check\w* for (\w+ )?(update|version)|usage stat/i;

/** The lines of a log that explain a fault, and the solutions that they suggest. */
export interface LogReading {
  readonly lines: string[];
  readonly evidence: string[];
  readonly solutions: Solution[];
}

/** Reads the log of a running container. */
export function readLog(context: ContainerContext): LogReading {
  const log = context.view.logOf(context.pod, context.container.name, false);
  return readingOf(context, log, false);
}

/** Reads the log of a container's last run. The next run may have begun since its status was read. */
export function readLastRun(context: ContainerContext, wasKilled = false): LogReading {
  const { view, pod, container, status } = context;
  const readings = (status.state.running ? [true] : [false, true])
    .map((previous) => readingOf(context, view.logOf(pod, container.name, previous), !wasKilled));
  // while a container waits, `previous` is its last run, also after the next start
  const ordered = status.state.waiting ? readings.reverse() : readings;
  return ordered.find(({ lines, solutions }) => solutions.length > 0 || lines.some(isError))
    ?? ordered.find(({ lines }) => lines.length > 0) ?? ordered[0];
}

/** Returns the excerpt of a log, and the solutions for its last line that the manifests explain. */
export function readingOf(context: ContainerContext, log: string | undefined, hasEnded: boolean): LogReading {
  const lines = linesOf(log ?? '');
  if (lines.length === 0) {
    return { lines, evidence: log === undefined ? [] : ['(the log is empty, or can\'t be read)'], solutions: [] };
  }
  for (const index of isOfUser(context) ? suspectsIn(lines, hasEnded) : []) {
    const nearby = lines.slice(Math.max(0, index - NEARBY_LINES), index + NEARBY_LINES + 1);
    for (const check of CHECKS) {
      const solutions = check(context, { line: lines[index], nearby });
      if (solutions.length > 0) {
        const decisive = linesNeeded(context, check, { line: lines[index], nearby });
        return { lines, evidence: excerptOf(lines, ...decisive), solutions: guesses(solutions) };
      }
    }
  }
  return { lines, evidence: excerptOf(lines), solutions: [] };
}

/** Returns the line of a clue, and the neighbours without which a check has another result. */
function linesNeeded(context: ContainerContext, check: Check, { line, nearby }: Clue): string[] {
  const solutions = check(context, { line, nearby });
  return nearby.filter((other) => other !== line).reduce((needed, other) => {
    const fewer = needed.filter((one) => one !== other);
    return isDeepStrictEqual(check(context, { line, nearby: fewer }), solutions) ? fewer : needed;
  }, nearby);
}

/** Whether a line only notes an absence: it says what follows from it, or the program got as far as to connect. */
function isOnlyNote(line: string, laterErrors: string[]): boolean {
  if (laterErrors.length === 0 || isError(line)) {
    return false;
  }
  const hasConnected = !UNREACHED.test(line) && laterErrors.every((error) => UNREACHED.test(error));
  return /^(?=\w).*\b(not set|not found)\b.*([,;]| -) /.test(line)
    || (hasConnected && /not (found|exist|empty)/.test(line) && line.includes('/'));
}

/** Returns the indexes of the lines that may have the cause, from the end. Most logs also have harmless errors. */
function suspectsIn(lines: string[], hasEnded: boolean): number[] {
  const suspects = new Map<string, number>();
  const shapes = lines.map(shapeOf);
  const later: string[] = [];
  for (let index = lines.length - 1; index >= 0; index -= 1) {
    const line = lines[index];
    // the program has survived the errors before this line, unless it now lacks their files
    const hasGoneOn = later.length > 0 ? listenerIn(line) ?? (PROGRESS.test(line) && !isError(line))
      : hasEnded && listenerIn(line);
    if (hasGoneOn && !later.some((error) => /no such|not found|not exist|directory/i.test(error))) {
      break;
    }
    const isRetry = UNREACHED.test(line) && later.every((error) => /connect|timed? ?out/i.test(error));
    // a warning counts if the program ends with it, or keeps repeating it
    const isLast = hasEnded ? index >= lines.length - NEARBY_LINES : shapes.indexOf(shapes[index]) < index;
    const counts = !isTolerated(line) || (!GOES_ON.test(line) && (isRetry || (isLast && later.length === 0)));
    if (counts && !isOnlyNote(line, later) && !CALLS_HOME.test(line) && !STACK_FRAME.test(line)
      && !suspects.has(line)) {
      suspects.set(line, index);
    }
    if (isBug(line)) {
      break;
    }
    if (isError(line) && !GIVES_UP.test(line)) {
      later.push(line);
    }
  }
  return [...suspects.values()];
}
