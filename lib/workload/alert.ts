import { Duration } from 'cdk8s';
import { Check, quote } from '../core';

/** An alerting rule of Prometheus. */
export interface Alert {
  /** The name of the alert: `ApiErrors`. */
  readonly name: string;

  /** The PromQL expression. The alert is active while the expression returns a result. */
  readonly expr: string;

  /** The problem in one sentence, for the person on call. */
  readonly summary: string;

  /**
   * What to do first (the annotation `description`).
   *
   * @default - the command that shows the status of the workload
   */
  readonly description?: string;

  /**
   * The address of the page with all steps (the annotation `runbook_url`).
   *
   * @default - none
   */
  readonly runbookUrl?: string;

  /**
   * How long `expr` must hold before the alert fires (`for`).
   *
   * @default Duration.minutes(5)
   */
  readonly pendingPeriod?: Duration;

  /**
   * The `severity` label. Alertmanager can route alerts by it.
   *
   * @default 'warning'
   */
  readonly severity?: string;
}

/** An alert in a PrometheusRule. */
export interface AlertingRule {
  readonly alert: string;
  readonly expr: string;
  readonly for: string;
  readonly labels: { readonly [label: string]: string };
  readonly annotations: { readonly summary: string; readonly description?: string; readonly runbook_url?: string };
}

const ALERT_NAME = /^[a-zA-Z_][a-zA-Z0-9_]*$/;

/** Checks alerts, and returns them as rules. */
export function rulesOf(check: Check, alerts: Alert[]): AlertingRule[] {
  check.list('metrics: alerts', alerts, () => undefined);
  return check.each([...alerts.entries()], ([i, alert]) => rule(check, `metrics: alerts[${i}]`, alert));
}

function rule(check: Check, prop: string, given: Alert): AlertingRule {
  const {
    name, expr, summary, description, runbookUrl, pendingPeriod = Duration.minutes(5), severity = 'warning',
  } = check.props(prop, given);
  check.that(typeof name === 'string' && ALERT_NAME.test(name), () => `${prop}.name must be one word such as 'ApiErrors', got ${quote(name)}`);
  const optional = Object.entries({ description, runbookUrl }).filter(([, value]) => value !== undefined);
  for (const [field, value] of [...Object.entries({ expr, summary, severity }), ...optional]) {
    check.string(`${prop}.${field}`, value);
    check.that(value!.trim() !== '', `${prop}.${field} is empty, got ${quote(value)}: give it a value`);
  }
  const annotations = { summary, description, runbook_url: runbookUrl };
  return { alert: name, expr, for: `${check.seconds(`${prop}.pendingPeriod`, pendingPeriod)}s`, labels: { severity }, annotations };
}
