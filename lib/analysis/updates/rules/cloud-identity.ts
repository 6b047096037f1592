import { Finding, finding, kubectl } from '../finding';
import { idOf, namespaceOf, templateChanges } from '../../objects';
import { Change, Update } from '../update';

/** A webhook copies these annotations of a ServiceAccount into a pod, when that is created. */
const INJECTED = ['eks.amazonaws.com/role-arn', 'azure.workload.identity/client-id'];

/** Running pods that keep their previous identity, and fail when it is deleted. */
export function* staleIdentity({ type, before, after }: Change, update: Update): Iterable<Finding> {
  const key = INJECTED.find((one) => before.metadata.annotations?.[one] !== after.metadata.annotations?.[one]);
  if (type !== 'ServiceAccount' || key === undefined) {
    return;
  }
  const unchanged = update.changes.filter((change) => templateChanges(change).length === 0)
    .map((change) => idOf(change.after));
  const users = update.after.ofType('DaemonSet', 'Deployment', 'StatefulSet').filter((workload) =>
    unchanged.includes(idOf(workload)) && namespaceOf(workload) === namespaceOf(after)
    && workload.spec.template?.spec?.serviceAccountName === after.metadata.name);
  for (const workload of users) {
    yield finding('stale-config', workload, `${key} of its ServiceAccount changes, but running pods keep theirs`, {
      solution: 'restart the pods after the apply, before you delete the previous identity',
      commands: [kubectl('rollout restart', workload, '--field-manager=flux-client-side-apply')],
    });
  }
}
