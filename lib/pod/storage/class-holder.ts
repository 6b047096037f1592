import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Slot, warn } from '../../core';

/** The chart whose file has a StorageClass. A cluster-wide object can be in only one: Helm and Flux reject copies. */
interface Holder {
  readonly chart: Chart;
  /** Whether the user has chosen it. */
  readonly isChosen: boolean;
}

const HOLDERS = new Slot<Map<string, Holder>>('class-holders');

function holderOf(scope: Construct, name: string, isChosen: boolean): Holder {
  const holders = HOLDERS.ensure(scope.node.root, () => new Map());
  return holders.getOrInsertComputed(name, () => ({ chart: Chart.of(scope), isChosen }));
}

/** Makes the chart of a construct the holder of a class that has none yet. */
export function placeClass(scope: Construct, name: string): void {
  const { chart, isChosen } = holderOf(scope, name, true);
  new Check(scope).that(isChosen && chart === Chart.of(scope),
    `createIn: the storage class '${name}' is in ${chart.node.path} already: call it once, before its first use`);
}

/** Warns if a construct relies on a class that happens to be in the chart of another namespace. */
export function recordUseOfClass(scope: Construct, name: string): void {
  const { chart, isChosen } = holderOf(scope, name, false);
  if (!isChosen && chart.namespace !== Chart.of(scope).namespace) {
    warn(chart, 'storage-class-shared',
      `only its file has the StorageClass '${name}', which charts of other namespaces need too: `
      + 'give the class a chart of its own, with storageClass.createIn(new Chart(app, \'cluster\'))');
  }
}
