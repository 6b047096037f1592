import { Size } from 'cdk8s';
import {
  AppSecret, Durability, MessageBroker, RabbitmqEngineProps, RabbitmqExchangeType, RabbitmqImage, RabbitmqProtocol, RabbitmqQueue, RabbitmqQueueType,
  RabbitmqVersion, RabbitmqVirtualHost, ServerTls,
} from '../../../lib';
import { WARNING } from '../../../lib/core';
import { aChart, filesOf, objectOf, rabbitmq } from '../../given';

type Props = Partial<RabbitmqEngineProps>;

const { CLASSIC, STREAM } = RabbitmqQueueType;
const V4_2 = { version: RabbitmqVersion.V4_2 };
const aBroker = (props: Props, durability = Durability.BEST_EFFORT) =>
  new MessageBroker(aChart(), 'events', { engine: rabbitmq(props), storage: { size: Size.gibibytes(10) }, durability });
const files = (props: Props) => filesOf(aBroker(props), 'events', 'member');
const config = (props: Props) => JSON.parse(objectOf(aBroker(props), 'ConfigMap', 'events-controller').data['want.json']);
const inRoot = (definitions: Partial<RabbitmqVirtualHost>): Props => ({ virtualHosts: [{ name: '/', ...definitions }] });
const queue = (options: Partial<RabbitmqQueue>) => inRoot({ queues: [{ name: 'q', ...options }] });
const policy = (definition: object) => inRoot({ policies: [{ name: 'p', pattern: '', definition }] });
const permit = (feature: string, value = 'true'): Props => ({ parameters: { [`deprecated_features.permit.${feature}`]: value } });

describe('plugins', () => {
  test('are enabled once, whether they are listed or needed', () => {
    const exchanges = [{ name: 'a', exchangeType: RabbitmqExchangeType.RANDOM }];
    expect(files({ plugins: ['rabbitmq_top', 'rabbitmq_management'], ...inRoot({ exchanges }) }).enabled_plugins)
      .toBe('[rabbitmq_management,rabbitmq_peer_discovery_k8s,rabbitmq_prometheus,rabbitmq_random_exchange,rabbitmq_top].\n');
  });

  test('aren\'t enabled for an exchange type that the version has built in', () => {
    const props = inRoot({ exchanges: [{ name: 'a', exchangeType: RabbitmqExchangeType.MODULUS_HASH }] });
    expect([config({ ...props, ...V4_2 }).plugins, config(props).plugins]).toEqual([['rabbitmq_sharding'], []]);
  });

  test('of a custom image can add exchange types', () => {
    const exchanges = [{ name: 'a', customType: 'x-acme', arguments: { level: 1 } }];
    const { virtualHosts } = config({ image: RabbitmqImage.of({ image: 'acme/rabbitmq:4.3.8' }), plugins: ['acme'], ...inRoot({ exchanges }) });
    expect(virtualHosts[0].exchanges).toEqual([{ name: 'a', type: 'x-acme', arguments: { level: 1 } }]);
  });

  test('open the ports of all listeners that they start', () => {
    const { ports } = objectOf(aBroker({ plugins: ['rabbitmq_web_stomp'] }), 'Service', 'events-client').spec;
    expect(ports.map(({ port }: any) => port)).toEqual([5672, 61613, 15674]);
  });

  test('have no listener without TLS, except that of the members\' scripts, if there is a certificate', () => {
    const tls = ServerTls.fromSecret(AppSecret.existing('tls', ['tls.crt', 'tls.key', 'ca.crt']));
    expect(files({ tls, protocols: [RabbitmqProtocol.WEB_MQTT] })['rabbitmq.conf'].match(/.*tcp.*/g))
      .toEqual(['listeners.tcp = none', 'web_mqtt.tcp.listener = none', 'mqtt.listeners.tcp = none', 'management.tcp.port = 15672']);
  });
});

describe('queues and limits', () => {
  test('only a classic queue gets x-max-priority, and its policy has no keys of quorum queues', () => {
    const [classic] = config(queue({ queueType: CLASSIC, maxPriority: 5, deadLetterExchange: 'amq.fanout' })).virtualHosts;
    expect(classic.queues).toEqual([{ name: 'q', type: 'classic', arguments: { 'x-max-priority': 5 } }]);
    expect(classic.policies[1].definition).toEqual({ 'dead-letter-exchange': 'amq.fanout' });
    expect(config(queue({ maxPriority: 5 })).virtualHosts[0].queues).toEqual([{ name: 'q', type: 'quorum' }]);
  });

  test('the default queue type and the limits of accounts need no restart', () => {
    const props = { ...inRoot({ defaultQueueType: CLASSIC }), access: [{ account: 'events', maxConnections: 5, maxChannels: 9 }] };
    expect(config(props)).toMatchObject({
      virtualHosts: [{ defaultQueueType: 'classic' }], accounts: { events: { limits: { 'max-connections': 5, 'max-channels': 9 } } },
    });
    expect(files(props)).toEqual(files({}));
  });

  test('the size of the write-ahead log has the name that the version reads', () => {
    const parameters = { 'raft.wal_max_size_bytes': '2000000' };
    expect(files({ parameters })['rabbitmq.conf']).toContain('\nquorum_queue.wal_max_size_bytes = 2000000\n');
    expect(files({ parameters, ...V4_2 })['rabbitmq.conf']).not.toContain('quorum_queue.wal');
  });

  test('members can reach the CLI tools of other members', () => {
    const { ingress, egress } = objectOf(aBroker({}), 'NetworkPolicy', 'events').spec;
    [ingress, egress].forEach((rules) => expect(rules.flatMap(({ ports }: any) => ports)).toContainEqual({ protocol: 'TCP', port: 35672, endPort: 35682 }));
  });

  test('the controller knows which deprecated features are denied', () => {
    expect(config({ ...V4_2, ...permit('global_qos', 'false') }).deniedFeatures).toEqual(['global_qos']);
    expect(config({}).deniedFeatures).toContain('transient_nonexcl_queues');
  });
});

