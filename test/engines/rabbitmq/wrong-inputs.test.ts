import { Duration, Size } from 'cdk8s';
import { AppSecret, Connection, MessageBroker, MessageBrokerProps, RabbitmqEngineProps, RabbitmqImage, RabbitmqProtocol, RabbitmqQueueType, RabbitmqRemoval, RabbitmqShovel, RabbitmqVersion, RabbitmqVirtualHost, ServerTls } from '../../../lib';
import { aChart, rabbitmq } from '../../given';

/** An invalid input and its complete error message. */
type Row = [what: string, props: Partial<MessageBrokerProps>, error: string];

/** A value without type checks, as in JavaScript. */
const untyped = (value: unknown): any => value;
const engine = (props: Partial<RabbitmqEngineProps>) => ({ engine: rabbitmq(props) });
const parameter = (name: string, value: unknown) => engine({ parameters: untyped({ [name]: value }) });
const inShop = (given: Partial<RabbitmqVirtualHost>) => engine({ virtualHosts: [{ name: 'shop', ...given }] });
const aBroker = (props: Partial<MessageBrokerProps>) => new MessageBroker(aChart(), 'events', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) }, ...props });

/** Parameters that can't be set, by reason. */
const REFUSED: { [reason: string]: string[] } = {
  'controls cluster formation': ['cluster_formation.k8s.seed_node', 'cluster_partition_handling'],
  'affects the durability of confirmed messages':
    ['quorum_queue.initial_cluster_size', 'quorum_queue.continuous_membership_reconciliation.enabled', 'quorum_queue.wal_compute_checksums'],
  'is set by the library': ['cluster_name', 'listeners.tcp.other', 'management.tcp.port', 'log.dir', 'raft.data_dir'],
  'is managed by the controller': ['default_user', 'load_definitions', 'default_policies.operator.a.delivery_limit'],
  'would allow logins without an account': ['anonymous_login_user', 'loopback_users.guest', 'auth_backends.1'],
  'is derived from tls': ['ssl_options.verify'],
  'is derived from resources': ['vm_memory_high_watermark.relative', 'disk_free_limit.relative'],
};

const PARAMETERS: Row[] = [
  ...Object.entries(REFUSED).flatMap(([reason, names]) => names.map((name): Row => [name, parameter(name, 'x'), `parameters: ${name} ${reason}, got 'x': leave it out`])),
  ['default_queue_type', parameter('default_queue_type', 'x'),
    'parameters: default_queue_type affects the durability of confirmed messages, got \'x\': set defaultQueueType of a virtual host'],
  ['two aliases of the same parameter', engine({ parameters: { max_connections: '9', connection_max: '9' } }),
    'parameters: max_connections and connection_max are two names of one parameter: leave one of them out'],
  ['a parameter of a newer version', engine({ version: RabbitmqVersion.V4_2, parameters: { consumer_disconnected_timeout: '9' } }),
    'parameters: RabbitMQ 4.2 has no parameter consumer_disconnected_timeout, which requires 4.3 or newer: leave it out'],
  ...['channel_max_per_node', 'consumer_max_per_channel', 'cluster_queue_limit'].map((name): Row => [`no ${name}`, parameter(name, '0'),
    `parameters: ${name} must be a whole number from 1 to 9007199254740991 or infinity, got '0': use one of these`]),
  ['a number', parameter('heartbeat', 30), 'parameters: heartbeat must be a string, got 30: put it in quotes'],
  ['a line break', parameter('heartbeat', '30\ndefault_user = me'),
    'parameters: heartbeat must be a string on one line, got \'30\\ndefault_user = me\''],
  ['a number out of range', parameter('raft.segment_max_entries', '70000'), 'parameters: raft.segment_max_entries must be a whole number from 1 to 65535, got \'70000\': use a number in this range'],
  ['an invalid enum value', parameter('log.queue.level', 'loud'),
    'parameters: log.queue.level must be debug or info or notice or warning or error or critical or alert or emergency or none, got \'loud\': use one of these'],
  ['a size without a unit', parameter('disk_free_limit.absolute', '5'), 'parameters: disk_free_limit.absolute must be a size in MiB or GiB, got \'5\': use a value such as \'600MiB\''],
  ['more memory than a member has', parameter('vm_memory_high_watermark.absolute', '2GiB'),
    'parameters: vm_memory_high_watermark.absolute is 2GiB, and a member has 1024 MiB: lower it, or raise resources.memory'],
  ['more disk space than a member has', parameter('disk_free_limit.absolute', '10GiB'),
    'parameters: disk_free_limit.absolute is 10GiB, and a member has 10240 MiB: lower it, or raise storage.size'],
];

