import { isReleaseAtLeast } from '..';
import { Check, quote } from '../../core';
import type { Settings } from './tuning';
import type { RabbitmqVersion } from './version';

/** The prefix of the parameters that permit or deny a deprecated feature. */
export const PERMIT = 'deprecated_features.permit.';

interface DeprecatedFeature {
  /** The first series that denies it by default. */
  readonly denied?: string;
  /** The first series in which it can't be permitted. */
  readonly removed?: string;
  readonly replacement: string;
}

const STATISTICS = 'management_metrics_collection';
/** @see https://www.rabbitmq.com/release-information/deprecated-features-list */
const FEATURES = new Map<string, DeprecatedFeature>([
  ['amqp_address_v1', { denied: '4.3', replacement: 'AMQP 1.0 addresses of version 2' }],
  ['amqp_filter_set_bug', { denied: '4.3', replacement: 'an AMQP 1.0 client that sends filters as described types' }],
  ['classic_queue_mirroring', { removed: '4.0', replacement: 'quorum queues' }],
  ['global_qos', { denied: '4.3', replacement: 'a prefetch count per consumer' }],
  [STATISTICS, { replacement: 'Prometheus metrics' }],
  ['queue_master_locator', { denied: '4.3', replacement: 'queue-leader-locator' }],
  ['ram_node_type', { removed: '4.3', replacement: 'disk nodes' }],
  ['transient_nonexcl_queues', { denied: '4.3', replacement: 'exclusive queues, or durable queues with a TTL' }],
]);
/** Earlier releases store a denial permanently. */
const REVERSIBLE_SINCE = '4.3.2';

/** Validates a parameter `deprecated_features.permit.<feature>`, and warns if it permits the feature. */
export function checkDeprecatedFeature(check: Check, parameter: string, isPermitted: boolean, version: RabbitmqVersion): void {
  const name = parameter.slice(PERMIT.length);
  check.that(FEATURES.has(name), `parameters: RabbitMQ has no deprecated feature ${quote(name)}: use one of ${[...FEATURES.keys()].join(', ')}`);
  const { denied, removed, replacement } = FEATURES.get(name)!;
  if (!isPermitted) {
    check.that(name !== STATISTICS, `parameters: ${parameter} is 'false', but the controller needs these statistics to delete only empty queues: leave it out`);
    return;
  }
  check.that(!hasReached(version, removed), `parameters: ${parameter} is 'true', but RabbitMQ ${removed} removed this feature: leave it out, and use ${replacement}`);
  const phases = [denied && `denied by default from RabbitMQ ${denied}`, `removed in ${removed ?? 'a future major version, 5.0 at the earliest'}`];
  check.warn('rabbitmq-deprecated-feature',
    `parameters: ${name} is deprecated (${phases.filter(Boolean).join(', ')}): use ${replacement}`);
  if (hasReached(version, denied) && !isReleaseAtLeast(version, REVERSIBLE_SINCE)) {
    check.warn('rabbitmq-irreversible-feature',
      `parameters: RabbitMQ ${version.version} can't permit ${name} in a cluster that has run without it: use ${REVERSIBLE_SINCE} or newer`);
  }
}

/** Returns the deprecated features that members with these parameters deny. */
export function deniedFeatures(parameters: Settings, version: RabbitmqVersion): string[] {
  return [...FEATURES]
    .filter(([name, { denied }]) => PERMIT + name in parameters ? parameters[PERMIT + name] === 'false' : hasReached(version, denied))
    .map(([name]) => name);
}

function hasReached(version: RabbitmqVersion, series?: string): boolean {
  return series !== undefined && isReleaseAtLeast(version, series);
}
