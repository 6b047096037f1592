import type { Construct } from 'constructs';
import { Defaults, isProduction, warn } from '../core';
import { Metrics } from './metrics';

/** Returns the metrics of a construct with data: its own options, and for the others those of `PatternDefaults`. */
export function dataMetrics(scope: Construct, own: Metrics | undefined): Metrics | undefined {
  const inherited = Defaults.valueFor<Metrics>(scope, 'metrics');
  if (own !== undefined) {
    return inherited && own instanceof Metrics ? own._over(scope, inherited) : own;
  }
  Defaults.noteUse(scope, 'metrics', 'metrics', 'prometheus');
  return inherited;
}

/** Warns of data without alerts, if production requires them. `place`: where its own metrics would stand. */
export function warnOfMissingMetrics(scope: Construct, metrics: Metrics | undefined, place: string): void {
  if (metrics === undefined && isProduction(scope)) {
    warn(scope, 'missing-metrics', 'it has no alerts, so a fault such as a failed backup remains unnoticed: '
      + `add metrics: Metrics.prometheus() ${place} or in PatternDefaults`);
  }
}
