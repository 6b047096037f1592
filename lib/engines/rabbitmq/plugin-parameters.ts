import { BOOLEAN, Kind, MAX_MESSAGE_SIZE, UINT32 } from './parameters';

type Parameters = { readonly [name: string]: Kind };

const POSITIVE: Kind = { min: 1, max: UINT32 };
/** The largest packet of the protocol. */
const MQTT_PACKET: Kind = { min: 1, max: 268_435_455 };

const webSocket = (prefix: string): Parameters => ({
  [`${prefix}.ws_path`]: 'path',
  [`${prefix}.ws_opts.compress`]: BOOLEAN,
  [`${prefix}.ws_opts.idle_timeout`]: POSITIVE,
  [`${prefix}.ws_opts.max_frame_size`]: POSITIVE,
  [`${prefix}.proxy_protocol`]: BOOLEAN,
});

/** The parameters that users can set for each bundled plugin, from its `priv/schema`. */
const BY_PLUGIN: { readonly [plugin: string]: Parameters } = {
  rabbitmq_event_exchange: { 'event_exchange.vhost': 'name', 'event_exchange.protocol': { words: ['amqp_0_9_1', 'amqp_1_0'] } },
  rabbitmq_management: {
    'management.login_session_timeout': POSITIVE,
    'management.rates_mode': { words: ['basic', 'detailed', 'none'] },
  },
  rabbitmq_mqtt: {
    'mqtt.exchange': 'name',
    'mqtt.max_session_expiry_interval_seconds': { min: 0, max: UINT32, words: ['infinity'] },
    'mqtt.prefetch': { min: 1, max: 65_535 },
    'mqtt.mailbox_soft_limit': { min: 0 },
    'mqtt.max_packet_size_authenticated': MQTT_PACKET,
    'mqtt.max_packet_size_unauthenticated': MQTT_PACKET,
    'mqtt.topic_alias_maximum': { min: 0, max: 65_535 },
    'mqtt.sparkplug': BOOLEAN,
    'mqtt.proxy_protocol': BOOLEAN,
  },
  rabbitmq_stomp: {
    'stomp.default_topic_exchange': 'name',
    'stomp.default_nack_requeue': BOOLEAN,
    'stomp.hide_server_info': BOOLEAN,
    'stomp.max_frame_size': { min: 1, max: MAX_MESSAGE_SIZE },
    'stomp.proxy_protocol': BOOLEAN,
  },
  rabbitmq_stream: {
    'stream.initial_credits': POSITIVE,
    'stream.credits_required_for_unblocking': POSITIVE,
    'stream.frame_max': POSITIVE,
    'stream.heartbeat': { min: 0, max: 65_535 },
  },
  rabbitmq_web_mqtt: webSocket('web_mqtt'),
  rabbitmq_web_stomp: { ...webSocket('web_stomp'), 'web_stomp.ws_frame': { words: ['text', 'binary'] } },
};

/** The plugin and the valid values of each of these parameters. */
export const PLUGIN_PARAMETERS: ReadonlyMap<string, { plugin: string; kind: Kind }> = new Map(Object.entries(BY_PLUGIN)
  .flatMap(([plugin, parameters]) => Object.entries(parameters).map(([name, kind]) => [name, { plugin, kind }] as const)));
