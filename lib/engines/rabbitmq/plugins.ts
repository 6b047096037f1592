import { Check, quote, checkUnique } from '../../core';

/** Plugins that every member needs. */
export const REQUIRED = ['rabbitmq_management', 'rabbitmq_peer_discovery_k8s', 'rabbitmq_prometheus'];
/** Plugins of the official image that work without further settings. @see https://www.rabbitmq.com/docs/plugins#tier1-plugins */
const BUNDLED = prefixed('amqp1_0 consistent_hash_exchange event_exchange exchange_federation federation federation_common federation_management '
  + 'federation_prometheus jms_topic_exchange management_agent mqtt peer_discovery_common queue_federation random_exchange recent_history_exchange '
  + 'sharding shovel shovel_management shovel_prometheus stomp stream stream_management top tracing web_dispatch web_mqtt web_stomp');
/** Plugins of the official image that need settings or ports that the library doesn't offer. */
const UNCONFIGURABLE = prefixed('auth_backend_cache auth_backend_http auth_backend_internal_loopback auth_backend_ldap auth_backend_oauth2 '
  + 'auth_mechanism_ssl peer_discovery_aws peer_discovery_consul peer_discovery_etcd trust_store web_mqtt_examples web_stomp_examples');
/** The name of an Erlang application, which is an atom in `enabled_plugins`. */
const NAME = /^[a-z][a-zA-Z0-9_]{0,254}$/;

/** Validates `plugins`. Only the plugins of the official image are known: for other images, the controller reports a missing one. */
export function checkPlugins(check: Check, plugins: string[], isOfficialImage: boolean): void {
  check.list('plugins', plugins, (prop, plugin) => {
    check.string(prop, plugin);
    check.that(NAME.test(plugin), `${prop} must be the name of a plugin, got ${quote(plugin)}: use one such as 'rabbitmq_event_exchange'`);
    check.that(!UNCONFIGURABLE.includes(plugin), `${prop} is '${plugin}', which needs settings or ports that the library doesn't support: leave it out`);
    check.that(!isOfficialImage || isBundled(plugin),
      `${prop} is '${plugin}', which the official image doesn't have: correct the name, or set image to RabbitmqImage.of() with an image that has it`);
  });
  checkUnique(check, plugins, (twice) => `plugins names ${twice} twice: name it once`);
}

/** Whether a plugin ships with RabbitMQ. Other plugins can add exchange types and policy keys that the library doesn't know. */
export function isBundled(plugin: string): boolean {
  return REQUIRED.includes(plugin) || BUNDLED.includes(plugin);
}

/** Renders the file `enabled_plugins`. */
export function enabledPlugins(plugins: string[]): string {
  return `[${[...new Set([...REQUIRED, ...plugins])].sort().join(',')}].\n`;
}

function prefixed(names: string): string[] {
  return names.split(' ').map((name) => `rabbitmq_${name}`);
}
