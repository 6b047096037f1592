import { Duration } from 'cdk8s';
import { digest } from '../core';
import type { Alert } from './alert';

/** Enough for a new node, its images and the bootstrap. */
const START_PERIOD = Duration.minutes(15);
/** When Prometheus first evaluated an alert, or -1 since its subject has been healthy. It ends with its rule. */
const STARTED = 'cdk8s_patterns:starting_since:timestamp_seconds';
/** A placeholder in `expr`, like `{selector}`. The second expression follows it. */
const STARTING = ' {starting while} ';

/** A recording rule in a PrometheusRule. */
export interface RecordingRule {
  readonly record: string;
  readonly expr: string;
  readonly labels: { readonly [label: string]: string };
}

/**
 * Marks an alert whose condition also holds during a first start, a scale-up, or after a hibernation. It waits until
 * `unhealthy` has had no result once, but at most for the start period.
 */
export function afterStart(alert: Alert, unhealthy = alert.expr): Alert {
  return { ...alert, expr: alert.expr + STARTING + unhealthy };
}

/** Returns the expression of an alert, and the rules that it reads. If they record nothing, the alert doesn't wait. */
export function withStartPeriod(
  name: string, given: string, identity: { [label: string]: string },
): { expr: string; records: RecordingRule[] } {
  const [expr, unhealthy] = given.split(STARTING);
  if (unhealthy === undefined) {
    return { expr, records: [] };
  }
  // another number of members changes the digest, and so begins a new period
  const labels = { ...identity, rule: `${name}-${digest(given)}` };
  const started = `${STARTED}{${Object.entries(labels).map(([label, value]) => `${label}="${value}"`).join(',')}}`;
  const latch = `(vector(-1) unless on () (${unhealthy})) or min(${started}) or vector(time())`;
  return {
    expr: `(${expr}) unless on () (time() - (${started} >= 0) < ${START_PERIOD.toSeconds()})`,
    records: [{ record: STARTED, expr: latch, labels }],
  };
}
