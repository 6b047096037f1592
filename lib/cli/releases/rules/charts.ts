import { posix } from 'path';
import { KubeObject, ObjectSet, idOf } from '../../../analysis/objects';
import { ChartName, isSameChart } from './marks';
import { continues, filesOutside, isOtherStage, isPlain, isWorkload } from './recognition';
import { ChartRecord, SourceChart, applicationOf, currentEntries } from './record';
import type { Source } from './source';

/** The name that cdk8s gives the file of a chart. `app` is the file of all charts. */
const CHART_FILE = /^(?:\d{4}-)?(?!app\.)([a-z0-9-]+)\.k8s\.yaml$/;
/** The name of a file that cdk8s writes for one object. */
export const OBJECT_FILE = /^[A-Z]\w*\..+\.k8s\.yaml$/;

/** An object in one of its files. */
interface Definition {
  readonly object: KubeObject;
  readonly file: string;
}

/** The charts of a source. */
export interface Division {
  readonly charts: SourceChart[];
  /** The objects of these charts that files outside of the source have, each with these files. */
  readonly elsewhere: Map<string, string[]>;
}

/** Divides a source into charts, and finds the records that they continue. */
export function chartsOf(source: Source, records: ChartRecord[], takesOver = false): Division {
  const all = [...source.files].flatMap(([object, files]) => files.map((file) => ({ object, file })));
  const fallback = mainNamespace(all) ?? source.namespace;
  const names = namesOf(all);
  const ofStage = records.filter((record) => record.namespace === fallback || !isOtherStage(source, record));
  const plain = ofStage.filter((record) => isPlain(record) && continues(source, record, takesOver));
  const parts: [ChartName, Definition[]][] = plain.map((record) => [record, []]);
  // two folders can have the same chart for two namespaces
  const byChart = Map.groupBy(all, (one) => chartOfFile(one.file) ? one.file : names.get(one) ?? one.file);
  for (const definitions of byChart.values()) {
    const [name, namespace] = [names.get(definitions[0]), mainNamespace(definitions) ?? fallback];
    if (name !== undefined) {
      parts.push([namedChart({ name, namespace }, definitions, ofStage), definitions]);
      continue;
    }
    const forNew = plain.find((record) => record.namespace === namespace) ?? newPlainChart(source, namespace, records);
    for (const one of definitions) {
      const holders = plain.filter((record) => currentEntries(record).some(({ object }) => idOf(object) === idOf(one.object)));
      parts.push([holders[0] ?? forNew, [one]]);
    }
  }
  const elsewhere = new Map<string, string[]>();
  const charts = [...Map.groupBy(parts, ([{ name, namespace }]) => `${namespace}/${name}`).values()].map((ofChart) => {
    const [[chart]] = ofChart;
    const record = records.find((one) => isSameChart(one, chart));
    const outside = filesOutside(source, record);
    const workloads = [...[...source.files.keys()].filter(isWorkload).map(idOf), ...record?.workloads?.filter((id) => outside.has(id)) ?? []];
    outside.forEach((files, id) => elsewhere.set(id, files));
    const definitions = ofChart.flatMap(([, some]) => some);
    const known = record?.repositories ?? [];
    const added = source.repository && (takesOver || known.length === 0) ? [source.repository] : [];
    return { ...chartWith(chart, definitions, outside, workloads), repositories: [...new Set([...known, ...added])] };
  });
  return { charts, elsewhere };
}

function chartWith(chart: ChartName, definitions: Definition[], outside: Map<string, string[]>, workloads: string[]): SourceChart {
  const files = new Map(outside);
  definitions.forEach(({ object, file }) => files.set(idOf(object), [...files.get(idOf(object)) ?? [], file]));
  return {
    name: chart.name,
    namespace: chart.namespace,
    objects: [...new Set(definitions.map(({ object }) => object))],
    files,
    isWhole: !isPlain(chart) && new Set([...files.values()].flat().map(unitOf)).size === 1,
    workloads: isPlain(chart) ? [...new Set(workloads)].sort() : undefined,
  };
}

/** A folder with a file for each object counts as one file. */
const unitOf = (file: string): string => OBJECT_FILE.test(posix.basename(file)) ? posix.dirname(file) : file;

const chartOfFile = (file: string): string | undefined => CHART_FILE.exec(posix.basename(file))?.[1];

/** Returns the name that a cdk8s program has given to the chart of each object. Labels tell it only where the file doesn't. */
function namesOf(all: Definition[]): Map<Definition, string | undefined> {
  const labelled = Map.groupBy(all.filter(({ object }) => applicationOf(object)), ({ file }) => unitOf(file));
  return new Map(all.map((one) => {
    const neighbour = labelled.get(unitOf(one.file))
      ?.find(({ object }) => [undefined, object.metadata.namespace].includes(one.object.metadata.namespace));
    return [one, chartOfFile(one.file) ?? applicationOf(one.object) ?? (neighbour && applicationOf(neighbour.object))];
  }));
}

/** A record stays in its namespace for as long as the chart keeps a workload there. */
function namedChart(chart: ChartName, definitions: Definition[], records: ChartRecord[]): ChartName {
  const declared = new ObjectSet(definitions.map(({ object }) => object).filter(isWorkload));
  const stays = (record: ChartRecord): boolean => record.name === chart.name
    && currentEntries(record).some(({ object }) => object.metadata.namespace === record.namespace && declared.get(idOf(object)));
  return records.find((record) => isSameChart(record, chart)) ?? records.find(stays) ?? chart;
}

function newPlainChart({ roots: [root] }: Source, namespace: string, records: ChartRecord[]): ChartName {
  for (let count = 1; ; count += 1) {
    const chart = { name: count === 1 ? root : `${root} (${count})`, namespace };
    if (!records.some((record) => isSameChart(record, chart))) {
      return chart;
    }
  }
}

function mainNamespace(definitions: Definition[]): string | undefined {
  const namespaces: string[] = definitions.flatMap(({ object }) => object.metadata.namespace ?? []).sort();
  return [...Map.groupBy(namespaces, String).values()].sort((a, b) => b.length - a.length)[0]?.[0];
}
