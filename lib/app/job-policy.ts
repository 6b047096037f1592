import type { k8s } from 'cdk8s-plus-28';
import type { Check } from '../core';
import { unlessEmpty } from '../pod';
import { RunProps, failOnExit } from '../workload';
import type { Program } from './program';
import type { JobProps } from './run-once-props';

/** The limit of the API server for an indexed Job. */
const MAX_PODS = 100_000;
const MAX_EXIT_CODE = 255;
/** The longest host name, without the digest of the Job and the dash before the index. */
const MAX_NAME_WITH_INDEX = 51;

/** Checks and renders the props for parallel pods and for failures. @see https://kubernetes.io/docs/concepts/workloads/controllers/job/ */
export function resolveJobPolicy(check: Check, props: JobProps, program: Program): RunProps['policy'] {
  const { completions, parallelism, indexed = false, failOnExitCodes = [], ignoreDisruptions = false, retries } = props;
  check.all(
    () => check.each(Object.entries({ completions, parallelism }), ([prop, pods = 1]) => check.integer(prop, pods, 1, MAX_PODS)),
    () => check.each(Object.entries({ indexed, ignoreDisruptions }), ([prop, value]) => check.boolean(prop, value)),
    () => check.list('failOnExitCodes', failOnExitCodes, (item, code) => check.integer(item, code, 1, MAX_EXIT_CODE)),
  );
  if (indexed) {
    check.given('completions', completions, 'set the number of indexes, or leave indexed out');
    check.that(`${program.name}${completions! - 1}`.length <= MAX_NAME_WITH_INDEX, `name is too long for the host names of ${completions} indexed pods: use a shorter name`);
  }
  check.that(program.exclusiveVolume === undefined || (parallelism ?? 1) === 1,
    `${program.exclusiveVolume} can be mounted on only one node at a time, but parallelism is ${parallelism}: make it shared, or leave parallelism out`);
  const values = [...new Set(failOnExitCodes)].sort((a, b) => a - b);
  const rules = unlessEmpty<k8s.PodFailurePolicyRule>([
    ...ignoreDisruptions ? [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] }] : [],
    ...values.length > 0 ? [failOnExit(values, program.name)] : [],
  ]);
  return {
    completions, parallelism, podFailurePolicy: rules && { rules },
    ...indexed && { completionMode: 'Indexed', backoffLimit: undefined, backoffLimitPerIndex: retries },
  };
}
