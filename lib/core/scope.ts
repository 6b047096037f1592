import { Chart } from 'cdk8s';
import { Construct } from 'constructs';
import type { IConstruct } from 'constructs';
import { Check } from './check';
import { checkCopyOfCdk8s } from './peer-copies';
import { quote } from './quote';

/** Checks the scope and the id of a new construct, and returns the scope. It must be a chart or a construct in a chart. */
export function checkScope(scope: Construct, id: string): Construct {
  if (!Construct.isConstruct(scope)) {
    throw new Error(`[${typeof id === 'string' ? id : ''}] scope must be a chart or a construct in one, got ${quote(scope)}: pass the chart`);
  }
  const check = new Check(scope);
  check.that(typeof id === 'string' && id !== '', () => `the id of a construct must be a non-empty string, got ${quote(id)}: use one such as 'api'`);
  const chart = nearest(scope, Chart.isChart);
  if (chart === undefined) {
    throw new Error(`[${scope.node.path === '' ? '' : `${scope.node.path}/`}${id}] scope must be a chart or a construct in one, got an app: create a chart in it`);
  }
  checkCopyOfCdk8s(chart);
  const { namespace } = chart as Chart;
  if (namespace !== undefined) {
    check.namespace('the chart\'s namespace', namespace);
  }
  return scope;
}

/** Returns the construct itself or its nearest scope that matches. */
export function nearest(construct: IConstruct | undefined, matches: (scope: IConstruct) => boolean): IConstruct | undefined {
  return construct === undefined || matches(construct) ? construct : nearest(construct.node.scope, matches);
}
