import { KubeObject, idFor, idOf, namespaceOf, typeOf } from '../../../analysis/objects';
import type { ChartName } from './marks';
import { ChartRecord, Entry, currentEntries } from './record';
import { Source, covers, mayBeSameFile } from './source';

const WORKLOADS = ['Cluster', 'CronJob', 'DaemonSet', 'Deployment', 'StatefulSet'];
/** A location, or the name of a file or a pipe in a record in the format of e2e04b37. */
const PLAIN_NAME = /[/: ]|\.(ya?ml|json)$|^stdin$/;
const UNKNOWN_FILE = 'a file that wasn\'t recorded';

/** Whether an object distinguishes one app from another. Apps often share the names of their Secrets and namespaces. */
export const isWorkload = ({ kind }: KubeObject): boolean => WORKLOADS.includes(kind);

/** Whether a chart is of plain files, which no cdk8s program has named. */
export const isPlain = ({ name }: ChartName): boolean => PLAIN_NAME.test(name);

/** Whether a source is a later version of the plain files of a record, or of some of them. */
export function continues(source: Source, record: ChartRecord, takesOver: boolean): boolean {
  const declared = filesById(source);
  const isDeclared = ({ object }: Entry): boolean => declared.has(idOf(object));
  const overlaps = (some: Entry[]): boolean => {
    const workloads = some.filter(({ object }) => isWorkload(object));
    return (workloads.length > 0 ? workloads : some).some(isDeclared);
  };
  const entries = currentEntries(record);
  const covered = entries.filter(({ files }) => files?.some((file) => covers(source, file)));
  const read = new Set([...declared.values()].flat());
  if (read.size === 1 && isUnrelated(covered.map(({ object }) => object), [...source.files.keys()], takesOver)) {
    return false;
  }
  if (overlaps(covered) || covered.some(({ files }) => files!.some((file) => read.has(file)))) {
    return true;
  }
  const hasSameFile = entries.some(({ object, files = [record.name] }) =>
    declared.get(idOf(object))?.some((file) => files.some((other) => mayBeSameFile(file, other))));
  const withoutLocation = entries.filter(({ files }) => files === undefined);
  return hasSameFile && (overlaps(withoutLocation) || isSameApp(source, record.workloads ?? []));
}

/** One pipe or scratch file can carry anything in turn. */
function isUnrelated(before: KubeObject[], now: KubeObject[], takesOver: boolean): boolean {
  const ids = before.filter(({ kind }) => kind !== 'Namespace').map(idOf);
  return ids.length > 0 && !now.some((object) => ids.includes(idOf(object)))
    && !(takesOver && before.some(isWorkload) && now.some(isWorkload));
}

/** Whether the same files now have a workload of a record in another namespace. */
export function isOtherStage(source: Source, record: ChartRecord): boolean {
  const declared = filesById(source);
  const namespaces = [...new Set([...source.files.keys()].map(namespaceOf))];
  return currentEntries(record).filter(({ object }) => isWorkload(object) && !declared.has(idOf(object)))
    .some(({ object, files }) => namespaces.flatMap((namespace) =>
      declared.get(idFor(typeOf(object), namespace, object.metadata.name)) ?? [])
      .some((file) => files === undefined || record.isWhole || files.includes(file)));
}

/** Returns the objects of a record that files outside of the source have, each with these files. */
export function filesOutside(source: Source, record?: ChartRecord): Map<string, string[]> {
  const declared = filesById(source);
  const entries = record ? currentEntries(record) : [];
  if (record === undefined || record.isWhole) {
    return new Map();
  }
  const hasMoved = !entries.some(({ files }) => files?.some((file) => covers(source, file)));
  const namespaces = new Set([...source.files.keys()].map(({ metadata }) => metadata.namespace)).add(undefined);
  const outsideOf = ({ object, files }: Entry): string[] => {
    if (declared.has(idOf(object)) && (hasMoved || files === undefined)) {
      return [];
    }
    // a record in the format of e2e04b37 has one chart for all files of one name
    const mayBeMerged = isPlain(record) || !namespaces.has(object.metadata.namespace);
    return files?.filter((file) => !covers(source, file)) ?? (mayBeMerged ? [UNKNOWN_FILE] : []);
  };
  const outside = entries.map((entry): [string, string[]] => [idOf(entry.object), outsideOf(entry)]);
  return new Map(outside.filter(([, files]) => files.length > 0));
}

/** Whether the source has only added workloads, or only removed some. */
function isSameApp({ files }: Source, recorded: string[]): boolean {
  const workloads = [...files.keys()].filter(isWorkload).map(idOf);
  const common = workloads.filter((id) => recorded.includes(id)).length;
  return common > 0 && common === Math.min(workloads.length, recorded.length);
}

function filesById({ files }: Source): Map<string, string[]> {
  return new Map([...files].map(([object, locations]) => [idOf(object), locations]));
}
