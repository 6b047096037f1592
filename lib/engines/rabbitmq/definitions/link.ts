import type { Construct } from 'constructs';
import { Check, quote } from '../../../core';
import { Connection, IConnectable } from '../../../pod/network';
import { checkName } from './names';

/**
 * A federation upstream: another broker, whose messages are forwarded to the exchanges and queues that are `federatedFrom` it.
 *
 * @see https://www.rabbitmq.com/docs/federation
 */
export interface RabbitmqUpstream {
  /** The name of the upstream, for `federatedFrom`. */
  readonly name: string;

  /**
   * Another broker in this namespace, or a connection whose Secret has a `uri`. The URI contains the virtual host and the options for certificate
   * verification.
   *
   *     Connection.external({ host: 'mq.example.com', ports: [5671], kind: 'rabbitmq', secret: AppSecret.existing('west', ['uri']) })
   */
  readonly broker: IConnectable;
}

/**
 * A dynamic shovel, which moves messages from a queue to a queue or exchange. Delivery is at least once: a message is acknowledged at the source when
 * the destination has confirmed it.
 *
 * @see https://www.rabbitmq.com/docs/shovel
 */
export interface RabbitmqShovel {
  /** The name of the shovel. */
  readonly name: string;

  /** The source queue. It must be declared, unless it belongs to another broker. */
  readonly queue: string;

  /**
   * The broker that has this queue, as in `RabbitmqUpstream.broker`.
   *
   * @default - this broker
   */
  readonly source?: IConnectable;

  /**
   * The destination queue, which must exist. Either this or `toExchange`.
   *
   * @default - none
   */
  readonly toQueue?: string;

  /**
   * The destination exchange.
   *
   * @default - none
   */
  readonly toExchange?: string;

  /**
   * The routing key for `toExchange`.
   *
   * @default - the message's routing key
   */
  readonly toRoutingKey?: string;

  /**
   * The destination broker, as in `RabbitmqUpstream.broker`.
   *
   * @default - this broker
   */
  readonly destination?: IConnectable;

  /**
   * The destination virtual host in this broker.
   *
   * @default - the virtual host of the shovel
   */
  readonly toVirtualHost?: string;
}

/** The declared queues and exchanges, by virtual host. */
export interface DeclaredNames {
  readonly [virtualHost: string]: { readonly queues: string[]; readonly exchanges: string[] };
}

/** An upstream or shovel in the controller's configuration. `uris` has paths of files, because URIs contain passwords. */
export interface LinkConfig {
  readonly component: string;
  readonly name: string;
  readonly value: { readonly [key: string]: any };
  readonly uris: { readonly [key: string]: string };
}

/** The plugin that is required to create or delete each kind of link. */
const PLUGINS: { readonly [kind: string]: string } = {
  'federation-upstream': 'rabbitmq_federation', 'upstream': 'rabbitmq_federation', 'shovel': 'rabbitmq_shovel',
};
/** Messages that the destination hasn't confirmed are sent again. */
const ON_CONFIRM = { 'ack-mode': 'on-confirm' };

/** The remote brokers of all links, without duplicates. */
export class RemoteBrokers {
  private readonly known: Connection[] = [];

  public constructor(private readonly check: Check, private readonly scope: Construct) {}

  /** Validates and registers a broker. Returns the path of the file with its URI in the controller's pod. */
  public uriOf(prop: string, broker: IConnectable): string {
    this.check.given(prop, broker, 'name the broker');
    const connection = Connection._of(this.check, prop, broker);
    const { facts } = connection._resolve(this.check, this.scope);
    this.check.that(facts?.secrets.some(({ keys, optional }) => 'uri' in { ...keys, ...optional }) ?? false,
      () => `${prop} is '${connection.name}', which has no uri in a Secret: give its connection a kind and a Secret with one, as in `
        + '{ kind: \'rabbitmq\', secret: AppSecret.existing(\'west\', [\'uri\']) }');
    if (!this.known.includes(connection)) {
      this.known.push(connection);
    }
    return `/connections/${nameOf(this.known.indexOf(connection))}/uri`;
  }

  /** All brokers, for `EngineSpec.connections`. */
  public get connections(): { [name: string]: IConnectable } {
    return Object.fromEntries(this.known.map((connection, i) => [nameOf(i), connection]));
  }
}

function nameOf(index: number): string {
  return `broker-${index}`;
}

/** Returns the plugins that these kinds of links require. */
export function pluginsOf(kinds: string[]): string[] {
  return [...new Set(kinds.filter((kind) => kind in PLUGINS).map((kind) => PLUGINS[kind]))].sort();
}

