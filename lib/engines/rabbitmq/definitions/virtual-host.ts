import { Check, quote, checkUnique } from '../../../core';
import { RabbitmqBinding, checkBinding, bindingConfig } from './binding';
import { RabbitmqExchange, RabbitmqExchangeType, checkExchange, exchangeConfig, exchangePolicy } from './exchange';
import { checkLimits, limitsConfig } from './limits';
import { RemoteBrokers, RabbitmqShovel, RabbitmqUpstream, LinkConfig, resolveShovel, resolveUpstream } from './link';
import { checkName } from './names';
import { RabbitmqPolicy, RabbitmqPolicyTarget, checkPolicy } from './policy';
import { RabbitmqQueue, RabbitmqQueueType, checkQueue, checkQueueType, queueConfig, queuePolicy } from './queue';
import type { DefinitionRef } from './removal';
import type { Server } from './server';

/**
 * A virtual host (vhost) and its definitions. Definitions that are no longer declared remain, with their messages, until they are `removed`.
 *
 * @see https://www.rabbitmq.com/docs/vhosts
 */
export interface RabbitmqVirtualHost {
  /** The name of the virtual host. `/` always exists. */
  readonly name: string;

  /**
   * The default queue type (`default_queue_type`) for durable queues that clients declare without `x-queue-type`. It doesn't affect existing queues
   * or `queues`.
   *
   * @default - quorum queues
   * @see https://www.rabbitmq.com/docs/vhosts#default-queue-type
   */
  readonly defaultQueueType?: RabbitmqQueueType;

  /**
   * Queues.
   *
   * @default - none: clients declare their queues
   */
  readonly queues?: RabbitmqQueue[];

  /**
   * Exchanges in addition to the built-in ones.
   *
   * @default - none
   */
  readonly exchanges?: RabbitmqExchange[];

  /**
   * Bindings of queues and exchanges.
   *
   * @default - none
   */
  readonly bindings?: RabbitmqBinding[];

  /**
   * Policies.
   *
   * @default - none
   */
  readonly policies?: RabbitmqPolicy[];

  /**
   * Federation upstreams.
   *
   * @default - none
   */
  readonly upstreams?: RabbitmqUpstream[];

  /**
   * Dynamic shovels.
   *
   * @default - none
   */
  readonly shovels?: RabbitmqShovel[];

  /**
   * The maximum number of client connections (`max-connections`).
   *
   * @default - only the limit of each member applies
   */
  readonly maxConnections?: number;

  /**
   * The maximum number of queues (`max-queues`).
   *
   * @default - no limit
   */
  readonly maxQueues?: number;
}

/** A virtual host in the controller's configuration. */
export interface VirtualHostConfig {
  readonly name: string;
  readonly policies: { readonly name: string; readonly definition: { readonly [key: string]: any } }[];
  readonly [further: string]: unknown;
}

/** The priority of the policies of declared queues and exchanges, which take precedence over policies for patterns. */
const OWN_PRIORITY = 100;
/** Applies to queues without another policy, so that no message is dropped because of its delivery count. */
const FALLBACK_POLICY: RabbitmqPolicy = { name: 'deliveries-without-limit', pattern: '.*', definition: { 'delivery-limit': -1 }, priority: -1 };

/** Validates the virtual hosts and their definitions. */
export function checkVirtualHosts(check: Check, virtualHosts: RabbitmqVirtualHost[], server: Server): void {
  check.list('virtualHosts', virtualHosts, (prop, given) => {
    const virtualHost: RabbitmqVirtualHost = check.props(prop, given);
    const { name, queues = [], exchanges = [], bindings = [], policies = [], upstreams = [], shovels = [], maxConnections, maxQueues } = virtualHost;
    checkName(check, `${prop}.name`, name);
    checkQueueType(check, `${prop}.defaultQueueType`, virtualHost.defaultQueueType, server);
    const names: string[] = [];
    check.list(`${prop}.upstreams`, upstreams, (item, upstream) => names.push(check.props(item, upstream as RabbitmqUpstream).name));
    check.list(`${prop}.queues`, queues, (item, queue) => checkQueue(check, item, queue, names, server));
    check.list(`${prop}.exchanges`, exchanges, (item, exchange) => checkExchange(check, item, exchange, names, server));
    check.list(`${prop}.shovels`, shovels, (item, shovel) => check.props(item, shovel));
    const weighted = exchanges.filter(({ exchangeType }) => exchangeType === RabbitmqExchangeType.CONSISTENT_HASH);
    const declared = { queues: namesOf(queues), exchanges: namesOf(exchanges), weighted: namesOf(weighted) };
    check.list(`${prop}.bindings`, bindings, (item, binding) => checkBinding(check, item, binding, declared));
    check.list(`${prop}.policies`, policies, (item, policy) => checkPolicy(check, item, policy, server));
    const lists = { queue: queues, exchange: exchanges, policy: policies, upstream: upstreams, shovel: shovels };
    Object.entries(lists).forEach(([kind, list]: [string, { name: string }[]]) =>
      checkUnique(check, list.map((one) => one.name), (twice) => `${prop}: the ${kind} '${twice}' is declared twice: give each its own name`));
    checkLimits(check, prop, { maxConnections, maxQueues });
    check.that(queues.length <= (maxQueues ?? Infinity),
      `${prop}.maxQueues is ${maxQueues}, but ${queues.length} queues are declared: raise it`);
  });
  checkUnique(check, virtualHosts.map(({ name }) => name), (twice) => `the virtual host '${twice}' is declared twice: give each its own name`);
}

