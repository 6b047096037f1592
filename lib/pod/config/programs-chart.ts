import { Chart, Names } from 'cdk8s';
import type { Construct, IConstruct } from 'constructs';
import { nearest } from '../../core';
import { dependOn } from '../../core/manifest';

/**
 * The chart with the library's programs of another chart. It is a child of the app: a nested chart would be a
 * dependency, for which cdk8s numbers the names of all files.
 */
export class ProgramsChart extends Chart {
  /** Returns the programs of a chart, if it has separate ones. */
  public static find(chart: Chart): ProgramsChart | undefined {
    return chart.node.root.node.children.filter(isProgramsChart).find(({ programsOf }) => programsOf === chart);
  }

  public constructor(public readonly programsOf: Chart) {
    const app = programsOf.node.root as Construct;
    super(app, idFor(programsOf), { namespace: programsOf.namespace, labels: programsOf.labels });
    // the other charts of programs follow the first in the order of the tree
    if (app.node.children.find(isProgramsChart) === this) {
      dependOn(this, () => chartsBefore(this));
    }
  }
}

/** `instanceof` is true for all charts. */
function isProgramsChart(construct: IConstruct | undefined): construct is ProgramsChart {
  return Chart.isChart(construct) && 'programsOf' in construct;
}

/** kubectl applies files in alphabetical order, and the chart may create the namespace: so this name sorts after it. */
function idFor(chart: Chart): string {
  const name = Names.toDnsLabel(chart);
  let id = `${`${name.match(/^z*/)![0]}z`.padEnd(2, 'z')}-${name}-programs`;
  while (chart.node.root.node.tryFindChild(id) !== undefined) {
    id = `z${id}`;
  }
  return id;
}

/**
 * If charts depend on each other, cdk8s numbers their files. The programs then depend on the charts that would follow
 * them, so that those keep their numbers. Otherwise they depend on none, which would cause numbers.
 */
function chartsBefore(programs: ProgramsChart): Chart[] {
  const all = programs.node.root.node.findAll();
  const chartOf = (construct: IConstruct) => nearest(construct, Chart.isChart);
  const needed = new Set(all.filter((one) => !isProgramsChart(chartOf(one)))
    .flatMap((one) => one.node.dependencies.map(chartOf).filter((target) => target !== chartOf(one))));
  // a dependency of the user on the programs takes precedence: both together could form a cycle
  if (needed.size === 0 || [...needed].some(isProgramsChart)) {
    return [];
  }
  return all.slice(all.indexOf(programs)).filter(Chart.isChart)
    .filter((one) => !isProgramsChart(one) && !needed.has(one));
}
