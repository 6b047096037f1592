import {
  KubeObject, MERGE_KEYS, containersOf, differences, isStandard, mapsIn, podTemplateOf, typeOf,
} from '../../objects';
import { Finding, finding } from '../finding';
import type { Change, Update } from '../update';

/** What a server-side apply adds to the key. The API server itself rejects a key twice in the other lists. */
const LISTS = new Map(Object.entries<(item: any) => unknown>({
  env: () => '',
  hostAliases: () => '',
  imagePullSecrets: () => '',
  ports: ({ protocol }) => protocol || 'TCP',
  topologySpreadConstraints: ({ whenUnsatisfiable }) => whenUnsatisfiable,
}));

/** The entries of a list that have the same key in a client-side apply. */
interface Entries {
  readonly list: string;
  /** Such as `containers[web].env has MODE`. */
  readonly description: string;
  readonly items: any[];
}

function entriesOf(object: KubeObject): Map<string, Entries> {
  const pod = isStandard(object) ? podTemplateOf(object)?.spec : undefined;
  const owners: [string, any][] = typeOf(object) === 'Service' ? [['spec.', object.spec]]
    : [['', pod], ...containersOf(pod).map((container): [string, any] => [`containers[${container.name}].`, container])];
  const entries = new Map<string, Entries>();
  for (const [path, owner] of owners) {
    for (const list of LISTS.keys()) {
      for (const item of mapsIn(owner?.[list])) {
        const description = `${path}${list} has ${MERGE_KEYS.get(list)!.map((key) => item[key]).find(Boolean) ?? 'an empty name'}`;
        entries.set(description, entries.get(description) ?? { list, description, items: [] }).get(description)!.items.push(item);
      }
    }
  }
  return entries;
}

const variantsOf = (list: string, items: any[]): number => new Set(items.map(LISTS.get(list)!)).size;

/** Changed entries of a list that a client-side apply can't tell apart. */
export function* confusedEntries({ before, after, applied, manifest, fields }: Change, { serverSide }: Update): Iterable<Finding> {
  const [old, next, previous, wanted] = fields.length === 0 || serverSide ? [] : [before, after, applied, manifest].map(entriesOf);
  for (const { list, description, items } of old?.values() ?? []) {
    const [kept, written] = [next, wanted].map((entries) => entries.get(description)?.items ?? []);
    const isRepeated = Math.max(items.length, kept.length) > 1;
    if (written.length === 0 || !isRepeated || differences(previous.get(description)?.items, written).length === 0
      || differences(items, kept).length === 0) {
      continue;
    }
    if (list === 'ports' && variantsOf(list, [...items, ...kept]) > 1) {
      yield finding('ports-merged', after,
        `the port ${items[0].port ?? items[0].containerPort} has several protocols, and a client-side apply changes or removes the wrong entry`,
        { solution: 'use kubectl apply --server-side, or different numbers' });
    } else if (after.kind !== 'Service') {
      const effect = kept.length < items.length ? 'removes all of these entries'
        : kept.length > items.length ? 'doesn\'t add the new entry' : 'changes the wrong entry';
      yield finding('entries-merged', after, `${description} more than once, so a client-side apply ${effect}`, {
        solution: kept.length < items.length ? 'apply twice: the second apply adds the entry again'
          : variantsOf(list, kept) === kept.length ? 'use kubectl apply --server-side' : 'list it once',
      });
    }
  }
}

/** Lists with a key twice, which a server-side apply rejects even if they don't change. */
export function repeatedKeys({ changes, created, serverSide }: Update): Finding[] {
  return (serverSide ? [...changes, ...created] : []).flatMap(({ manifest, after }) => [...entriesOf(manifest).values()]
    .filter(({ list, items }) => variantsOf(list, items) < items.length)
    .map(({ description }) =>
      finding('invalid-update', after, `${description} more than once, which a server-side apply rejects`, { solution: 'list it once' })));
}