const MEMBERS: Row[] = [
  ['no version', engine({ version: untyped(undefined) }), 'BrokerEngine.rabbitmq(): version is missing: use one such as RabbitmqVersion.V4_3'],
  ['a version as a string', engine({ version: untyped('4.3.9') }),
    'the version of RabbitMQ must be made by RabbitmqVersion.of(), or one such as RabbitmqVersion.V4_3, got \'4.3.9\''],
  ['an incomplete version', engine({ version: RabbitmqVersion.of('4.3') }), 'the version of RabbitMQ must be a series and a release such as \'4.3.9\', got \'4.3\''],
  ['an unsupported version', engine({ version: RabbitmqVersion.of('3.13.7') }), 'RabbitMQ 3.13 isn\'t supported, got version \'3.13.7\': use one of 4.2, 4.3, 4.4'],
  ['an image of another version', engine({ image: RabbitmqImage.official(RabbitmqVersion.V4_2) }),
    `the image is RabbitMQ ${RabbitmqVersion.V4_2.version}, and the version is '4.3.9': leave the image out, or give both the same version`],
  ['an image without a tag', engine({ image: RabbitmqImage.of({ image: 'rabbitmq' }) }), 'the image of RabbitMQ has no tag, got \'rabbitmq\': name a version or a digest'],
  ['self-signed certificates', engine({ tls: ServerTls.selfSigned() }),
    'tls is ServerTls.selfSigned(), and RabbitMQ can\'t create certificates: use ServerTls.generated(), certManager() or fromSecret(), or leave it out'],
  ['a certificate without its key', engine({ tls: ServerTls.fromSecret(AppSecret.existing('tls', ['tls.crt'])) }),
    'tls refers to the key \'tls.key\' of the Secret \'tls\', which has tls.crt: use one of these'],
  ['TLS between members without certificates', engine({ tlsBetweenMembers: true }), 'tlsBetweenMembers is true, but there is no certificate: set tls too'],
  ['an invalid tlsBetweenMembers', engine({ tlsBetweenMembers: untyped('yes') }), 'tlsBetweenMembers must be true or false, got \'yes\''],
  ['little memory', { resources: { memory: Size.mebibytes(256) } },
    'resources.memory must be at least 512 MiB, got 256Mi: an idle member needs a third of that, and publishers are blocked at 60 %'],
  ['little storage', { storage: { size: Size.mebibytes(512) } },
    'storage.size must be at least 1 GiB, got 512Mi: a fifth of it is kept free, and the write-ahead log needs space too'],
  ['the management page without an account that can log in', engine({ managementPage: true }),
    'managementPage is true, but no account has a tag, which is required to log in: '
    + 'add one in access, such as { account: \'audit\', tags: [RabbitmqTag.MONITORING] }'],
  ['an unsupported protocol', engine({ protocols: [untyped('kafka')] }), 'protocols[0] must be one of stream, mqtt, stomp, web-mqtt, web-stomp, got \'kafka\''],
  ['a duplicate protocol', engine({ protocols: [RabbitmqProtocol.MQTT, RabbitmqProtocol.MQTT] }), 'protocols names mqtt twice: name it once'],
  ['MQTT in a virtual host whose name a settings file can\'t contain', engine({ protocols: [RabbitmqProtocol.MQTT], virtualHosts: [{ name: 'a # b' }] }),
    'MQTT clients use the virtual host \'a # b\', whose name can\'t be written to rabbitmq.conf: '
    + 'use a virtualHost with only letters, digits, \'_\', \'/\', \'.\', \':\' and \'-\''],
  ['the administrator as an account', { accounts: [{ name: 'administrator' }] },
    'an account can\'t be called \'administrator\', which RabbitMQ or its cluster needs: use another name'],
];

