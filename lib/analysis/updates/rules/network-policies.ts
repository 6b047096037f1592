import { KubeObject, displayName, podTemplateOf, selects } from '../../objects';
import { ALL_PORTS, DIRECTIONS, Endpoint, Network, decide, exampleLabels, interruptedFlows, networkOf, requirementsOf } from '../../reachability';
import { Finding, finding, kubectlIn } from '../finding';
import { componentOf } from '../library-objects';
import { namespaceOf } from '../object-set';
import type { Update } from '../update';

/** The steps for manifests from other sources than this library. */
const TWO_STEPS = 'first apply policies that allow both the old and the new pods and ports, then remove the old rules when the rollout has finished';

const isPolicy = ({ kind }: KubeObject) => kind.endsWith('NetworkPolicy');
const nameOf = ({ id, manifest }: Endpoint) => manifest && !isPolicy(manifest) ? displayName(manifest) : id;

/** Connections that the new NetworkPolicies deny, during the rollout or after it. */
export function* networkPolicies(update: Update): Iterable<Finding> {
  const isAffected = [...update.added, ...update.removed].some(isPolicy) || update.changes.some(({ after, fields }) =>
    fields.some((field) => isPolicy(after) || /metadata(\.labels|$)|\.ports|ontainers$/.test(field)));
  if (!isAffected) {
    return;
  }
  const pods = podsOutside(update);
  const [before, after] = [update.before, update.after].map(({ all }) => networkOf(all, { pods, plugin: update.networkPlugin }));
  // the pods of an existing Job have usually finished
  for (const { from, to, port, cause, steps } of interruptedFlows(before, after).filter((flow) => flow.from.manifest?.kind !== 'Job')) {
    const object: KubeObject = to.manifest ?? from.manifest;
    const target = `${nameOf(to)}${port.port === ALL_PORTS ? '' : ` on port ${port.port}/${port.protocol ?? 'TCP'}`}`;
    // the second step of removing a connection
    const isDeclared = cause === 'closed' && from.manifest && componentOf(from.manifest) && decide(after, 'egress', from, to, port) === 'denied';
    const running = (side: string) => cause === side ? 'the running pods of ' : '';
    yield finding('traffic-denied', object, `${running('old-client')}${nameOf(from)} can no longer reach ${running('old-server')}${target}`, {
      severity: isDeclared ? 'warning' : 'error',
      solution: cause === 'closed' || componentOf(object) ? steps : TWO_STEPS,
    });
  }
  yield* isolations(before, after);
}

/** Stands in for the pods of policies that select no workload of the manifests, such as the pods of an operator. */
function podsOutside({ before, changes }: Update): Endpoint[] {
  const hasPods = (policy: KubeObject) => before.workloads.some((workload) =>
    namespaceOf(workload) === namespaceOf(policy) && selects(policy.spec.podSelector, podTemplateOf(workload).metadata?.labels));
  const policies = changes.filter(({ type, fields }) => type === 'NetworkPolicy' && fields.length > 0).map((change) => change.before);
  return policies.filter((policy) => !hasPods(policy)).map((manifest) => {
    const labels = exampleLabels(requirementsOf(manifest.spec.podSelector));
    return { id: `the pods of ${displayName(manifest)}`, namespace: namespaceOf(manifest), labels, manifest };
  });
}

function* isolations(before: Network, after: Network): Iterable<Finding> {
  const running = new Map(before.pods.map((pod) => [pod.id, pod]));
  for (const pod of after.pods.filter(({ id, manifest }) => manifest && running.has(id))) {
    const [old, next] = [before.policiesOf(running.get(pod.id)!), after.policiesOf(pod)];
    const [wasIsolated, isIsolated] = [old, next].map((policies) => policies.flatMap(({ isolates }) => isolates));
    for (const direction of DIRECTIONS.filter((side) => isIsolated.includes(side) && !wasIsolated.includes(side))) {
      const details = {
        solution: `allow ${direction === 'egress' ? 'DNS and all its dependencies' : 'all its clients'} in the same apply`,
        commands: [kubectlIn(pod.manifest, 'describe', 'networkpolicies')],
      };
      const deniesAll = next.every((policy) => policy[direction].length === 0) && (direction === 'egress' || pod.ports?.length);
      yield deniesAll
        ? finding('traffic-denied', pod.manifest, `its first NetworkPolicy for ${direction} denies all connections`, details)
        : finding('pods-isolated', pod.manifest, `its first NetworkPolicy for ${direction} denies all connections that no rule allows`, details);
    }
  }
}
