import { ApiObject, Chart } from 'cdk8s';
import { Construct } from 'constructs';
import type { IConstruct } from 'constructs';
import { Defaults } from '../../core';
import { dependOn } from '../../core/manifest';
import { ProgramsChart } from './programs-chart';

const ID = 'cdk8s-patterns-programs';

/** Returns the scope for a new ConfigMap with programs that a construct needs. */
export function scopeOfPrograms(user: Construct): Construct {
  const chart = Chart.of(user);
  const { separatePrograms = true } = Defaults.of(user).each<{ separatePrograms?: boolean }>('separatePrograms');
  return separatePrograms ? ProgramsChart.find(chart) ?? new ProgramsChart(chart) : endOf(chart);
}

/** Returns the children of both scopes that can have the programs of a chart. */
export function programsOfChart(chart: Chart): IConstruct[] {
  return [...chart.node.tryFindChild(ID)?.node.children ?? [], ...ProgramsChart.find(chart)?.node.children ?? []];
}

/** Returns the scope whose objects cdk8s writes at the end of a chart, also after objects that are added later. */
function endOf(chart: Chart): Construct {
  return chart.node.tryFindChild(ID) ?? lastInChart(chart, new Construct(chart, ID));
}

/**
 * cdk8s writes the constructs that nothing depends on in the order of the tree, each after its dependencies. So the
 * first child of the scope depends on those objects that would follow the scope. It has no objects itself, so no
 * dependency of the user can form a cycle with it.
 */
function lastInChart(chart: Chart, scope: Construct): Construct {
  const first = new Construct(scope, 'Order');
  dependOn(first, () => {
    const all = chart.node.findAll();
    const needed = new Set(all.filter(ApiObject.isApiObject).flatMap(({ node }) => node.dependencies));
    const isOwn = (one: IConstruct) => ApiObject.isApiObject(one) && (one as ApiObject).chart === chart;
    return all.slice(all.indexOf(scope) + scope.node.findAll().length).filter((one) => isOwn(one) && !needed.has(one));
  });
  return scope;
}
