import { claimPairs, growth, sizeOf } from '../claims';
import { Finding, FindingDetails, finding, kubectl } from '../finding';
import { componentOf, expansionOf, idFor, isOfMembers } from '../../objects';
import type { Change, Update } from '../update';

/** Changes of the sizes to which the library expands the claims of a StatefulSet. */
export function* expansion({ type, before, after }: Change, update: Update): Iterable<Finding> {
  for (const [old, next] of type === 'StatefulSet' ? claimPairs(before, after) : []) {
    const { name } = old.metadata;
    const [previous, declared] = [before, after].map((object) => expansionOf(object, name));
    const [from, to] = [previous?.size ?? sizeOf(old), declared?.size ?? sizeOf(next)];
    const storageClass = update.after.get(idFor('StorageClass', '', next.spec.storageClassName));
    const grows = declared !== undefined && growth(from, to) > 0;
    const growsFurther = declared?.maxSize !== undefined && declared.maxSize !== previous?.maxSize;
    if ((grows || growsFurther) && storageClass && !storageClass.allowVolumeExpansion) {
      yield finding('change-ignored', after,
        `the claims of ${name} can't grow, because the StorageClass ${storageClass.metadata.name} doesn't allow it`, {
          solution: 'allow expansion, if the driver supports it',
          commands: [kubectl('patch', storageClass, '-p', '{"allowVolumeExpansion":true}')],
        });
    } else if (grows) {
      const condition = storageClass ? '' : ', if their StorageClass has allowVolumeExpansion';
      const when = after.spec.replicas === 0 ? ' when its members run again' : '';
      yield finding('volume-expanded', after,
        `the claims of ${name} grow to ${to}${when}${condition}; they can't shrink again`);
    } else if (previous !== undefined && growth(from, to) < 0) {
      yield finding('change-ignored', after,
        `the claims of ${name} don't shrink from ${from}, and new claims get only ${to}`,
        { solution: `keep expansion.size at ${from}, unless the driver has refused that size: Kubernetes 1.34 and newer then retry with ${to}` });
    }
    const limit = declared?.maxSize ?? to;
    if (previous?.maxSize !== undefined && growth(previous.maxSize, limit) < 0) {
      yield finding('change-ignored', after,
        `the claims of ${name} may have grown up to ${previous.maxSize}: they don't shrink, and new claims get at most ${limit}`,
        { solution: 'if they are larger, set expansion.size to their size' });
    }
  }
}

/** Returns the solution for a workload of the library whose claim templates change only by larger sizes. */
export function expandInstead({ before, after, fields }: Change): FindingDetails | undefined {
  const changed = fields.filter((field) => field.startsWith('spec.volumeClaimTemplates'));
  const resized = claimPairs(before, after)
    .map(([old, next]) => [sizeOf(old), sizeOf(next), expansionOf(before, old.metadata.name)?.size ?? sizeOf(next)])
    .filter(([from, to]) => growth(from, to) !== 0);
  const isOnlyLarger = changed.every((field) => field.endsWith('.requests.storage'))
    && resized.every(([from, to]) => growth(from, to) > 0);
  const steps = resized.map(([from, to, expanded]) =>
    `keep the size at ${from}, and set expansion.size to ${growth(to, expanded) > 0 ? expanded : to}`);
  return isOnlyLarger && (isOfMembers(after) || componentOf(after) === 'stateful')
    ? { solution: `${steps.join('; ')} (docs/how-to/storage.md)` } : undefined;
}
