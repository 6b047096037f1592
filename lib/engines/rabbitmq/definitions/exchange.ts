import { isReleaseAtLeast } from '../..';
import { Check, quote } from '../../../core';
import type { RabbitmqVersion } from '../version';
import { checkArguments } from './arguments';
import { checkUpstream } from './link';
import { checkName, checkUnreservedName } from './names';
import type { Server } from './server';

/** How an exchange routes messages. The plugin that a type needs is enabled automatically. */
export enum RabbitmqExchangeType {
  /** To bindings with the message's routing key. */
  DIRECT = 'direct',
  /** To all bindings. */
  FANOUT = 'fanout',
  /** To bindings whose pattern matches the routing key: `order.*`, `order.#`. */
  TOPIC = 'topic',
  /** To bindings whose arguments match the message's headers. */
  HEADERS = 'headers',
  /** To one binding, by a consistent hash of the routing key. The routing key of a binding is its weight. */
  CONSISTENT_HASH = 'x-consistent-hash',
  /** To one binding, by the hash of the routing key modulo the number of bindings. */
  MODULUS_HASH = 'x-modulus-hash',
  /** To one random binding. */
  RANDOM = 'x-random',
  /** To one random queue on the member that the publisher is connected to. */
  LOCAL_RANDOM = 'x-local-random',
  /** To all bindings. A new binding also gets the last 20 messages. */
  RECENT_HISTORY = 'x-recent-history',
  /** To bindings whose JMS selector matches the message. */
  JMS_TOPIC = 'x-jms-topic',
}

/** A durable exchange that the controller creates. */
export interface RabbitmqExchange {
  /** The name of the exchange. */
  readonly name: string;

  /**
   * The exchange type. The type of an existing exchange can't change: the controller reports the difference.
   *
   * @default RabbitmqExchangeType.DIRECT
   */
  readonly exchangeType?: RabbitmqExchangeType;

  /**
   * An exchange type of a third-party plugin in `plugins`, such as `x-delayed-message`. Either this or `exchangeType`.
   *
   * @default - none
   */
  readonly customType?: string;

  /**
   * Exchange arguments: `{ 'hash-header': 'tenant' }`, `{ 'alternate-exchange': 'unrouted' }`. Like the type, they can't change.
   *
   * @default - none
   */
  readonly arguments?: { [name: string]: any };

  /**
   * The name of a federation upstream. This exchange gets a copy of the messages that are published to the upstream's exchange of the same name.
   *
   * @default - none
   */
  readonly federatedFrom?: string;
}

const PLUGINS: { readonly [type in RabbitmqExchangeType]?: string } = {
  [RabbitmqExchangeType.CONSISTENT_HASH]: 'rabbitmq_consistent_hash_exchange',
  [RabbitmqExchangeType.RANDOM]: 'rabbitmq_random_exchange',
  [RabbitmqExchangeType.RECENT_HISTORY]: 'rabbitmq_recent_history_exchange',
  [RabbitmqExchangeType.JMS_TOPIC]: 'rabbitmq_jms_topic_exchange',
};

/** Checks an exchange of a virtual host. */
export function checkExchange(check: Check, prop: string, exchange: RabbitmqExchange, upstreams: string[], server: Server): void {
  const { name, exchangeType, customType, federatedFrom } = check.props(prop, exchange);
  checkUnreservedName(check, `${prop}.name`, name);
  check.oneOf(`${prop}.exchangeType`, exchangeType, Object.values(RabbitmqExchangeType));
  if (customType !== undefined) {
    checkName(check, `${prop}.customType`, customType);
    check.that(exchangeType === undefined, `${prop} has both exchangeType and customType: leave one of them out`);
    check.that(server.hasCustomPlugins,
      `${prop}.customType is ${quote(customType)}, but no third-party plugin is enabled: add its plugin to plugins, or use exchangeType`);
  }
  checkArguments(check, `${prop}.arguments`, exchange.arguments);
  checkUpstream(check, `${prop}.federatedFrom`, federatedFrom, upstreams);
}

/** Returns the definition of the exchange's own policy, which is empty if it needs none. */
export function exchangePolicy({ federatedFrom }: RabbitmqExchange): { [key: string]: any } {
  return federatedFrom === undefined ? {} : { 'federation-upstream': federatedFrom };
}

/** Returns the controller's configuration of an exchange. */
export function exchangeConfig({ name, exchangeType = RabbitmqExchangeType.DIRECT, customType, arguments: table = {} }: RabbitmqExchange): object {
  return { name, type: customType ?? exchangeType, ...Object.keys(table).length > 0 && { arguments: table } };
}

/** Returns the plugins that provide the type of an exchange. */
export function exchangePlugins({ exchangeType = RabbitmqExchangeType.DIRECT }: RabbitmqExchange, version: RabbitmqVersion): string[] {
  if (exchangeType === RabbitmqExchangeType.MODULUS_HASH && !isReleaseAtLeast(version, '4.3')) {
    return ['rabbitmq_sharding'];
  }
  const plugin = PLUGINS[exchangeType];
  return plugin === undefined ? [] : [plugin];
}