const VIRTUAL_HOSTS: Row[] = [
  ['two virtual hosts with the same name', engine({ virtualHosts: [{ name: 'a' }, { name: 'a' }] }), 'the virtual host \'a\' is declared twice: give each its own name'],
  ['a virtual host without a name', engine({ virtualHosts: untyped([{}]) }), 'virtualHosts[0].name is missing: name it'],
  ['two queues with the same name', inShop({ queues: [{ name: 'a' }, { name: 'a' }] }), 'virtualHosts[0]: the queue \'a\' is declared twice: give each its own name'],
  ['a queue with a reserved name', inShop({ queues: [{ name: 'amq.a' }] }),
    'virtualHosts[0].queues[0].name begins with \'amq.\', which is reserved, got \'amq.a\': use another name'],
  ['a queue of another type', inShop({ queues: [{ name: 'a', queueType: untyped('lazy') }] }),
    'virtualHosts[0].queues[0].queueType must be one of quorum, stream, classic, got \'lazy\''],
  ['a delivery limit without a dead letter exchange', inShop({ queues: [{ name: 'a', deliveryLimit: 3 }] }),
    'virtualHosts[0].queues[0].deliveryLimit is 3, so messages would be dropped after that many redeliveries: set deadLetterExchange'],
  ['a dead letter routing key without an exchange', inShop({ queues: [{ name: 'a', deadLetterRoutingKey: 'b' }] }),
    'virtualHosts[0].queues[0].deadLetterRoutingKey requires deadLetterExchange: set it, or leave the key out'],
  ['a stream with dead letters', inShop({ queues: [{ name: 'a', queueType: RabbitmqQueueType.STREAM, deadLetterExchange: 'b' }] }),
    'virtualHosts[0].queues[0] is a stream, which has no deadLetterExchange, no maxLength and no federatedFrom: leave them out'],
  ['a TTL of half a second', inShop({ queues: [{ name: 'a', messageTtl: Duration.millis(500) }] }),
    'virtualHosts[0].queues[0].messageTtl must be a whole number of seconds, got 0.5'],
  ['a binding without a destination', inShop({ bindings: [{ exchange: 'amq.topic' }] }), 'virtualHosts[0].bindings[0] must have either a queue or toExchange: name one of the two'],
  ['a binding to an unknown queue', inShop({ bindings: [{ exchange: 'amq.topic', queue: 'b' }] }),
    'virtualHosts[0].bindings[0].queue is \'b\', which isn\'t declared: declare it, or use one of those that you declare'],
  ['a binding from an unknown exchange', inShop({ queues: [{ name: 'b' }], bindings: [{ exchange: 'a', queue: 'b' }] }),
    'virtualHosts[0].bindings[0].exchange is \'a\', which isn\'t declared: declare it, or use one of the built-in exchanges, such as amq.topic'],
  ['a policy that drops messages', inShop({ policies: [{ name: 'a', pattern: 'a', definition: { 'max-length': 9 } }] }),
    'virtualHosts[0].policies[0].definition has max-length, and overflow is \'drop-head\', which drops confirmed messages: set overflow to \'reject-publish\''],
  ['a policy with an invalid pattern', inShop({ policies: [{ name: 'a', pattern: '(', definition: { 'message-ttl': 9 } }] }),
    'virtualHosts[0].policies[0].pattern is not a valid regular expression, got \'(\': correct it'],
  ['an empty policy', inShop({ policies: [{ name: 'a', pattern: 'a', definition: {} }] }),
    'virtualHosts[0].policies[0].definition is empty: give it a setting, such as { \'message-ttl\': 60000 }'],
  ['an undeclared account', engine({ access: [{ account: 'me' }] }), 'access[0].account is \'me\', which isn\'t declared: use one of events'],
  ['a duplicate account', engine({ access: [{ account: 'events' }, { account: 'events' }] }), 'access names the account \'events\' twice: merge the entries'],
  ['permissions in an undeclared virtual host', engine({ access: [{ account: 'events', permissions: [{ virtualHost: 'x' }] }] }),
    'access[0].permissions[0].virtualHost is \'x\', which isn\'t declared: use one of /'],
  ['an undeclared virtual host for clients', engine({ virtualHost: 'x' }), 'virtualHost is \'x\', which isn\'t declared: use one of /'],
];

