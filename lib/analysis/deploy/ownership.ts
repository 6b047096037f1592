import { KubeObject, displayName } from '../objects';
import { ObjectSet, idOf, listed } from '../updates';
import type { SourceChart } from './charts';
import { ChartRecord, isSameChart } from './record';

/** The annotations, labels and field managers by which other tools mark their objects. */
const MARKS: { [mark: string]: string } = {
  'helm.toolkit.fluxcd.io/name': 'Flux',
  'kustomize.toolkit.fluxcd.io/name': 'Flux',
  'meta.helm.sh/release-name': 'Helm',
  'argocd.argoproj.io/tracking-id': 'Argo CD',
  'argocd.argoproj.io/instance': 'Argo CD',
  'argocd-controller': 'Argo CD',
};
const WORKLOADS = ['Cluster', 'CronJob', 'DaemonSet', 'Deployment', 'StatefulSet'];

/** Returns the tool that manages an object in the cluster, with its mark. */
export function managerOf({ metadata: { annotations, labels, managedFields = [] } }: KubeObject): string | undefined {
  const keys = [...Object.keys({ ...annotations, ...labels }), ...managedFields.map(({ manager }: any) => manager)];
  const mark = Object.keys(MARKS).find((one) => keys.includes(one));
  return mark && `${MARKS[mark]} (${mark})`;
}

/** Returns why the charts may be of another app than the records: they would prune or overwrite its workloads. */
export function collisionOf(charts: SourceChart[], records: ChartRecord[], live: ObjectSet): string | undefined {
  const declared = new ObjectSet(charts.flatMap(({ objects }) => objects));
  for (const record of records) {
    const workloads = record.entries.filter(({ isLeft }) => !isLeft).map(({ object }) => object)
      .filter((object) => WORKLOADS.includes(object.kind) && live.get(idOf(object)));
    const shared = workloads.filter((object) => declared.get(idOf(object)));
    const isInSource = charts.some((chart) => isSameChart(chart, record));
    if (isInSource && workloads.length > 0 && shared.length === 0) {
      return `the chart ${record.name} was deployed with ${listed(workloads.map(displayName))}, and now has none of its workloads: `
        + 'give another app another chart id, or replace them with --take-over';
    }
    if (!isInSource && shared.length > 0) {
      return `${listed(shared.map(displayName))} was deployed with the chart ${record.name}: use another name, or move it with --take-over`;
    }
  }
  return undefined;
}

/** Returns the record of a chart outside of the source, without the objects that the source takes over. */
export function withoutTaken(record: ChartRecord, declared: ObjectSet): ChartRecord {
  const entries = record.entries.filter(({ object }) => !declared.get(idOf(object)));
  return entries.length === record.entries.length ? record : { ...record, entries, previous: `objects have moved out of the chart ${record.name}` };
}
