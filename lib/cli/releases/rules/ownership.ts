import { KubeObject, ObjectSet, displayName, idOf } from '../../../analysis/objects';
import { listed } from '../../../analysis/updates';
import type { Inventory } from './inventory';
import { hasMark, markOf, marksOn } from './marks';
import { isPlain } from './recognition';
import { ChartRecord, Entry, currentEntries, isNamedByContent } from './record';

/** The annotations, labels and field managers by which other tools mark their objects. */
const MARKS: { [mark: string]: string } = {
  'helm.toolkit.fluxcd.io/name': 'Flux',
  'kustomize.toolkit.fluxcd.io/name': 'Flux',
  'meta.helm.sh/release-name': 'Helm',
  'argocd.argoproj.io/tracking-id': 'Argo CD',
  'argocd.argoproj.io/instance': 'Argo CD',
  'argocd-controller': 'Argo CD',
};
/** The labels of tools that run no controller, and whose objects can therefore be taken over. */
const SETS = { 'kapp.k14s.io/app': 'kapp', 'applyset.kubernetes.io/part-of': 'an ApplySet of kubectl' };

/** Returns the tool that manages an object in the cluster, with its mark. */
export function managerOf({ metadata: { annotations, labels, managedFields = [] } }: KubeObject): string | undefined {
  const keys = [...Object.keys({ ...annotations, ...labels }), ...managedFields.map(({ manager }: any) => manager)];
  const mark = Object.keys(MARKS).find((one) => keys.includes(one));
  return mark && `${MARKS[mark]} (${mark})`;
}

/** Returns the owner or the tool that has an object too. Nothing shows whether it came before or after `deploy`. */
export function adopterOf({ metadata: { labels, ownerReferences } }: KubeObject): string | undefined {
  const [owner] = ownerReferences ?? [];
  return owner ? `the ${owner.kind} ${owner.name}` : Object.entries(SETS).find(([label]) => labels?.[label])?.[1];
}

/** Whether an entry still counts. It doesn't if only other charts mark the object since they took it over or recreated it. */
export function holds(record: ChartRecord, { isMarked, uid }: Entry, live?: KubeObject): boolean {
  return live === undefined || marksOn(live).length === 0 || hasMark(live, record) || (!isMarked && (uid ?? live.metadata.uid) === live.metadata.uid);
}

/** The other sources that have an object. */
export class Owners {
  private readonly entries: Map<string, { record: ChartRecord; entry: Entry }[]>;
  private readonly known: Set<string>;

  constructor(private readonly inventory: Inventory) {
    const { own, others } = inventory;
    this.entries = Map.groupBy(others.flatMap((record) => currentEntries(record).map((entry) => ({ record, entry }))),
      ({ entry }) => idOf(entry.object));
    this.known = new Set([...own, ...others].map(markOf));
  }

  /** Returns their names. A mark counts also if its record is deleted, or can't be read. */
  public of(live: KubeObject): string[] {
    const holders = this.entries.get(idOf(live))?.filter(({ record, entry }) => holds(record, entry, live)) ?? [];
    const adopter = adopterOf(live);
    return [
      ...adopter && !this.isOwn(live) ? [adopter] : [],
      ...holders.map(({ record }) => nameOf(record)),
      ...marksOn(live).filter(([mark]) => !this.known.has(mark)).map(([, namespace]) => `another chart in the namespace ${namespace}`),
      ...this.inventory.elsewhere.get(idOf(live)) ?? [],
    ];
  }

  /** Adds the sources that have removed the object without pruning it: their data may be in it, or depend on it. */
  public withFormer(live: KubeObject): string[] {
    const former = this.inventory.others.filter((record) =>
      record.entries.some((entry) => entry.isLeft && entry.uid === live.metadata.uid && holds(record, entry, live)));
    return [...this.of(live), ...this.isOwn(live) ? [] : former.map(nameOf)];
  }

  private isOwn({ metadata }: KubeObject): boolean {
    return this.inventory.own.some(({ entries }) => entries.some(({ uid }) => uid === metadata.uid));
  }
}

function nameOf(record: ChartRecord): string {
  return `${isPlain(record) ? '' : 'the chart '}${record.name} in the namespace ${record.namespace}`;
}

/** Returns why a repository may not prune these objects: it may have another app with the same chart id. */
export function foreignRemoval(record: ChartRecord, pruned: KubeObject[], repository?: string): string | undefined {
  const { repositories = [], entries } = record;
  const recorded = new ObjectSet(entries.map(({ object }) => object));
  const removed = pruned.filter((object) => recorded.get(idOf(object)) && !isNamedByContent(object));
  const isForeign = repository !== undefined && repositories.length > 0 && !repositories.includes(repository);
  return !isForeign || removed.length === 0 ? undefined
    : `${nameOf(record)} was deployed from the repository ${listed(repositories)}, and ${repository} would remove `
      + `${listed(removed.map(displayName))}: give another app another chart id, or deploy once with --take-over`;
}

/** Returns the record of a chart outside of the source, without the objects that the source takes. */
export function withoutTaken(record: ChartRecord, taken: ObjectSet): ChartRecord {
  return { ...record, entries: record.entries.filter(({ object }) => !taken.get(idOf(object))) };
}
