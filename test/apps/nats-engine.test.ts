import { App, Size } from 'cdk8s';
import { Events, EventsProps } from '../../apps/events/events';
import { NatsEngine } from '../../apps/events/nats-engine';
import { BrokerAccount, Durability, MessageBroker, MessageBrokerProps } from '../../lib';
import { aLenientChart, objectOf } from '../given';

function aNats(props: Partial<MessageBrokerProps> = {}): MessageBroker {
  return new MessageBroker(aLenientChart(), 'events', { engine: new NatsEngine(), storage: { size: Size.gibibytes(10) }, ...props });
}

const anApp = (props?: EventsProps) => new Events(App.of(aLenientChart('empty')), 'events', props);
const configuration = (broker: MessageBroker): string => objectOf(broker, 'ConfigMap', 'events-config').data['nats.conf'];
const member = (broker: MessageBroker) => objectOf(broker, 'StatefulSet', 'events').spec.template.spec.containers[0];
const variables = (broker: MessageBroker): any =>
  Object.fromEntries(member(broker).env.map(({ name, value, valueFrom }: any) => [name, value ?? valueFrom.secretKeyRef]));

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

describe('NatsEngine with only the required props', () => {
  test('syncs writes before it acknowledges them, and configures routes between members', () => {
    const broker = aNats();
    expect(configuration(broker)).toContain('sync_interval: always\n');
    expect(variables(broker).ROUTES).toBe(`[${[0, 1, 2].map((i) => `"nats://route:$(ROUTES_PASSWORD)@events-${i}.events-headless.shop.svc:6222"`).join(', ')}]`);
    expect(member(broker).args).toEqual(['--config', '/etc/nats/nats.conf', '--name', '$(NAME)']);
  });

  test('limits streams to three quarters of the volume and a quarter of the memory', () => {
    const broker = aNats({ storage: { size: Size.gibibytes(4) }, resources: { memory: Size.mebibytes(512) } });
    expect(configuration(broker)).toContain(`max_file_store: ${3 * 2 ** 30}\n`);
    expect(configuration(broker)).toContain(`max_memory_store: ${128 * 2 ** 20}\n`);
    expect(variables(broker).GOMEMLIMIT).toBe(`${Math.floor(0.8 * 512 * 1024) * 1024}B`);
  });

  test('stops members in lame duck mode, and doesn\'t restart members without a quorum', () => {
    const broker = aNats();
    const { lifecycle, startupProbe, readinessProbe, livenessProbe } = member(broker);
    expect(lifecycle.preStop.exec.command).toEqual(['nats-server', '--signal', 'ldm=1']);
    expect(objectOf(broker, 'StatefulSet', 'events').spec).toMatchObject({ updateStrategy: { type: 'RollingUpdate' }, podManagementPolicy: 'Parallel' });
    expect(livenessProbe.httpGet.path).toBe('/healthz?js-enabled-only=true');
    expect(readinessProbe.httpGet.path).toBe('/healthz?js-meta-only=true');
    expect(startupProbe.periodSeconds * startupProbe.failureThreshold).toBe(24 * 60 * 60);
  });

  test('allows only members to connect to its routes, and no pod to its monitoring port', () => {
    const { broker } = anApp();
    const { ingress } = objectOf(broker, 'NetworkPolicy', 'events').spec;
    const open = ingress.map(({ from, ports }: any) => [from.map(({ podSelector }: any) => podSelector.matchLabels['app.kubernetes.io/instance']), ports.map(({ port }: any) => port)]);
    expect(open).toEqual([[['events'], [6222]], [['worker'], [4222]]]);
  });
});

describe('NatsEngine accounts', () => {
  const accounts: BrokerAccount[] = [{ name: 'a' }, { name: 'a-password' }];

  test('are users with quoted passwords from their Secrets', () => {
    const broker = aNats({ accounts });
    expect(configuration(broker)).toContain('users: [{ user: "a", password: $ACCOUNT_A_LOGIN }, { user: "a-password", password: $ACCOUNT_A_PASSWORD_LOGIN }] }');
    expect(variables(broker)).toMatchObject({
      ACCOUNT_A_LOGIN: '"$(ACCOUNT_A_LOGIN_PASSWORD)"', ACCOUNT_A_LOGIN_PASSWORD: { name: 'events-account-a', key: 'password' },
      ACCOUNT_A_PASSWORD_LOGIN_PASSWORD: { name: 'events-account-a-password', key: 'password' },
    });
  });
});

describe('NatsEngine durability', () => {
  test('syncs every two minutes with BEST_EFFORT', () => {
    expect(configuration(aNats({ durability: Durability.BEST_EFFORT }))).toContain('sync_interval: "2m"\n');
  });

  test('configures a single member without a cluster', () => {
    const alone = configuration(aNats({ members: 1 }));
    expect(alone).toContain('sync_interval: "2m"\n');
    expect(alone).not.toContain('cluster {');
    expect(variables(aNats({ members: 1 }))).not.toHaveProperty('ROUTES');
  });

  test.each<[string, () => unknown, string]>([
    ['an unsupported durability', () => aNats({ durability: Durability.AVAILABLE }), 'durability is \'available\', which nats doesn\'t support: use zero-loss or best-effort'],
    ['an invalid version', () => aNats({ engine: new NatsEngine({ version: 'latest' }) }),
      'engine.version must be one such as \'2.15\' or \'2.15.1\', got \'latest\': use a version of NATS'],
    ['an invalid size', () => aNats({ storage: { size: 10 as any } }), 'storage.size must be a Size such as Size.gibibytes(1), got 10'],
  ])('%s is rejected', (_, make, error) => {
    expect(make).toThrow(new Error(`[shop/events] ${error}`));
  });
});

test('the worker of the events example gets the address, the credentials and the number of replicas', () => {
  const app = anApp();
  expect(objectOf(app, 'ConfigMap', 'worker-binding-events').data).toMatchObject({ type: 'nats', host: 'events-client.events.svc', port: '4222' });
  expect(objectOf(app, 'Deployment', 'worker').spec.template.spec.containers[0].env).toContainEqual({ name: 'COPIES', value: '3' });
});
