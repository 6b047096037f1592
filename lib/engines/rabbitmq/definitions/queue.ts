import type { Duration } from 'cdk8s';
import { isReleaseAtLeast } from '../..';
import { Check } from '../../../core';
import { checkUpstream } from './link';
import { checkName, checkUnreservedName } from './names';
import type { Server } from './server';

/** The type of a queue (`x-queue-type`). */
export enum RabbitmqQueueType {
  /** Replicated to every member. A confirmed message is on the disks of a majority. */
  QUORUM = 'quorum',
  /** A replicated log that consumers can read repeatedly, from any offset. Messages are deleted by age or size, not by consuming them. */
  STREAM = 'stream',
  /** Not replicated: unavailable while its member is down, and lost with that member's volume. */
  CLASSIC = 'classic',
}

/** A durable queue that the controller creates. Its options can change while it has messages, unless they say otherwise. */
export interface RabbitmqQueue {
  /** The name of the queue. */
  readonly name: string;

  /**
   * The queue type (`x-queue-type`). The type of an existing queue can't change: the controller reports the difference, and deletes nothing.
   *
   * @default RabbitmqQueueType.QUORUM
   */
  readonly queueType?: RabbitmqQueueType;

  /**
   * The highest message priority of a priority queue. A classic queue gets it as `x-max-priority`, up to 255, and it can't change later. From
   * RabbitMQ 4.3 on, every quorum queue has the priorities 0 to 31, so the value is only checked against that range.
   *
   * @default - a classic queue ignores priorities
   * @see https://www.rabbitmq.com/docs/priority
   */
  readonly maxPriority?: number;

  /**
   * Whether only one consumer at a time gets messages, which keeps their order (`x-single-active-consumer`). It can't change later.
   *
   * @default false
   */
  readonly singleActiveConsumer?: boolean;

  /**
   * The `dead-letter-exchange` (DLX) for messages that are rejected, expire, or exceed the delivery limit. At least once for quorum queues.
   *
   * @default - none: messages that expire, or are rejected without requeueing, are dropped
   * @see https://www.rabbitmq.com/docs/quorum-queues#dead-lettering
   */
  readonly deadLetterExchange?: string;

  /**
   * The routing key of dead-lettered messages.
   *
   * @default - the message's routing key
   */
  readonly deadLetterRoutingKey?: string;

  /**
   * How often a message is redelivered before it is dead-lettered (`delivery-limit`). Requires `deadLetterExchange`.
   *
   * @default - 20 with a dead-letter exchange, else none
   * @see https://www.rabbitmq.com/docs/quorum-queues#poison-message-handling
   */
  readonly deliveryLimit?: number;

  /**
   * The time to live of messages (`message-ttl`), after which they are dead-lettered. For a stream, the retention time (`max-age`).
   *
   * @default - unlimited
   */
  readonly messageTtl?: Duration;

  /**
   * The maximum number of messages (`max-length`). Publishers of further messages get a negative confirm (`reject-publish`).
   *
   * @default - limited only by the volume size
   */
  readonly maxLength?: number;

  /**
   * The name of a federation upstream. Consumers here get messages from the upstream's queue of the same name while that has no free consumers.
   *
   * @default - none
   */
  readonly federatedFrom?: string;
}

/** The server's default. @see https://www.rabbitmq.com/docs/quorum-queues#poison-message-handling */
const DELIVERY_LIMIT = 20;
/** Disables the delivery limit. */
const UNLIMITED = -1;
const MAX_CLASSIC_PRIORITY = 255;
const MAX_QUORUM_PRIORITY = 31;

/** Checks a queue of a virtual host. */
export function checkQueue(check: Check, prop: string, queue: RabbitmqQueue, upstreams: string[], server: Server): void {
  const { name, queueType, deadLetterExchange, deadLetterRoutingKey, deliveryLimit, messageTtl, maxLength, federatedFrom } = check.props(prop, queue);
  checkUnreservedName(check, `${prop}.name`, name);
  checkQueueType(check, `${prop}.queueType`, queueType, server);
  checkQueueArguments(check, prop, queue, server);
  if (deadLetterExchange !== undefined) {
    checkName(check, `${prop}.deadLetterExchange`, deadLetterExchange);
  }
  check.that(deadLetterRoutingKey === undefined || deadLetterExchange !== undefined,
    `${prop}.deadLetterRoutingKey requires deadLetterExchange: set it, or leave the key out`);
  if (deadLetterRoutingKey !== undefined) {
    check.string(`${prop}.deadLetterRoutingKey`, deadLetterRoutingKey);
  }
  if (deliveryLimit !== undefined) {
    check.integer(`${prop}.deliveryLimit`, deliveryLimit, 1);
    check.that(queueType !== RabbitmqQueueType.CLASSIC,
      `${prop}.deliveryLimit is ${deliveryLimit}, but classic queues don't count deliveries: leave it out`);
    check.that(deadLetterExchange !== undefined,
      `${prop}.deliveryLimit is ${deliveryLimit}, so messages would be dropped after that many redeliveries: set deadLetterExchange`);
  }
  if (messageTtl !== undefined) {
    check.seconds(`${prop}.messageTtl`, messageTtl);
  }
  if (maxLength !== undefined) {
    check.integer(`${prop}.maxLength`, maxLength, 1);
  }
  checkUpstream(check, `${prop}.federatedFrom`, federatedFrom, upstreams);
  check.that(queueType !== RabbitmqQueueType.STREAM || [deadLetterExchange, maxLength, federatedFrom].every((one) => one === undefined),
    `${prop} is a stream, which has no deadLetterExchange, no maxLength and no federatedFrom: leave them out`);
}