const SHOP: RabbitmqVirtualHost = {
  name: 'shop', exchanges: [{ name: 'orders' }], queues: [{ name: 'new', deadLetterExchange: 'letters' }], bindings: [{ exchange: 'orders', queue: 'new' }],
};
const removing = (...removed: RabbitmqRemoval[]) => engine({ virtualHosts: [SHOP], removed });
const declared = (what: string) => `removed[0] is ${what}, which is declared or required by a declared definition: delete the declaration or the removal`;

const REMOVALS: Row[] = [
  ['a declared queue', removing(RabbitmqRemoval.queue('shop', 'new')), declared('the queue \'new\' in \'shop\'')],
  ['a declared exchange', removing(RabbitmqRemoval.exchange('shop', 'orders')), declared('the exchange \'orders\' in \'shop\'')],
  ['the dead letter exchange of a declared queue', removing(RabbitmqRemoval.exchange('shop', 'letters')), declared('the exchange \'letters\' in \'shop\'')],
  ['a declared binding', removing(RabbitmqRemoval.binding('shop', { exchange: 'orders', queue: 'new' })), declared('the binding from \'orders\' to \'new\' in \'shop\'')],
  ['the policy of a declared queue', removing(RabbitmqRemoval.policy('shop', 'queue new')), declared('the policy \'queue new\' in \'shop\'')],
  ['the policy of every virtual host', removing(RabbitmqRemoval.policy('/', 'deliveries-without-limit')), declared('the policy \'deliveries-without-limit\' in \'/\'')],
  ['the server\'s own virtual host', removing(RabbitmqRemoval.virtualHost('/')), declared('the virtual host \'/\'')],
  ['a declared account', removing(RabbitmqRemoval.account('events')), declared('the account \'events\'')],
  ['the cluster\'s own account', removing(RabbitmqRemoval.account('administrator')), declared('the account \'administrator\'')],
  ['one twice', removing(RabbitmqRemoval.queue('shop', 'old'), RabbitmqRemoval.queue('shop', 'old')),
    'removed[1] is the queue \'old\' in \'shop\', which is already listed: name it once'],
  ['a removal as a string', engine({ removed: [untyped('old')] }), 'removed[0] must be made by RabbitmqRemoval.queue(), or another factory method, got \'old\''],
  ['an exchange with a reserved name', removing(RabbitmqRemoval.exchange('shop', 'amq.topic')),
    'removed[0]: the exchange begins with \'amq.\', which is reserved, got \'amq.topic\': use another name'],
  ['a queue without a virtual host', removing(RabbitmqRemoval.queue(untyped(undefined), 'old')), 'removed[0]: the virtual host is missing: name it'],
  ['an incomplete binding', removing(RabbitmqRemoval.binding('shop', { exchange: 'orders' })), 'removed[0] must have either a queue or toExchange: name one of the two'],
];

const broker = (secret?: AppSecret) => Connection.external({ host: 'mq.example.com', cidrs: ['203.0.113.0/24'], ports: [5671], kind: 'rabbitmq', name: 'west', secret });
const WEST = broker(AppSecret.existing('west', ['uri']));
const upstream = (given: object) => inShop({ upstreams: [untyped({ name: 'west', broker: WEST, ...given })] });
const shovel = (given: Partial<RabbitmqShovel>) => inShop({ queues: [{ name: 'out' }], shovels: [{ name: 's', queue: 'out', destination: WEST, toQueue: 'in', ...given }] });
const U = 'the virtual host \'shop\': upstreams[0]';
const S = 'the virtual host \'shop\': shovels[0]';

