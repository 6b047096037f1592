import { Size } from 'cdk8s';
import { AppSecret, BackupStore, MessageBroker, MessageBrokerProps, RecoveryTarget } from '../../../lib';
import { aChart, objectOf, objectsOf, rabbitmq } from '../../given';

const credentials = AppSecret.existing('backups', ['access-key-id', 'secret-access-key']);
const store = BackupStore.s3({ bucket: 'backups', region: 'eu-west-1', cidrs: ['203.0.113.0/24'], credentials });
const aBroker = (props: Partial<MessageBrokerProps>) =>
  new MessageBroker(aChart(), 'events', { engine: rabbitmq({ plugins: ['rabbitmq_shovel'] }), storage: { size: Size.gibibytes(10) }, ...props });
const memberPod = (broker: MessageBroker) => objectOf(broker, 'StatefulSet', 'events').spec.template;
const files = (broker: MessageBroker, name: string) =>
  objectsOf(broker).flatMap(({ data = {} }) => Object.keys(data).filter((key) => key.includes(name)).map((key) => data[key]));

describe('backups of RabbitMQ', () => {
  test.each([{ backup: { store } }, { restoreFrom: { store, path: 'old' } }])('restart no member, and add their programs only if used (%#)', (props) => {
    expect(memberPod(aBroker(props))).toEqual(memberPod(aBroker({})));
    expect([aBroker(props), aBroker({})].map((broker) => files(broker, 'rabbitmq.backup.restore.py').length)).toEqual([1, 0]);
  });

  test('are tested on a server with the image and the plugins of the members', () => {
    const broker = aBroker({ backup: { store } });
    const [server] = objectOf(broker, 'CronJob', 'events-drill').spec.jobTemplate.spec.template.spec.initContainers;
    expect(server).toMatchObject({ image: memberPod(broker).spec.containers[0].image, restartPolicy: 'Always' });
    expect(files(broker, 'plugins')).toEqual([expect.stringContaining('rabbitmq_shovel'), expect.stringContaining('rabbitmq_shovel')]);
  });

  test('can\'t be restored to a transaction', () => {
    expect(() => aBroker({ restoreFrom: { store, path: 'old', target: RecoveryTarget.transaction('1') } })).toThrow('restoreFrom.target');
  });
});