describe('synthesis', () => {
  const Q = 'virtualHosts[0].queues[0]';
  const P = 'virtualHosts[0].policies[0].definition';

  test.each<[Props, string]>([
    [permit('global_qos'), 'parameters: global_qos is deprecated (denied by default from RabbitMQ 4.3, removed in a future major version, 5.0 at the earliest): use a prefetch count per consumer'],
    [{ ...permit('ram_node_type'), ...V4_2 }, 'parameters: ram_node_type is deprecated (removed in 4.3): use disk nodes'],
    [{ ...permit('global_qos'), version: RabbitmqVersion.of('4.3.1') }, 'parameters: RabbitMQ 4.3.1 can\'t permit global_qos in a cluster that has run without it: use 4.3.2 or newer'],
    [{ parameters: { max_message_size: '500000000' } }, 'parameters: max_message_size is 500000000, so one message can exhaust the 1024 MiB of a member: lower it to 134217728, or raise resources.memory'],
    [queue({ queueType: CLASSIC }), `${Q}.queueType is CLASSIC, which isn't replicated, so confirmed messages are lost with one volume: use QUORUM, or accept it with Durability.BEST_EFFORT`],
    [policy({ ttl: 1 }), `${P} has 'ttl', which isn't a known policy key of RabbitMQ 4.3: correct it, or the server rejects the policy`],
  ])('warns about %j', (props, warning) => {
    expect(aBroker(props, Durability.ZERO_LOSS).node.metadata.filter(({ type }) => type === WARNING).map(({ data }) => data)).toContain(warning);
  });

  test.each<[Props, string]>([
    [permit('ram_node_type'), 'parameters: deprecated_features.permit.ram_node_type is \'true\', but RabbitMQ 4.3 removed this feature: leave it out, and use disk nodes'],
    [permit('global_qos', 'yes'), 'parameters: deprecated_features.permit.global_qos must be true or false, got \'yes\': use one of these'],
    [permit('x'), 'parameters: RabbitMQ has no deprecated feature \'x\': use one of amqp_address_v1,'],
    [permit('management_metrics_collection', 'false'), 'but the controller needs these statistics to delete only empty queues: leave it out'],
    [{ parameters: { 'vm_memory_high_watermark.absolute': '1MiB' } }, 'is 1MiB, less than an idle member uses, so publishers would always be blocked'],
    [{ parameters: { delegate_count: '9999999' } }, 'parameters: delegate_count must be a whole number from 1 to 65535'],
    [{ plugins: ['a].'] }, 'plugins[0] must be the name of a plugin, got \'a].\''],
    [{ plugins: ['acme'] }, 'plugins[0] is \'acme\', which the official image doesn\'t have'],
    [{ plugins: ['rabbitmq_auth_backend_ldap'] }, 'which needs settings or ports that the library doesn\'t support'],
    [inRoot({ exchanges: [{ name: 'a', customType: 'x-acme' }] }), 'customType is \'x-acme\', but no third-party plugin is enabled'],
    [inRoot({ exchanges: [{ name: 'a', exchangeType: RabbitmqExchangeType.CONSISTENT_HASH }], bindings: [{ exchange: 'a', toExchange: 'a' }] }), 'routingKey must be a weight'],
    [queue({ maxPriority: 32 }), `${Q}.maxPriority is 32, but quorum queues have priorities up to 31`],
    [{ ...queue({ maxPriority: 5 }), ...V4_2 }, `${Q}.maxPriority is 5, but quorum queues of RabbitMQ 4.2 have only two priorities`],
    [queue({ queueType: STREAM, maxPriority: 5 }), `${Q} is a stream, which has no maxPriority`],
    [inRoot({ maxQueues: 1, queues: [{ name: 'a' }, { name: 'b' }] }), 'virtualHosts[0].maxQueues is 1, but 2 queues are declared: raise it'],
    [queue({ queueType: CLASSIC, deliveryLimit: 5, deadLetterExchange: 'amq.direct' }), `${Q}.deliveryLimit is 5, but classic queues don't count deliveries`],
    [policy({ 'ha-mode': 'all' }), `${P} has 'ha-mode', but RabbitMQ 4.0 removed mirrored queues`],
    [policy({ 'message-ttl': '9' }), `${P}: message-ttl must be a whole number of at least 0, got '9'`],
  ])('rejects %j', (props, error) => {
    expect(() => aBroker(props)).toThrow(error);
  });
});
