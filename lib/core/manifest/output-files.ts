import { join } from 'path';
import { Chart, Names, YamlOutputType } from 'cdk8s';

/** A chart, and its manifests in the order of their dependencies. */
export interface RenderedChart {
  readonly chart: Chart;
  readonly manifests: any[];
}

/** A file without its extension, and its manifests. */
type OutputFile = readonly [name: string, manifests: any[]];

/** Divides manifests into files with the names that an `App` gives them. Manifests with the same file name are in one file: none is lost. */
export function outputFiles(type: YamlOutputType, charts: RenderedChart[]): Map<string, any[]> {
  const files = new Map<string, any[]>();
  divide(type, charts).forEach(([name, manifests]) => files.set(name, [...files.get(name) ?? [], ...manifests]));
  return files;
}

function divide(type: YamlOutputType, charts: RenderedChart[]): OutputFile[] {
  switch (type) {
    case YamlOutputType.FILE_PER_APP:
      return charts.map(({ manifests }) => ['app', manifests]);
    case YamlOutputType.FILE_PER_CHART:
      return filePerChart(charts);
    case YamlOutputType.FILE_PER_RESOURCE:
      return filePerResource(charts.flatMap(({ manifests }) => manifests));
    case YamlOutputType.FOLDER_PER_CHART_FILE_PER_RESOURCE:
      return filePerChart(charts).flatMap(([folder, all]) => filePerResource(all).map(([name, one]): OutputFile => [join(folder, name), one]));
  }
}

/** Names begin with the position of the chart if the order matters. */
function filePerChart(charts: RenderedChart[]): OutputFile[] {
  const isOrdered = charts.some(({ chart }) => chart.node.dependencies.some(Chart.isChart));
  const position = (i: number) => isOrdered ? `${String(i).padStart(4, '0')}-` : '';
  return charts.map(({ chart, manifests }, i) => [`${position(i)}${Names.toDnsLabel(chart)}`, manifests]);
}

/** Names have the namespace only where objects of several namespaces would have the same name. */
function filePerResource(manifests: any[]): OutputFile[] {
  const counts = new Map<string, number>();
  const names = manifests.map(({ kind, metadata }) => fileName(kind, metadata.name));
  names.forEach((name) => counts.set(name, (counts.get(name) ?? 0) + 1));
  return manifests.map((manifest, i) => {
    const { kind, metadata: { name, namespace } } = manifest;
    return [counts.get(names[i]) === 1 || namespace === undefined ? names[i] : fileName(kind, namespace, name), [manifest]];
  });
}

function fileName(...parts: string[]): string {
  return parts.join('.').replace(/[^\w.-]/g, '');
}
