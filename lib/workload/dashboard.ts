import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Labels, digest } from '../core';
import { Kube, emit } from '../core/manifest';

/** A time series panel of a Grafana dashboard. */
export interface Panel {
  /** The title of the panel. */
  readonly title: string;

  /** The PromQL queries, by legend. `{{pod}}` in a legend is replaced with the pod of each series. */
  readonly lines: { [legend: string]: string };

  /**
   * The Grafana unit of all series: `bytes`, `ops`, `s`.
   *
   * @default - a plain number
   */
  readonly unit?: string;
}

/** The workload that a dashboard shows. */
interface DashboardTarget {
  readonly name: string;
  readonly labels: Labels;
}

/** The label by which Grafana's sidecar discovers dashboards. @see https://github.com/grafana/helm-charts/tree/main/charts/grafana#sidecar-for-dashboards */
const LABEL = { grafana_dashboard: '1' };
/** Two panels in a row, in Grafana's grid units. */
const [COLUMNS, WIDTH, HEIGHT] = [2, 12, 8];
/** The schema version of Grafana 11, which newer versions also read. */
const SCHEMA = 39;

/** Checks panels, which can come from third-party engines. */
export function checkPanels(check: Check, prop: string, panels: Panel[]): void {
  check.list(prop, panels, (item, given) => {
    const { title, lines, unit } = check.props(item, given);
    check.given(`${item}.title`, title, 'give the panel a title');
    check.string(`${item}.title`, title);
    check.given(`${item}.lines`, lines, 'give it a query');
    check.map(`${item}.lines`, lines);
    Object.entries(lines).forEach(([legend, expr]) => check.string(`${item}.lines: ${legend}`, expr));
    check.that(Object.keys(lines).length > 0, `${item}.lines is empty: give it a query, or leave the panel out`);
    if (unit !== undefined) {
      check.string(`${item}.unit`, unit);
    }
  });
}

/** Creates the ConfigMap with a Grafana dashboard. */
export function emitDashboard(scope: Construct, target: DashboardTarget, namespace: string | undefined, panels: Panel[]): ApiObject {
  const { name, labels } = target;
  return emit(scope, 'Dashboard', Kube.ConfigMap, {
    metadata: { name: `${name}-dashboard`, labels: { ...labels.all, ...LABEL } },
    props: { data: { [`${name}.json`]: `${JSON.stringify(dashboard(target, namespace, panels), undefined, 2)}\n` } },
    fields: ['data'],
  });
}

function dashboard({ name, labels }: DashboardTarget, namespace: string | undefined, panels: Panel[]): object {
  return {
    // stable across applies, and unique for each database or broker
    uid: digest([namespace, name]),
    title: namespace === undefined ? name : `${namespace}/${name}`,
    tags: [labels.all['app.kubernetes.io/name']],
    schemaVersion: SCHEMA,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    templating: { list: [{ name: 'datasource', label: 'Prometheus', type: 'datasource', query: 'prometheus' }] },
    panels: panels.map((panel, i) => rendered(panel, i)),
  };
}

function rendered({ title, lines, unit }: Panel, i: number): object {
  return {
    id: i + 1,
    type: 'timeseries',
    title,
    gridPos: { x: (i % COLUMNS) * WIDTH, y: Math.floor(i / COLUMNS) * HEIGHT, w: WIDTH, h: HEIGHT },
    // without braces, which Flux would take for a variable of its own
    datasource: { type: 'prometheus', uid: '$datasource' },
    fieldConfig: { defaults: { min: 0, unit: unit ?? 'short' }, overrides: [] },
    targets: Object.entries(lines).map(([legendFormat, expr], line) => ({ refId: String.fromCharCode('A'.charCodeAt(0) + line), expr, legendFormat })),
  };
}
