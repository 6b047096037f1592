import { isReleaseAtLeast } from '../..';
import { Check, quote } from '../../../core';
import type { Server } from './server';

interface Rule {
  readonly expected: string;
  readonly accepts: (value: any) => boolean;
  /** The first series that has the key. */
  readonly since?: string;
}

const STRING: Rule = { expected: 'a string', accepts: (value) => typeof value === 'string' };
const integer = (min: number): Rule => ({ expected: `a whole number of at least ${min}`, accepts: (value) => Number.isInteger(value) && value >= min });
const oneOf = (...values: unknown[]): Rule => ({ expected: `one of ${values.join(', ')}`, accepts: (value) => values.includes(value) });

/** The keys of the server and its bundled plugins. @see https://github.com/rabbitmq/rabbitmq-server/blob/main/deps/rabbit/src/rabbit_policies.erl */
const RULES: [keys: string, rule: Rule][] = [
  ['alternate-exchange dead-letter-exchange dead-letter-routing-key queue-master-locator routing-key max-age', STRING],
  ['federation-upstream federation-upstream-pattern federation-upstream-set', STRING],
  ['consumer-timeout message-ttl max-length max-length-bytes max-in-memory-length max-in-memory-bytes', integer(0)],
  ['initial-cluster-size target-group-size stream-max-segment-size-bytes shards-per-node', integer(0)],
  ['expires', integer(1)],
  ['stream-filter-size-bytes', integer(16)],
  ['delivery-limit', { expected: 'a whole number', accepts: Number.isInteger }],
  ['dead-letter-strategy', oneOf('at-most-once', 'at-least-once')],
  ['overflow', oneOf('drop-head', 'reject-publish', 'reject-publish-dlx')],
  ['queue-leader-locator', oneOf('client-local', 'balanced', 'random', 'least-leaders')],
  ['queue-mode', oneOf('default', 'lazy')],
  ['queue-version', oneOf(1, 2)],
  ['consumer-disconnected-timeout delayed-retry-min delayed-retry-max', { ...integer(0), since: '4.3' }],
  ['delayed-retry-type member-placement-tag', { ...STRING, since: '4.3' }],
];

/** Validates the keys and values of a policy. */
export function checkPolicyKeys(check: Check, prop: string, definition: object, { version, hasCustomPlugins }: Server): void {
  for (const [key, value] of Object.entries(definition)) {
    check.that(!key.startsWith('ha-'),
      `${prop} has ${quote(key)}, but RabbitMQ 4.0 removed mirrored queues: leave it out, quorum queues are replicated`);
    check.that(key !== 'max-priority',
      `${prop} has 'max-priority', which a policy can't set: use maxPriority of a queue`);
    const [, rule] = RULES.find(([keys, { since = '4' }]) => keys.split(' ').includes(key) && isReleaseAtLeast(version, since)) ?? [];
    if (rule !== undefined) {
      check.that(rule.accepts(value),
        `${prop}: ${key} must be ${rule.expected}, got ${quote(value)}: correct the value`);
    } else if (!hasCustomPlugins && !key.startsWith('ha-') && key !== 'max-priority') {
      // patch releases add keys
      check.warn('rabbitmq-unknown-policy-key',
        `${prop} has ${quote(key)}, which isn't a known policy key of RabbitMQ ${version.series}: correct it, or the server rejects the policy`);
    }
  }
}