const LINKS: Row[] = [
  ['a broker without a uri', upstream({ broker: broker() }), `${U}.broker is 'west', which has no uri in a Secret: give its connection a kind and a Secret with one, as in `
    + '{ kind: \'rabbitmq\', secret: AppSecret.existing(\'west\', [\'uri\']) }'],
  ['a uri as a string', upstream({ broker: 'amqp://a:b@c' }),
    `${U}.broker needs something to connect to, got 'amqp://a:b@c': pass a construct of this library or Connection.external()`],
  ['no broker', upstream({ broker: undefined }), `${U}.broker is missing: name the broker`],
  ['an upstream without a name', upstream({ name: undefined }), `${U}.name is missing: name it`],
  ['two upstreams with the same name', inShop({ upstreams: [{ name: 'west', broker: WEST }, { name: 'west', broker: WEST }] }),
    'virtualHosts[0]: the upstream \'west\' is declared twice: give each its own name'],
  ['upstreams without federation', engine({ federation: false, virtualHosts: [{ name: 'shop', upstreams: [{ name: 'west', broker: WEST }] }] }),
    'federation is false, and the virtual host \'shop\' has upstreams: leave one of them out'],
  ['an invalid federation setting', engine({ federation: untyped('yes') }), 'federation must be true or false, got \'yes\''],
  ['an exchange with an undeclared upstream', inShop({ exchanges: [{ name: 'a', federatedFrom: 'east' }] }),
    'virtualHosts[0].exchanges[0].federatedFrom is \'east\', which isn\'t an upstream of the virtual host: use one of those that you declare'],
  ['a queue with an undeclared upstream', inShop({ upstreams: [{ name: 'west', broker: WEST }], queues: [{ name: 'a', federatedFrom: 'east' }] }),
    'virtualHosts[0].queues[0].federatedFrom is \'east\', which isn\'t an upstream of the virtual host: use one of west'],
  ['a shovel without a destination', shovel({ toQueue: undefined }), `${S} must have either toQueue or toExchange: name one of the two`],
  ['a shovel from an undeclared queue', shovel({ queue: 'x' }), `${S}.queue is 'x', which isn't declared: declare it, or use one of out`],
  ['a shovel to an undeclared queue', shovel({ destination: undefined, toQueue: 'x' }), `${S}.toQueue is 'x', which isn't declared: declare it, or use one of out`],
  ['a shovel with the same source and destination', shovel({ destination: undefined, toQueue: 'out' }), `${S} moves messages from the queue 'out' to itself: use another destination`],
  ['a routing key for a queue', shovel({ toRoutingKey: 'a' }), `${S}.toRoutingKey is set, but the destination is a queue: leave it out, or name toExchange`],
  ['a virtual host of an external broker', shovel({ toVirtualHost: '/' }),
    `${S}.toVirtualHost applies only to this broker, and the uri of destination has its own virtual host: leave one of them out`],
  ['an undeclared virtual host of a shovel', shovel({ destination: undefined, toVirtualHost: 'x' }), `${S}.toVirtualHost is 'x', which isn't declared: use one of /, shop`],
  ['the removal of a declared shovel', engine({
    virtualHosts: [{ name: 'shop', queues: [{ name: 'out' }], shovels: [{ name: 's', queue: 'out', destination: WEST, toQueue: 'in' }] }],
    removed: [RabbitmqRemoval.shovel('shop', 's')],
  }), declared('the shovel \'s\' in \'shop\'')],
];

describe.each([['parameters', PARAMETERS], ['members', MEMBERS], ['virtual hosts', VIRTUAL_HOSTS], ['removals', REMOVALS], ['links', LINKS]])('invalid %s of RabbitMQ', (_, rows) => {
  test.each(rows)('rejects %s', (_what, props, error) => {
    expect(() => aBroker(props)).toThrow(new Error(`[shop/events] ${error}`));
  });
});
