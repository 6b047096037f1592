import { MemberPort, ServerTls } from '..';
import { Check, quote, checkUnique } from '../../core';
import { CLIENT_TLS } from './config';
import type { Settings } from './tuning';

/** A client protocol in addition to AMQP. */
export enum RabbitmqProtocol {
  /**
   * The stream protocol, for high throughput and reading from any offset, on port 5552, or 5551 with `tls`. Clients look up the leader of a stream on
   * any member, and connect to it by its DNS name.
   *
   * @see https://www.rabbitmq.com/docs/stream
   */
  STREAM = 'stream',
  /**
   * MQTT 3.1, 3.1.1 and 5.0 on port 1883, or 8883 with `tls`. Messages are published to the exchange `amq.topic`. Messages with QoS 1 are stored in
   * quorum queues, messages with QoS 0 aren't stored.
   *
   * @see https://www.rabbitmq.com/docs/mqtt
   */
  MQTT = 'mqtt',
  /** STOMP on port 61613, or 61614 with `tls`. @see https://www.rabbitmq.com/docs/stomp */
  STOMP = 'stomp',
  /** MQTT over WebSockets at `/ws`, on port 15675, or 15676 with `tls`. Enables `MQTT` too. @see https://www.rabbitmq.com/docs/web-mqtt */
  WEB_MQTT = 'web-mqtt',
  /** STOMP over WebSockets at `/ws`, on port 15674, or 15673 with `tls`. Enables `STOMP` too. @see https://www.rabbitmq.com/docs/web-stomp */
  WEB_STOMP = 'web-stomp',
}

/** The listener of a protocol. */
interface Listener {
  /** The port without and with TLS. */
  readonly plain: MemberPort;
  readonly encrypted: MemberPort;
  /** The prefix of its `listeners` settings. */
  readonly prefix: string;
  readonly plugins: string[];
  /** Plugins that depend on `plugins`, and so start this listener too. */
  readonly dependents?: string[];
  /** WebSocket listeners have other settings, and a certificate of their own. */
  readonly isWebSocket?: boolean;
  /** Additional settings, given the virtual host of clients. */
  readonly settings: (virtualHost: string) => Settings;
}

const AMQP: Listener = {
  plain: { name: 'amqp', port: 5672 }, encrypted: { name: 'amqps', port: 5671 }, prefix: '', plugins: [], settings: () => ({}),
};
const OTHERS: { readonly [protocol in RabbitmqProtocol]: Listener } = {
  [RabbitmqProtocol.STREAM]: {
    plain: { name: 'stream', port: 5552 }, encrypted: { name: 'stream-tls', port: 5551 }, prefix: 'stream.', plugins: ['rabbitmq_stream'],
    dependents: ['rabbitmq_stream_management'],
    // a member advertises the host of its node name, which is its DNS name
    settings: () => ({}),
  },
  [RabbitmqProtocol.MQTT]: {
    plain: { name: 'mqtt', port: 1883 }, encrypted: { name: 'mqtts', port: 8883 }, prefix: 'mqtt.', plugins: ['rabbitmq_mqtt'],
    dependents: ['rabbitmq_web_mqtt'],
    settings: (virtualHost) => ({ 'mqtt.allow_anonymous': 'false', 'mqtt.durable_queue_type': 'quorum', 'mqtt.vhost': virtualHost }),
  },
  [RabbitmqProtocol.STOMP]: {
    plain: { name: 'stomp', port: 61613 }, encrypted: { name: 'stomp-tls', port: 61614 }, prefix: 'stomp.', plugins: ['rabbitmq_stomp'],
    dependents: ['rabbitmq_web_stomp'],
    settings: (virtualHost) => ({ 'stomp.default_vhost': virtualHost }),
  },
  [RabbitmqProtocol.WEB_MQTT]: {
    plain: { name: 'web-mqtt', port: 15675 }, encrypted: { name: 'web-mqtt-tls', port: 15676 }, prefix: 'web_mqtt.', plugins: ['rabbitmq_web_mqtt'],
    isWebSocket: true, settings: () => ({}),
  },
  [RabbitmqProtocol.WEB_STOMP]: {
    plain: { name: 'web-stomp', port: 15674 }, encrypted: { name: 'web-stomp-tls', port: 15673 }, prefix: 'web_stomp.', plugins: ['rabbitmq_web_stomp'],
    isWebSocket: true, settings: () => ({}),
  },
};
/** Values that need no quoting in `rabbitmq.conf`. */
export const WRITABLE = /^[\w/.:-]+( [\w/.:-]+)*$/;