/** Validates an upstream, and returns the controller's configuration of it. */
export function resolveUpstream(check: Check, prop: string, given: RabbitmqUpstream, brokers: RemoteBrokers): LinkConfig {
  const { name, broker } = check.props(prop, given);
  checkName(check, `${prop}.name`, name);
  const uris = { uri: brokers.uriOf(`${prop}.broker`, broker) };
  // the upstream buffers messages for this broker in a quorum queue
  return { component: 'federation-upstream', name, value: { ...ON_CONFIRM, 'queue-type': 'quorum', 'trust-user-id': false }, uris };
}

/** Checks the name of an upstream. */
export function checkUpstream(check: Check, prop: string, name: string | undefined, upstreams: string[]): void {
  check.that(name === undefined || upstreams.includes(name),
    () => `${prop} is ${quote(name)}, which isn't an upstream of the virtual host: use one of ${upstreams.join(', ') || 'those that you declare'}`);
}

/** Validates a shovel, and returns the controller's configuration of it. */
export function resolveShovel(
  check: Check, prop: string, given: RabbitmqShovel, virtualHost: string, declared: DeclaredNames, brokers: RemoteBrokers,
): LinkConfig {
  const { name, queue, source, toQueue, toExchange, toRoutingKey, destination, toVirtualHost } = check.props(prop, given);
  const to = toVirtualHost ?? virtualHost;
  checkName(check, `${prop}.name`, name);
  checkName(check, `${prop}.queue`, queue);
  check.that((toQueue === undefined) !== (toExchange === undefined), `${prop} must have either toQueue or toExchange: name one of the two`);
  checkName(check, toQueue === undefined ? `${prop}.toExchange` : `${prop}.toQueue`, (toQueue ?? toExchange)!);
  check.that(toRoutingKey === undefined || toExchange !== undefined, `${prop}.toRoutingKey is set, but the destination is a queue: leave it out, or name toExchange`);
  if (toRoutingKey !== undefined) {
    check.string(`${prop}.toRoutingKey`, toRoutingKey);
  }
  check.that(toVirtualHost === undefined || destination === undefined,
    `${prop}.toVirtualHost applies only to this broker, and the uri of destination has its own virtual host: leave one of them out`);
  check.that(toVirtualHost === undefined || Object.keys(declared).includes(to),
    () => `${prop}.toVirtualHost is ${quote(toVirtualHost)}, which isn't declared: use one of ${Object.keys(declared).join(', ')}`);
  if (source === undefined) {
    isDeclared(check, `${prop}.queue`, queue, declared[virtualHost].queues);
  }
  if (destination === undefined) {
    isDeclared(check, `${prop}.toQueue`, toQueue, declared[to].queues);
    isDeclared(check, `${prop}.toExchange`, toExchange, declared[to].exchanges);
  }
  check.that(source !== undefined || destination !== undefined || to !== virtualHost || toQueue !== queue,
    `${prop} moves messages from the queue ${quote(queue)} to itself: use another destination`);
  const uris = {
    ...(source === undefined ? {} : { 'src-uri': brokers.uriOf(`${prop}.source`, source) }),
    ...(destination === undefined ? {} : { 'dest-uri': brokers.uriOf(`${prop}.destination`, destination) }),
  };
  return { component: 'shovel', name, value: { ...ON_CONFIRM, ...shovelSource(virtualHost, given), ...shovelDestination(to, given) }, uris };
}

function shovelSource(virtualHost: string, { queue, source }: RabbitmqShovel): { [key: string]: any } {
  return { 'src-protocol': 'amqp091', ...(source === undefined ? { 'src-uri': localUri(virtualHost) } : {}), 'src-queue': queue, 'src-predeclared': true };
}

function shovelDestination(virtualHost: string, { toQueue, toExchange, toRoutingKey, destination }: RabbitmqShovel): { [key: string]: any } {
  return {
    'dest-protocol': 'amqp091',
    ...(destination === undefined ? { 'dest-uri': localUri(virtualHost) } : {}),
    ...(toQueue === undefined ? { 'dest-exchange': toExchange } : { 'dest-queue': toQueue, 'dest-predeclared': true }),
    ...(toRoutingKey === undefined ? {} : { 'dest-exchange-key': toRoutingKey }),
  };
}

/** A direct connection inside the member that runs the shovel, which needs no password. */
function localUri(virtualHost: string): string {
  return `amqp:///${encodeURIComponent(virtualHost)}`;
}

function isDeclared(check: Check, prop: string, name: string | undefined, names: string[]): void {
  check.that(name === undefined || names.includes(name) || name.startsWith('amq.'),
    () => `${prop} is ${quote(name)}, which isn't declared: declare it, or use one of ${names.join(', ') || 'those that you declare'}`);
}
