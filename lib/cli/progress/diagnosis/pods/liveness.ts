// Kubernetes reports no success of a liveness probe, so only time without a kill shows that it passes.
import { isDeepStrictEqual } from 'util';
import { conditionOf, timeOf, timesSeen } from '../cluster-view';
import type { ContainerContext } from './pod-state';

/** After 25 warnings, the kubelet reports only one in five minutes. Some of them may have other reasons. */
const MUTED_AFTER_FAILURES = 20;
/** Until the Event of a probe can be read. */
const REPORT_SECONDS = 3;
/** A slower probe would hold up each rollout. */
const LONGEST_WAIT_SECONDS = 180;

/** Whether a ready container has a liveness probe that may never have passed, and hasn't had the time to show it. */
export function isLivenessUnproven({ view, pod, container, status }: ContainerContext, hasFailed: boolean): boolean {
  const { livenessProbe: probe, startupProbe, readinessProbe } = container;
  if (!probe || [startupProbe, readinessProbe].some((one) => one && isDeepStrictEqual(checkOf(one), checkOf(probe)))) {
    return false;
  }
  const startedAt = timeOf(status.state.running.startedAt);
  const readyAfter = (timeOf(conditionOf(pod, 'Ready')?.lastTransitionTime) - startedAt) / 1000;
  const startup = startupProbe ? Math.min(readyAfter, endOfRuns(startupProbe, 0, startupProbe.failureThreshold)) : 0;
  const failures = timesSeen(view.eventsOf(pod, 'Unhealthy'));
  const end = endOfRuns(probe, startup, hasFailed || failures >= MUTED_AFTER_FAILURES ? probe.failureThreshold : 1);
  return end - Math.max(startup, 0) <= LONGEST_WAIT_SECONDS && view.secondsSince(startedAt) < end + REPORT_SECONDS;
}

/** Whether a run was long enough for a probe to end it. In a long loop, the kubelet drops the Event of the kill. */
export function mayHaveBeenKilled({ container }: ContainerContext, seconds: number): boolean {
  return [container.startupProbe, container.livenessProbe].filter(Boolean)
    .some(({ failureThreshold = 3, periodSeconds = 10 }) => seconds >= (failureThreshold - 1) * periodSeconds);
}

function checkOf({ httpGet, tcpSocket, grpc, exec }: any): unknown[] {
  return [httpGet, tcpSocket, grpc, exec];
}

/** Returns by when a probe has run that often. Times are in seconds since the start of the container. */
function endOfRuns(probe: any, from: number, runs: number = 3): number {
  const { initialDelaySeconds = 0, periodSeconds = 10, timeoutSeconds = 1 } = probe;
  return Math.max(from, initialDelaySeconds) + runs * Math.max(periodSeconds, timeoutSeconds) + timeoutSeconds;
}
