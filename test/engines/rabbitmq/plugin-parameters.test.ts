import { Size } from 'cdk8s';
import { MessageBroker, RabbitmqEngineProps, RabbitmqImage, RabbitmqProtocol } from '../../../lib';
import { aChart, filesOf, rabbitmq } from '../../given';

type Props = Partial<RabbitmqEngineProps>;

const MQTT: Props = { protocols: [RabbitmqProtocol.WEB_MQTT] };
const CUSTOM: Props = { image: RabbitmqImage.of({ image: 'example.org/rabbitmq:4.3.2' }), plugins: ['rabbitmq_acme', 'rabbitmq_shovel'] };
const WORDS = 'must be words of letters, digits, \'_\', \'/\', \'.\', \':\' and \'-\'';

function conf(name: string, value: string, props: Props): string {
  const engine = rabbitmq({ ...props, parameters: { [name]: value } });
  return filesOf(new MessageBroker(aChart(), 'events', { engine, storage: { size: Size.gibibytes(10) } }), 'events', 'member')['rabbitmq.conf'];
}

describe('a setting of a plugin', () => {
  test.each<[string, string, Props]>([
    ['management.login_session_timeout', '60', {}],
    ['mqtt.exchange', 'devices', MQTT],
    ['web_mqtt.ws_path', '/mqtt', MQTT],
    ['stomp.hide_server_info', 'true', { plugins: ['rabbitmq_web_stomp'] }],
    ['acme.cache.size', '10', CUSTOM],
  ])('%s is written to rabbitmq.conf', (name, value, props) => {
    expect(conf(name, value, props)).toContain(`\n${name} = ${value}\n`);
  });

  test.each<[string, string, Props, string]>([
    ['mqtt.prefetch', '5', {}, 'mqtt.prefetch has no effect without the plugin rabbitmq_mqtt: add it to plugins, or leave the parameter out'],
    ['mqtt.prefetch', '0', MQTT, 'mqtt.prefetch must be a whole number from 1 to 65535, got \'0\''],
    ['mqtt.allow_anonymous', 'true', MQTT, 'mqtt.allow_anonymous is set by the library'],
    ['mqtt.exchange', '$(COOKIE)', MQTT, `mqtt.exchange ${WORDS}`],
    ['mqtt.max_packet_size_authenticated', '16777217', MQTT, 'is 16777217, above the max_message_size of 16777216: lower it, or raise that'],
    ['web_mqtt.ws_path', 'mqtt', MQTT, 'web_mqtt.ws_path must be a path, got \'mqtt\': use a value such as \'/ws\''],
    ['acme.size', '1\ndefault_user = me', CUSTOM, 'acme.size must be a string on one line'],
    ['acme.size', '$(COOKIE)', CUSTOM, `acme.size ${WORDS}`],
    ['acme.size = 1\na', '1', CUSTOM, 'isn\'t a valid parameter name'],
    ['shovel.size', '$(COOKIE)', CUSTOM, `shovel.size ${WORDS}`],
  ])('%j with %j is an error', (name, value, props, message) => {
    expect(() => conf(name, value, props)).toThrow(message);
  });
});
