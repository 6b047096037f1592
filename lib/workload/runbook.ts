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
  shell: (rest: string): string => `${CLI} shell {instance}${IN_NAMESPACE} -- ${rest}`,
};

const descriptionOf = (command: string): string => `To see what is wrong with {instance}, run: ${command}`;

/** The description of an alert that has none. */
export const STATUS_DESCRIPTION = descriptionOf(FIRST_COMMAND.status);

/** Returns what a built-in alert tells the person on call. `section`: the anchor of a heading in the runbooks. */
export function runbook(section: string, command = FIRST_COMMAND.status): Pick<Alert, 'description' | 'runbookUrl'> {
  return { description: descriptionOf(command), runbookUrl: `${PAGE}#${section}` };
}

/** Replaces the placeholders in a description. Without a namespace, commands use that of the kubectl context. */
export function describedFor(description: string, instance: string, namespace: string | undefined): string {
  return description.split(IN_NAMESPACE).join(namespace === undefined ? '' : ` --namespace ${namespace}`)
    .split('{instance}').join(instance);
}
