import { posix } from 'path';
import { KubeObject, displayName } from '../objects';
import { grouped } from '../status';
import { ObjectSet, idOf, listed } from '../updates';
import type { Inventory } from './inventory';
import { hasMark, isSameChart, markOf, marksOn } from './marks';
import { isPlain, isWorkload } from './recognition';
import { ChartRecord, Entry, SourceChart, currentEntries } from './record';
import { repositoryOf } from './source';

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
    this.entries = grouped(others.flatMap((record) => currentEntries(record).map((entry) => ({ record, entry }))), ({ entry }) => idOf(entry.object));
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

/** Returns why the charts may be of another app than their records, whose objects they would prune or overwrite. */
export function collisionOf(charts: SourceChart[], { manifests, own, elsewhere, live }: Inventory): string | undefined {
  const declared = new ObjectSet(manifests);
  const solution = 'give another app another chart id or folder, or replace them with --take-over';
  for (const records of grouped(own, (record) => isPlain(record) ? record.namespace : markOf(record)).values()) {
    const [record] = records;
    const entries = records.flatMap((one) => currentEntries(one).filter((entry) => {
      const found = live.get(idOf(entry.object));
      return found && holds(one, entry, found);
    }));
    const { objects, files, account } = charts.find((chart) => isSameChart(chart, record))!;
    const workloads = entries.map(({ object }) => object).filter(isWorkload);
    const isAtRisk = workloads.some((object) => !elsewhere.has(idOf(object)) || (!isPlain(record) && objects.some(isWorkload)));
    if (isAtRisk && !workloads.some((object) => declared.get(idOf(object)))) {
      return `the chart ${record.name} was deployed with ${listed(workloads.map(displayName))}, and now has none of its workloads: ${solution}`;
    }
    const added = objects.filter((object) => !workloads.some((one) => idOf(one) === idOf(object)));
    const ofOtherStage = workloads.filter((object) => !declared.get(idOf(object)) && !elsewhere.has(idOf(object))
      && added.some(({ kind, metadata }) => kind === object.kind && metadata.name === object.metadata.name));
    if (ofOtherStage.length > 0) {
      return `the chart ${record.name} was deployed with ${listed(ofOtherStage.map(displayName))}, `
        + `which this source has in another namespace: ${solution}`;
    }
    const read = objects.flatMap((object) => files?.get(idOf(object)) ?? []);
    const [before, now] = [entries.flatMap((entry) => entry.files ?? []), read]
      .map((locations) => locations.flatMap((file) => repositoryOf(file) ?? []));
    if (areDisjoint(before, now)) {
      return `the objects of the chart ${record.name} were deployed from the repository ${before[0]}, and this is ${now[0]}: ${solution}`;
    }
    const isOtherAccount = Boolean(record.account && account && record.account !== account);
    const dropped = entries
      .filter(({ object }) => isWorkload(object) && !declared.get(idOf(object)) && !elsewhere.has(idOf(object)))
      .filter((entry) => isOtherAccount || (record.isWhole && areDisjoint(foldersOf(entry.files), foldersOf(read))));
    if (dropped.length > 0) {
      const origin = isOtherAccount ? `the account ${record.account}` : foldersOf(dropped[0].files)[0];
      return `the chart ${record.name} was deployed from ${origin} `
        + `with ${listed(dropped.map(({ object }) => displayName(object)))}, and this source has other workloads: ${solution}`;
    }
  }
  return undefined;
}

const foldersOf = (files: string[] = []): string[] => files.map((file) => posix.dirname(file));

/** An empty list is unknown, and proves no difference. */
function areDisjoint<T>(some: T[], others: T[]): boolean {
  return some.length > 0 && others.length > 0 && !some.some((one) => others.includes(one));
}

/** Returns the record of a chart outside of the source, without the objects that the source takes. */
export function withoutTaken(record: ChartRecord, taken: ObjectSet): ChartRecord {
  const entries = record.entries.filter(({ object }) => !taken.get(idOf(object)));
  return entries.length === record.entries.length ? record : { ...record, entries, previous: `objects have moved out of the chart ${record.name}` };
}
