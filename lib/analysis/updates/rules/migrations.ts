import {
  KubeObject, containersOf, differences, isGate, namespaceOf, podTemplateOf, templateChanges,
} from '../../objects';
import { Finding, finding } from '../finding';
import { Update } from '../update';

/** The fields of a container that determine what a migration does. */
const OF_MIGRATION = ['image', 'command', 'args', 'env', 'envFrom'];

/** Pods whose gate is open although their migration has changed: its Job has kept its name, so its key exists. */
export function* openGates(update: Update): Iterable<Finding> {
  const jobs = update.changes.filter(({ type }) => type === 'Job');
  for (const { before, after } of update.changes.filter((change) => templateChanges(change).length > 0)) {
    for (const key of gatesOf(after).filter((one) => gatesOf(before).includes(one))) {
      const job = jobs.find(({ after: one }) => one.metadata.name === key && namespaceOf(one) === namespaceOf(after));
      const problem = `the new pods don't wait for the migration ${key}, which keeps its name although`;
      const changed = job && OF_MIGRATION.find((field) => differences(valuesOf(job.before, field), valuesOf(job.after, field)).length > 0);
      if (changed !== undefined) {
        yield finding('migration-skipped', after, `${problem} the field ${changed} changes`,
          { solution: `set ${changed} in the cdk8s program, not with kustomize or another tool after the synthesis` });
      }
    }
  }
}

/** Returns the names of the Jobs that the pods of a workload wait for. */
function gatesOf(workload: KubeObject): string[] {
  const variables = containersOf(podTemplateOf(workload)?.spec).flatMap(({ env = [] }) => env);
  return [...new Set<string>(variables.filter(isGate).map(({ valueFrom }) => valueFrom!.configMapKeyRef.key))];
}

function valuesOf(job: KubeObject, field: string): unknown[] {
  return containersOf(podTemplateOf(job)?.spec).map((container) => container[field]);
}
