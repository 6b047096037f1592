import { KubeObject, containersOf, podTemplateOf } from '../../objects';
import { differences } from '../differences';
import { Finding, finding, kubectl } from '../finding';
import { mapsIn } from '../references';
import type { Change, Update } from '../update';

/** Changes that an apply doesn't make, because a default remains as it was first computed, or because of the merge. */
export function* ignoredChanges(change: Change, update: Update): Iterable<Finding> {
  const { type, before, after, applied, manifest } = change;
  const ignored = (message: string, solution: string, ...commands: string[]) => finding('change-ignored', after, message, { solution, commands });
  if (type === 'NetworkPolicy' && !manifest.spec?.policyTypes && !before.spec.egress !== !after.spec.egress
    && after.spec.policyTypes.includes('Egress') === !after.spec.egress) {
    yield ignored(`policyTypes keeps its first default, so ${after.spec.egress ? 'the egress rules aren\'t enforced' : 'all egress is denied'}`, 'set policyTypes');
  }
  if (type === 'Service' && applied.spec?.clusterIP === 'None' && !manifest.spec?.clusterIP && after.spec.type === 'ClusterIP') {
    yield ignored('clusterIP: None leaves the manifest, but the Service remains headless', 'delete it before the apply', kubectl('delete', after));
  }
  const [old, pod, wanted] = [applied, after, manifest].map((object) => podTemplateOf(object)?.spec);
  if (old?.serviceAccountName && !wanted?.serviceAccountName && !wanted?.serviceAccount && (pod?.serviceAccountName ?? 'default') !== 'default') {
    yield ignored(`serviceAccountName leaves the manifest, but the pods keep ${pod.serviceAccountName}`, 'set serviceAccountName: default');
  }
  for (const { name, image, imagePullPolicy } of containersOf(wanted)) {
    const [previous, next] = [old, pod].map((spec) => containersOf(spec).find((container) => container.name === name));
    if (!imagePullPolicy && image?.endsWith(':latest') && previous?.image !== image && next?.imagePullPolicy === 'IfNotPresent') {
      yield ignored(`the container ${name} keeps imagePullPolicy: IfNotPresent with the tag latest`, 'set imagePullPolicy, or use a fixed tag');
    }
  }
  yield* update.serverSide ? [] : sharedPortNumbers(change);
}

/** The lists of ports, by the name of their container. */
function portLists(object: KubeObject, type: string): Map<string, any[]> {
  return new Map((type === 'Service' ? [object.spec] : containersOf(podTemplateOf(object)?.spec)).map(({ name, ports }) => [name, mapsIn(ports)]));
}

function* sharedPortNumbers({ type, before, after }: Change): Iterable<Finding> {
  const numberOf = ({ port, containerPort }: any) => port ?? containerPort;
  for (const [name, ports] of portLists(before, type)) {
    for (const number of new Set(ports.map(numberOf))) {
      const [old, next] = [ports, portLists(after, type).get(name) ?? []].map((list) => list.filter((port) => numberOf(port) === number));
      if (next.length > 0 && old.length + next.length > 2 && differences(old, next).length > 0) {
        yield finding('ports-merged', after, `the port ${number} has several protocols, and a client-side apply changes or removes the wrong entry`,
          { solution: 'use kubectl apply --server-side, or different numbers' });
      }
    }
  }
}

/** Objects that the manifests define twice. */
export function duplicates({ overwritten }: Update): Finding[] {
  return overwritten.map((object) =>
    finding('duplicate-object', object, 'it has several definitions, and only the last is compared', { solution: 'remove a definition, or compare each environment by itself' }));
}
