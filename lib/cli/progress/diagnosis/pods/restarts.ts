// Judges a container that is ready again. One that takes minutes to crash is ready most of the time.
import { componentOf } from '../../../../analysis/objects';
import { timeOf } from '../cluster-view';
import { ENDPOINT_SECONDS, prerequisitesOf } from '../dependencies';
import { isApp, isMain } from '../solutions';
import { ContainerContext, secondsOfRun } from './pod-state';

/** The runs of a loop differ in length, so each further restart demands more seconds beyond the last run. */
const MARGIN = { perRestart: 10, longest: 60 };
/** The lengths of a run, in seconds, that are worth a note. Shorter runs are usual while a server starts. */
const NOTED = { shortest: 60, longest: 3600 };

/** Whether a run has ended with its node or its runtime. Its exit code then isn't the program's. */
export function wasLost({ reason }: any): boolean {
  return ['Unknown', 'ContainerStatusUnknown'].includes(reason);
}

/** Whether a running container has restarted repeatedly, and hasn't yet clearly outlasted its last run. */
export function mayEndAgain({ view, status }: ContainerContext, run: any): boolean {
  const margin = Math.min(MARGIN.perRestart * (status.restartCount - 1), MARGIN.longest);
  return margin > 0 && view.secondsSince(status.state.running.startedAt) < secondsOfRun(run) + margin;
}

/** Whether nothing but the container explains the end of a run. The parts of a database also restart in a failover. */
export function isOwnFault(context: ContainerContext, run: any, wasKilled: boolean): boolean {
  const { view, workload } = context;
  const component = componentOf(workload);
  // a worker or a sidecar may end after a number of jobs
  const mustStay = ['web', 'stateful'].includes(component ?? '') && isMain(context);
  const isUnplanned = mustStay || wasKilled || run.exitCode !== 0 || run.reason === 'OOMKilled';
  const { doneAt } = prerequisitesOf(view, workload);
  return (isApp(workload) || !component) && isUnplanned && !wasLost(run)
    && timeOf(run.startedAt) > doneAt && timeOf(run.finishedAt) > doneAt + ENDPOINT_SECONDS * 1000;
}

/** Whether a user should know of repeated restarts that the command doesn't wait for. */
export function isWorthNote(run: any): boolean {
  return secondsOfRun(run) > NOTED.shortest && secondsOfRun(run) <= NOTED.longest;
}
