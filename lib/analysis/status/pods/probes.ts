import type { KubeObject } from '../../objects';
import { componentOf } from '../../updates';
import { timeOf } from '../cluster-view';
import { prerequisitesOf } from '../dependencies';
import { Diagnosis, Solution, failedIf, waiting } from '../diagnosis';
import { LogReading, readLog } from '../logs/hints';
import { listenerHints } from '../logs/listeners';
import { redacted } from '../logs/log-lines';
import { isApp, isMain, literal, setProp } from '../solutions';
import { ContainerContext, containerEvents } from './pod-state';

const DEFAULT_PATHS = ['/readyz', '/healthz'];
/** How long a probe is rejected before that is a failure. Some servers respond with 404 on their real path until the app is loaded. */
const REJECTED_SECONDS = { usually: 20, whileLoading: 90 };
/** An ordinary start, whose failed probes aren't worth showing. */
const START_SECONDS = 10;
const REJECTED = /statuscode: 4(?!08|25|29)\d\d|HTTP response to HTTPS|malformed HTTP|executable file not found|does not implement the grpc/;
const REFUSED = /connection refused|failed to connect service/;

/** Diagnoses a container that runs, and isn't ready. */
export function probeProblem(context: ContainerContext): Diagnosis | undefined {
  const { view, workload, container, status } = context;
  // the controller of a database explains its members
  if (!status.state?.running || status.ready || (componentOf(workload) && !isApp(workload))) {
    return undefined;
  }
  const startedAt = timeOf(status.state.running.startedAt);
  if (view.secondsSince(startedAt) < START_SECONDS) {
    return waiting('starting', `the container ${container.name} is starting`);
  }
  const { pending, doneAt } = prerequisitesOf(view, workload);
  if (pending.length > 0) {
    return waiting('dependency-pending', `the container ${container.name} runs, and waits for ${pending.join(', ')}`);
  }
  const log = readLog(context, false);
  const kind = status.started ? 'readiness' : 'startup';
  if (container[`${kind}Probe`] === undefined) {
    return { ...waiting('running', `the container ${container.name} is running`), ...log.solutions.length > 0 && shown(log) };
  }
  const event = failureOf(context, kind);
  const since = Math.max(startedAt, doneAt);
  const mayBeLoading = /statuscode: 404/.test(event?.message) && !DEFAULT_PATHS.includes(container[`${kind}Probe`].httpGet?.path);
  // the kubelet stops repeating an Event after a while, so only its first time counts
  const rejectedFor = REJECTED.test(event?.message) ? view.secondsSince(Math.max(since, timeOf(event!.firstTimestamp))) : 0;
  const isRejected = rejectedFor >= REJECTED_SECONDS[mayBeLoading ? 'whileLoading' : 'usually'];
  const isOverdue = kind === 'readiness' && view.secondsSince(Math.max(since, unreadySince(context))) > workload.spec.progressDeadlineSeconds;
  return { ...failedProbe(context, log, kind), state: failedIf(isRejected || isOverdue) };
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
  if (REJECTED.test(reported)) {
    return { cause: 'probe-rejected', message, evidence, solutions: otherProbes(context, kind, reported) };
  }
  const listener = REFUSED.test(reported) ? listenerHints(context, log.lines, port) : undefined;
  const found = listener ?? log;
  return {
    cause: REFUSED.test(reported) ? 'port-closed' : 'probe-failing',
    message,
    evidence: [...evidence, ...found.evidence],
    solutions: found.solutions.length > 0 ? found.solutions : withoutHint(context, kind, reported),
  };
}

const shown = ({ evidence, solutions }: LogReading): Partial<Diagnosis> => ({ evidence, solutions });

function unreadySince({ pod }: ContainerContext): number {
  return timeOf(pod.status.conditions?.find(({ type }: any) => type === 'Ready')?.lastTransitionTime);
}

function failureOf(context: ContainerContext, kind: string): KubeObject | undefined {
  return containerEvents(context, 'Unhealthy').find(({ message }) => message.toLowerCase().includes(`${kind} probe`));
}

/** `options`: those of an HTTP probe. Without a path, the probe is a TCP connection. */
function setProbe(context: ContainerContext, kind: string, advice: string, path?: string, options?: string): Solution {
  const args = path === undefined ? '' : [literal(path), options].filter(Boolean).join(', ');
  return isMain(context)
    ? setProp(context, 'health', `Health.${path ? 'single' : 'tcp'}(${args})`, advice)
    : setProp(context, 'sidecars', `[{ name: ${literal(context.container.name)}, ${kind}: Probe.${path ? 'http' : 'tcp'}(${args}) }]`, advice);
}

function otherProbes(context: ContainerContext, kind: string, reported: string): Solution[] {
  const path = context.container[`${kind}Probe`]?.httpGet?.path;
  const tcp = setProbe(context, kind, 'check only that the port is open');
  if (/statuscode: (400|403|421)/.test(reported)) {
    const advice = 'send a host name that the app accepts, instead of the pod\'s address';
    return [setProbe(context, kind, advice, path, '{ headers: { Host: \'<host>\' } }'), tcp];
  }
  return [tcp, setProbe(context, kind, 'name a path that responds with 200 without a login', '/<path>')];
}

function withoutHint(context: ContainerContext, kind: string, reported: string): Solution[] {
  const probe = context.container[`${kind}Probe`] ?? {};
  if (REFUSED.test(reported) && isMain(context) && componentOf(context.workload) === 'web') {
    const longer = 'Health.of({ startup: Probe.tcp({ failureThreshold: 180 }), readiness: Probe.tcp() })';
    return [
      { ...setProp(context, 'port', '<number>', 'unless the app is still starting, name its port, and let it listen on 0.0.0.0'), isGuess: true },
      ...context.status.restartCount > 0 ? [{ ...setProp(context, 'health', longer, 'allow a longer start'), isGuess: true }] : [],
    ];
  }
  if (/Get "https:/.test(reported) && probe.httpGet?.scheme !== 'HTTPS') {
    return [setProbe(context, kind, 'avoid the redirect to HTTPS', probe.httpGet.path, '{ headers: { \'X-Forwarded-Proto\': \'https\' } }')];
  }
  if (/deadline exceeded|Timeout/.test(reported) && probe.httpGet) {
    const options = `{ timeout: Duration.seconds(${5 * probe.timeoutSeconds}), period: Duration.seconds(${10 * probe.timeoutSeconds}) }`;
    return [{ ...setProbe(context, kind, 'give the app longer to respond', probe.httpGet.path, options), isGuess: true }];
  }
  return [];
}
