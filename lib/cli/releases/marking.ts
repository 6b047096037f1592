import { SourceChart, hasMark, isSameChart, markOf, marksOn } from './rules';
import { KubeObject, ObjectSet, idOf } from '../../analysis/objects';
import type { ReleaseContext } from './context';

/** Gives the existing objects of charts their marks. Those of other sources remain, unless it takes them over. */
export async function mark(context: ReleaseContext, charts: SourceChart[], live: ObjectSet): Promise<void> {
  const declared = new Map(charts.map((chart) => [chart, new Set(chart.objects.map(idOf))]));
  const changesOf = (object: KubeObject): string => {
    const owners = charts.filter((chart) => declared.get(chart)!.has(idOf(object)));
    const kept = charts.filter((chart) => owners.includes(chart) || chart.files?.has(idOf(object))).map(markOf);
    const outdated = marksOn(object).map(([key]) => key)
      .filter((key) => owners.length > 0 && !kept.includes(key) && (context.options.takeOver || charts.map(markOf).includes(key)));
    return [
      ...owners.filter((chart) => !hasMark(object, chart)).map((chart) => `${markOf(chart)}=${chart.namespace}`),
      ...outdated.map((key) => `${key}-`),
    ].join(' ');
  };
  for (const [changes, objects] of Map.groupBy(live.all, changesOf)) {
    await context.writer.label(changes.split(' '), changes === '' ? [] : objects);
  }
  context.store.records = context.store.records.map((record) => {
    const ids = declared.get(charts.find((chart) => isSameChart(chart, record))!);
    const entries = record.entries.map((entry) =>
      ids?.has(idOf(entry.object)) && live.get(idOf(entry.object)) ? { ...entry, isMarked: true } : entry);
    return { ...record, entries };
  });
}