/** The client protocols of a broker, AMQP first. */
export class Protocols {
  private readonly listeners: Listener[];

  public constructor(private readonly others: RabbitmqProtocol[], private readonly tls: boolean) {
    this.listeners = [AMQP, ...others.map((protocol) => OTHERS[protocol])];
  }

  /** The ports that members listen on for clients. */
  public get ports(): MemberPort[] {
    return this.listeners.map((listener) => this.portOf(listener));
  }

  /** The required plugins. */
  public get plugins(): string[] {
    return this.listeners.flatMap(({ plugins }) => plugins);
  }

  /** Returns the listener settings. With a certificate, listeners without TLS are disabled. */
  public settings(virtualHost: string): Settings {
    const each = this.listeners.map((listener) => ({
      ...listener.isWebSocket ? this.listenForWebSockets(listener) : this.listen(listener),
      ...listener.settings(virtualHost),
    }));
    return Object.assign({}, ...each, this.tls ? CLIENT_TLS : {});
  }

  /** Binding entries with the ports of the additional protocols. */
  public get entries(): { [entry: string]: string } {
    return Object.fromEntries(this.others.map((protocol) => [`${protocol}-port`, String(this.portOf(OTHERS[protocol]).port)]));
  }

  private listen({ prefix, plain, encrypted }: Listener): Settings {
    return this.tls
      ? { [`${prefix}listeners.tcp`]: 'none', [`${prefix}listeners.ssl.default`]: String(encrypted.port) }
      : { [`${prefix}listeners.tcp.default`]: String(plain.port) };
  }

  private listenForWebSockets({ prefix, plain, encrypted }: Listener): Settings {
    return this.tls ? {
      [`${prefix}tcp.listener`]: 'none',
      [`${prefix}ssl.port`]: String(encrypted.port),
      [`${prefix}ssl.cacertfile`]: ServerTls.AUTHORITY,
      [`${prefix}ssl.certfile`]: ServerTls.CERTIFICATE,
      [`${prefix}ssl.keyfile`]: ServerTls.KEY,
    } : { [`${prefix}tcp.port`]: String(plain.port) };
  }

  private portOf({ plain, encrypted }: Listener): MemberPort {
    return this.tls ? encrypted : plain;
  }
}

/** Returns the protocols, followed by those whose listeners these plugins or protocols start. */
export function withImplied(protocols: RabbitmqProtocol[], plugins: string[]): RabbitmqProtocol[] {
  const enabled = [...plugins, ...protocols.flatMap((protocol) => OTHERS[protocol].plugins)];
  const isStarted = (listener: Listener) => [...listener.plugins, ...listener.dependents ?? []].some((plugin) => enabled.includes(plugin));
  return [...new Set([...protocols, ...Object.values(RabbitmqProtocol).filter((protocol) => isStarted(OTHERS[protocol]))])];
}

/** Validates the protocols, given the virtual host of clients. */
export function checkProtocols(check: Check, protocols: RabbitmqProtocol[], plugins: string[], virtualHost: string): void {
  check.list('protocols', protocols, (item, protocol) => {
    check.given(item, protocol, 'name a RabbitmqProtocol');
    check.oneOf(item, protocol, Object.values(RabbitmqProtocol));
  });
  checkUnique(check, protocols, (twice) => `protocols names ${twice} twice: name it once`);
  const named = withImplied(protocols, plugins).find((protocol) => [RabbitmqProtocol.MQTT, RabbitmqProtocol.STOMP].includes(protocol));
  check.that(named === undefined || WRITABLE.test(virtualHost),
    `${named?.toUpperCase()} clients use the virtual host ${quote(virtualHost)}, whose name can't be written to rabbitmq.conf: use a virtualHost with only letters, digits, '_', '/', '.', ':' and '-'`);
}
