import type { Construct } from 'constructs';
import { Defaults, isRequired, warn } from '../core';
import type { Metrics } from './metrics';

/** Returns the metrics of a construct with data: its own, or those of `PatternDefaults`. */
export function dataMetrics(scope: Construct, own: Metrics | undefined): Metrics | undefined {
  if (own !== undefined) {
    return own;
  }
  Defaults.noteUse(scope, 'metrics', 'metrics', 'prometheus');
  return Defaults.valueFor<Metrics>(scope, 'metrics');
}

/** Warns of data without alerts, if production requires them. `place`: where its own metrics would stand. */
export function warnOfMissingMetrics(scope: Construct, metrics: Metrics | undefined, place: string): void {
  if (metrics === undefined && isRequired(scope, 'missing-metrics')) {
    warn(scope, 'missing-metrics', 'it has no alerts, so a fault such as a failed backup remains unnoticed: '
      + `add metrics: Metrics.prometheus() ${place} or in PatternDefaults`);
  }
}
