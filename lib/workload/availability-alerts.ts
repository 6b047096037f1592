import { Duration } from 'cdk8s';
import type { Alert } from './alert';
import { runbook } from './runbook';
import { afterStart } from './start-period';

/**
 * A member still counts for this long after its last healthy sample. In a rolling update, some member is always
 * missing, and this resets the pending period for each of them.
 */
const LINGERS = '2m';
/** With `LINGERS`, each member has five minutes for a restart. */
const MISSING_FOR = Duration.minutes(3);
/** Longer than a failover, and than the 90 s for which Prometheus can keep the rules of a hibernating cluster. */
const OUTAGE_FOR = Duration.minutes(2);

/** Returns an expression with a result while fewer than `least` series are 1, also if there are none. */
export function fewerThan(least: number, series: string): string {
  return `(sum by (namespace) (${series}) or on () vector(0)) < ${least}`;
}

/** Returns the highest recent value of a metric for each member. The scrape interval may exceed the range. */
export function recently(metric: string): string {
  return `max by (namespace, pod) (max_over_time(${metric}[${LINGERS}]) or ${metric})`;
}

/** Returns the alert for a cluster that accepts no writes. */
export function outageAlert(alert: Alert): Alert {
  return afterStart({ severity: 'critical', pendingPeriod: OUTAGE_FOR, ...runbook('no-primary'), ...alert });
}

/** Returns the alert for a missing member, whose expression uses `recently`. `unhealthy`: as for `afterStart`. */
export function missingMemberAlert(alert: Alert, unhealthy?: string): Alert {
  const defaults = { severity: 'critical', pendingPeriod: MISSING_FOR, ...runbook('missing-member') };
  return afterStart({ ...defaults, ...alert }, unhealthy);
}
