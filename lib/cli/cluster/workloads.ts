import type { KubeObject, ObjectSet } from '../../analysis/objects';
import { TASK_LABEL, constructName, isOfTeam } from '../progress/diagnosis';
import { InputError } from '../terminal';
import { CHECK_PLACE } from './names';

/** The resources that `workloadsCalled` needs. */
export const WORKLOAD_RESOURCES = ['Deployment.apps', 'StatefulSet.apps', 'CronJob.batch', 'Job.batch'];

/** The namespace has no workload of a name. */
export class UnknownWorkload extends InputError {}

/** Whether a workload runs the user's program, and not a server or a tool of this library. */
export function isProgram(workload: KubeObject): boolean {
  return isOfTeam(workload) && workload.metadata.labels?.[TASK_LABEL] === undefined;
}

/** Returns the Deployment, StatefulSet or CronJob of a name, followed by its Jobs. A migration has only Jobs. */
export function workloadsCalled(name: string | undefined, namespace: string, objects: ObjectSet): KubeObject[] {
  const all = objects.ofType('Deployment', 'StatefulSet', 'CronJob', 'Job');
  const named = all.filter((one) => one.metadata.name === name || (isProgram(one) && constructName(one) === name));
  const runs = named.filter(({ kind }) => kind === 'CronJob')
    .flatMap(({ metadata: { uid } }) => all.filter(({ metadata }) => metadata.ownerReferences?.[0].uid === uid));
  if (named.length === 0) {
    const names = new Set(all.filter((one) => isProgram(one) && !one.metadata.ownerReferences).map(constructName));
    const solution = names.size > 0
      ? `use one of ${[...names].sort().join(', ')}` : `there is none, so ${CHECK_PLACE}`;
    throw new UnknownWorkload(`NAME must be an app or a job of the namespace ${namespace}, `
      + `got '${name ?? ''}': ${solution}`);
  }
  return [...new Set([...named, ...runs])];
}
