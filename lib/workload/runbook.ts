import { Duration } from 'cdk8s';
import type { Alert } from './alert';

const PAGE = 'https://github.com/cdk8s-patterns/cdk8s-patterns/blob/main/docs/how-to/runbooks.md';
const IN_NAMESPACE = ' --namespace {namespace}';
const CLI = 'npx --no-install cdk8s-patterns';

/** The commands with which runbooks begin. None of them changes anything. */
export const FIRST_COMMAND = {
  status: `${CLI} status${IN_NAMESPACE} --name {instance}`,
  kubectl: (rest: string): string => `kubectl${IN_NAMESPACE} ${rest}`,
  /** For an alert with the label `pod`. */
  inPod: (command: string): string => `kubectl${IN_NAMESPACE} exec {{ $labels.pod }} -- ${command}`,
  inspect: (option = '--pod {{ $labels.pod }}'): string => `${CLI} inspect {instance}${IN_NAMESPACE} ${option}`,
  shell: (rest: string): string => `${CLI} shell {instance}${IN_NAMESPACE} -- ${rest}`,
};

/** The section for the sessions, locks and tables of PostgreSQL and MySQL. */
export const SLOW_DATABASE = 'slow-or-stuck-database';

const descriptionOf = (command: string): string => `To see what is wrong with {instance}, run: ${command}`;

/** The description of an alert that has none. */
export const STATUS_DESCRIPTION = descriptionOf(FIRST_COMMAND.status);

/** Returns the annotations of a built-in alert. `section`: the anchor of a heading in the runbooks. */
export function runbook(section: string, command = FIRST_COMMAND.status): Pick<Alert, 'description' | 'runbookUrl'> {
  return { description: descriptionOf(command), runbookUrl: `${PAGE}#${section}` };
}

/**
 * Returns the alert on sessions that queue for a lock. `longWaits` counts those that have waited for seconds: on a busy
 * server, many wait briefly. A minute without any ends it, because clients give up and return.
 */
export function lockQueueAlert(name: string, longWaits: string): Alert {
  return {
    name,
    severity: 'critical',
    pendingPeriod: Duration.minutes(3),
    expr: `max by (namespace, pod) (max_over_time(${longWaits}[1m])) > 1`,
    summary: 'statements have been queueing behind a lock for minutes: end the session that blocks them',
    ...runbook(SLOW_DATABASE, FIRST_COMMAND.inspect()),
  };
}

/** Replaces the placeholders in a description. Without a namespace, commands use that of the kubectl context. */
export function describedFor(description: string, instance: string, namespace: string | undefined): string {
  return description.split(IN_NAMESPACE).join(namespace === undefined ? '' : ` --namespace ${namespace}`)
    .split('{instance}').join(instance);
}