/** Validates a queue type, and warns if it doesn't have the durability of the broker. */
export function checkQueueType(check: Check, prop: string, queueType: RabbitmqQueueType | undefined, { isZeroLoss }: Server): void {
  check.oneOf(prop, queueType, Object.values(RabbitmqQueueType));
  if (queueType === RabbitmqQueueType.CLASSIC && isZeroLoss) {
    check.warn('rabbitmq-classic-queue',
      `${prop} is CLASSIC, which isn't replicated, so confirmed messages are lost with one volume: use QUORUM, or accept it with Durability.BEST_EFFORT`);
  }
}

function checkQueueArguments(check: Check, prop: string, { queueType, maxPriority, singleActiveConsumer }: RabbitmqQueue, { version }: Server): void {
  if (singleActiveConsumer !== undefined) {
    check.boolean(`${prop}.singleActiveConsumer`, singleActiveConsumer);
  }
  check.that(queueType !== RabbitmqQueueType.STREAM || (maxPriority === undefined && !singleActiveConsumer),
    `${prop} is a stream, which has no maxPriority and no singleActiveConsumer: leave them out`);
  if (maxPriority === undefined) {
    return;
  }
  check.integer(`${prop}.maxPriority`, maxPriority, 1, MAX_CLASSIC_PRIORITY);
  if (queueType !== RabbitmqQueueType.CLASSIC) {
    check.that(isReleaseAtLeast(version, '4.3'),
      `${prop}.maxPriority is ${maxPriority}, but quorum queues of RabbitMQ ${version.series} have only two priorities: use 4.3 or newer, or RabbitmqQueueType.CLASSIC`);
    check.that(maxPriority <= MAX_QUORUM_PRIORITY,
      `${prop}.maxPriority is ${maxPriority}, but quorum queues have priorities up to ${MAX_QUORUM_PRIORITY}: lower it, or use RabbitmqQueueType.CLASSIC`);
  }
}

/** Returns the controller's configuration of a queue. */
export function queueConfig({ name, queueType = RabbitmqQueueType.QUORUM, maxPriority, singleActiveConsumer }: RabbitmqQueue): object {
  const table = {
    ...queueType === RabbitmqQueueType.CLASSIC && maxPriority !== undefined && { 'x-max-priority': maxPriority },
    ...singleActiveConsumer && { 'x-single-active-consumer': true },
  };
  return { name, type: queueType, ...Object.keys(table).length > 0 && { arguments: table } };
}

/** Returns the definition of the queue's own policy. Unlike queue arguments, a policy can change. */
export function queuePolicy(queue: RabbitmqQueue): { [key: string]: any } {
  const { queueType, deadLetterExchange, deadLetterRoutingKey, deliveryLimit, messageTtl, maxLength, federatedFrom } = queue;
  if (queueType === RabbitmqQueueType.STREAM) {
    return messageTtl === undefined ? {} : { 'max-age': `${messageTtl.toSeconds()}s` };
  }
  const redelivery = deadLetterExchange === undefined ? { 'delivery-limit': UNLIMITED } : {
    'delivery-limit': deliveryLimit ?? DELIVERY_LIMIT,
    // a message remains until the target queue has confirmed it. This strategy requires reject-publish
    'dead-letter-strategy': 'at-least-once',
    'overflow': 'reject-publish',
  };
  return {
    // the server ignores the whole policy if the queue type doesn't support one of its keys
    ...(queueType === RabbitmqQueueType.CLASSIC ? {} : redelivery),
    ...(deadLetterExchange === undefined ? {} : { 'dead-letter-exchange': deadLetterExchange }),
    ...(deadLetterRoutingKey === undefined ? {} : { 'dead-letter-routing-key': deadLetterRoutingKey }),
    ...(messageTtl === undefined ? {} : { 'message-ttl': messageTtl.toMilliseconds() }),
    ...(maxLength === undefined ? {} : { 'max-length': maxLength, 'overflow': 'reject-publish' }),
    ...(federatedFrom === undefined ? {} : { 'federation-upstream': federatedFrom }),
  };
}
