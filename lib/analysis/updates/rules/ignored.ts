import { containersOf, podTemplateOf } from '../../objects';
import { Finding, finding, kubectl } from '../finding';
import type { Change, Update } from '../update';

/** Changes that an apply doesn't make, because a default remains as it was first computed, or because of the merge. */
export function* ignoredChanges({ type, before, after, applied, manifest }: Change): Iterable<Finding> {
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
    yield ignored(`serviceAccountName leaves the manifest, but the pods keep ${pod!.serviceAccountName}`, 'set serviceAccountName: default');
  }
  for (const { name, image, imagePullPolicy } of containersOf(wanted)) {
    const [previous, next] = [old, pod].map((spec) => containersOf(spec).find((container) => container.name === name));
    if (!imagePullPolicy && image?.endsWith(':latest') && previous?.image !== image && next?.imagePullPolicy === 'IfNotPresent') {
      yield ignored(`the container ${name} keeps imagePullPolicy: IfNotPresent with the tag latest`, 'set imagePullPolicy, or use a fixed tag');
    }
  }
}

/** Objects that the manifests define twice. */
export function duplicates({ overwritten }: Update): Finding[] {
  return overwritten.map((object) =>
    finding('duplicate-object', object, 'it has several definitions, and only the last is compared', { solution: 'remove a definition, or compare each environment by itself' }));
}