/** Validates that federation isn't disabled while there are upstreams. */
export function checkFederation(check: Check, federation: boolean | undefined, virtualHosts: RabbitmqVirtualHost[]): void {
  if (federation !== undefined) {
    check.boolean('federation', federation);
  }
  const one = virtualHosts.find(({ upstreams = [] }) => upstreams.length > 0);
  check.that(federation !== false || one === undefined, () => `federation is false, and the virtual host ${quote(one!.name)} has upstreams: leave one of them out`);
}

/** Returns the upstreams and shovels of each validated virtual host, for the controller. */
export function linksOf(check: Check, virtualHosts: RabbitmqVirtualHost[], brokers: RemoteBrokers): LinkConfig[][] {
  const declared = Object.fromEntries(virtualHosts.map(({ name, queues, exchanges }) =>
    [name, { queues: namesOf(queues), exchanges: namesOf(exchanges) }]));
  return virtualHosts.map(({ name, upstreams = [], shovels = [] }) => [
    ...upstreams.map((one, i) => resolveUpstream(check, `the virtual host ${quote(name)}: upstreams[${i}]`, one, brokers)),
    ...shovels.map((one, i) => resolveShovel(check, `the virtual host ${quote(name)}: shovels[${i}]`, one, name, declared, brokers)),
  ]);
}

/** Adds the default virtual host `/`, unless it is declared. */
export function withDefault(virtualHosts: RabbitmqVirtualHost[]): RabbitmqVirtualHost[] {
  return virtualHosts.some(({ name }) => name === '/') ? virtualHosts : [{ name: '/' }, ...virtualHosts];
}

/** Returns the definitions that can't be removed: the declared ones and their dead-letter exchanges. */
export function declaredIn(virtualHost: RabbitmqVirtualHost): DefinitionRef[] {
  const { name, queues = [], exchanges = [], bindings = [], upstreams = [], shovels = [] } = virtualHost;
  const named = (kind: string, names: string[]): DefinitionRef[] => names.map((one) => ({ kind, virtualHost: name, name: one }));
  const { policies } = virtualHostConfig(virtualHost);
  const deadLettering = policies.map(({ definition }) => definition['dead-letter-exchange']).filter((exchange) => typeof exchange === 'string');
  return [
    { kind: 'virtual host', name },
    ...named('upstream', upstreams.map((upstream) => upstream.name)),
    ...named('shovel', shovels.map((shovel) => shovel.name)),
    ...named('queue', queues.map((queue) => queue.name)),
    ...named('exchange', [...exchanges.map((exchange) => exchange.name), ...deadLettering]),
    ...named('policy', policies.map((policy) => policy.name)),
    ...bindings.map((binding): DefinitionRef => ({ kind: 'binding', virtualHost: name, ...bindingConfig(binding) })),
  ];
}

/** Returns the controller's configuration of a virtual host. */
export function virtualHostConfig(virtualHost: RabbitmqVirtualHost): VirtualHostConfig {
  const { name, queues = [], exchanges = [], bindings = [], policies = [], defaultQueueType, maxConnections, maxQueues } = virtualHost;
  const own = [
    ...queues.map((queue) => ownPolicy('queue', queue.name, queuePolicy(queue), RabbitmqPolicyTarget.QUEUES)),
    ...exchanges.map((exchange) => ownPolicy('exchange', exchange.name, exchangePolicy(exchange), RabbitmqPolicyTarget.EXCHANGES)),
  ];
  return {
    name,
    ...defaultQueueType && { defaultQueueType },
    queues: queues.map(queueConfig),
    exchanges: exchanges.map(exchangeConfig),
    bindings: bindings.map(bindingConfig),
    policies: [FALLBACK_POLICY, ...own.filter(({ definition }) => Object.keys(definition).length > 0), ...policies].map((policy) => ({
      'name': policy.name, 'pattern': policy.pattern, 'definition': policy.definition,
      'apply-to': policy.applyTo ?? RabbitmqPolicyTarget.QUORUM_QUEUES, 'priority': policy.priority ?? 0,
    })),
    limits: limitsConfig({ maxConnections, maxQueues }),
  };
}

function ownPolicy(kind: string, name: string, definition: { [key: string]: any }, applyTo: RabbitmqPolicyTarget): RabbitmqPolicy {
  return { name: `${kind} ${name}`, pattern: `^${escaped(name)}$`, definition, applyTo, priority: OWN_PRIORITY };
}

function namesOf(definitions: { name: string }[] = []): string[] {
  return definitions.map(({ name }) => name);
}

function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}
