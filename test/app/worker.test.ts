import { ApiObject, Chart, Duration, Size, Testing } from 'cdk8s';
import {
  AppConfig, AppSecret, Connection, FileSource, Health, IConnectable, MessageBroker, Peer, PersistentFolder, Port, Probe, QueueScaling, Rollout,
  ServerTls, Volume, WorkerProps,
} from '../../lib';
import { objectOf, objectsOf } from '../declared';
import { aChart, aDatabase, aWebApp, aWorker, rabbitmq } from '../given';
import { schemaErrors } from '../schemas/kubernetes-schema';
import { brokenReferences } from '../../lib/replicated/references';

function deploymentOf(props: Partial<WorkerProps> = {}): any {
  return objectOf(aWorker(aChart(), props), 'Deployment', 'mailer');
}

describe('Worker with only the required props', () => {
  const worker = aWorker(aChart());
  const { metadata, spec } = deploymentOf();

  test('creates a Deployment with two pods, and no Service', () => {
    expect(objectsOf(worker).map(({ kind, metadata: { name } }) => `${kind} ${name}`)).toEqual([
      'ServiceAccount mailer', 'Deployment mailer', 'PodDisruptionBudget mailer', 'NetworkPolicy mailer',
    ]);
    expect(spec).toMatchObject({ replicas: 2, strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } });
    expect(ApiObject.of(worker)).toBe(worker.deployment);
  });

  test('allows no incoming connections', () => {
    expect(objectOf(worker, 'NetworkPolicy', 'mailer').spec).not.toHaveProperty('ingress');
  });

  test('gets SIGTERM without delay, and time to finish its work', () => {
    const [container] = spec.template.spec.containers;
    expect(container).not.toHaveProperty('lifecycle');
    expect(spec.template.spec.terminationGracePeriodSeconds).toBe(25);
  });

  test('has no probes, with a linter exemption', () => {
    expect(Object.keys(spec.template.spec.containers[0]).filter((key) => key.endsWith('Probe') || key === 'ports')).toEqual([]);
    expect(Object.values(metadata.annotations)).toContain('CKV_K8S_8=it has no port, and its end says that it failed');
  });

  test('has a selector that differs from that of an app with the same name', () => {
    const chart = aChart();
    aWebApp(chart, {}, 'mailer-api');
    expect(spec.selector.matchLabels).toEqual({ 'app.kubernetes.io/instance': 'mailer', 'app.kubernetes.io/component': 'worker' });
  });
});

describe('Worker options', () => {
  test('support shared configuration and database connections', () => {
    const chart = aChart();
    const config = [new AppConfig(chart, 'settings', { files: { '/etc/app.ini': FileSource.text('a') } })];
    aWebApp(chart, { config });
    aWorker(chart, { config }).connectTo(aDatabase(chart), { env: { PGHOST: 'host' } });
    const [container] = objectOf(chart, 'Deployment', 'mailer').spec.template.spec.containers;
    expect(container.volumeMounts.map(({ mountPath }: any) => mountPath)).toEqual(['/bindings/orders', '/etc/app.ini', '/etc/server-ca/orders-generated-ca', '/tmp']);
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });

  test('support a command as liveness probe', () => {
    const [container] = deploymentOf({ health: Health.exec(['app', 'alive'], undefined, { period: Duration.seconds(30) }) }).spec.template.spec.containers;
    expect(container.livenessProbe).toMatchObject({ exec: { command: ['app', 'alive'] }, periodSeconds: 30 });
    expect(container).not.toHaveProperty('readinessProbe');
  });

  test('support probes on an additional port', () => {
    const [container] = deploymentOf({ ports: [Port.http('health', 9000)], health: Health.single('/health') }).spec.template.spec.containers;
    expect(container.readinessProbe.httpGet).toEqual({ path: '/health', port: 'health' });
  });

  test('support autoscaling', () => {
    const chart = aChart();
    aWorker(chart, { autoscaling: { maxReplicas: 9 }, resources: { cpu: '500m' } });
    expect(objectOf(chart, 'HorizontalPodAutoscaler', 'mailer').spec.scaleTargetRef.name).toBe('mailer');
    expect(objectOf(chart, 'Deployment', 'mailer').spec).not.toHaveProperty('replicas');
  });
});

describe('Worker with queueScaling', () => {
  const scaled = (given: Partial<QueueScaling> = {}) => {
    const chart = aChart();
    const events = new MessageBroker(chart, 'events', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) } });
    const mailer = aWorker(chart, { queueScaling: { broker: events, queue: 'orders', messagesPerPod: 20, maxReplicas: 9, ...given } });
    mailer.connectTo(events);
    return { chart, mailer };
  };
  const fromKeda = (chart: Chart) => objectOf(chart, 'NetworkPolicy', 'events').spec.ingress.filter(({ from }: any) => JSON.stringify(from).includes('namespaceSelector'));

  test('omits the defaults that KEDA warns of, unless it scales to zero', () => {
    const { spec } = objectOf(scaled({ minReplicas: 1, interval: Duration.seconds(5) }).chart, 'ScaledObject', 'mailer');
    expect([spec.pollingInterval, spec.cooldownPeriod]).toEqual([5, undefined]);
  });

  test('creates a KEDA ScaledObject for the queue\'s length, with the credentials of the broker', () => {
    const { chart, mailer } = scaled({ minReplicas: 0 });
    const { spec } = objectOf(chart, 'ScaledObject', 'mailer');
    expect(spec).toMatchObject({ scaleTargetRef: { name: 'mailer' }, minReplicaCount: 0, maxReplicaCount: 9, pollingInterval: 30, cooldownPeriod: 300 });
    expect(spec.triggers).toEqual([{
      type: 'rabbitmq', metadata: { protocol: 'amqp', queueName: 'orders', mode: 'QueueLength', value: '20' }, authenticationRef: { name: 'mailer' },
    }]);
    expect(objectOf(chart, 'TriggerAuthentication', 'mailer').spec.secretTargetRef).toEqual([{ parameter: 'host', name: 'events-account-events', key: 'uri' }]);
    expect(objectOf(chart, 'Deployment', 'mailer').spec).not.toHaveProperty('replicas');
    expect(mailer.autoscaler?.kind).toBe('ScaledObject');
  });

  test.each<[string, (chart: Chart) => IConnectable, string]>([
    ['a broker of the library', (chart) => new MessageBroker(chart, 'events', {
      engine: rabbitmq({ tls: ServerTls.fromSecret(AppSecret.existing('events-tls', ['tls.crt', 'tls.key', 'ca.crt'])) }), storage: { size: Size.gibibytes(10) },
    }), 'events-tls'],
    ['another broker', () => Connection.external({
      host: 'mq.example.com', cidrs: ['203.0.113.0/24'], ports: [5671], kind: 'rabbitmq', name: 'events', secret: AppSecret.existing('west', ['uri', 'ca.crt']),
    }), 'west'],
  ])('KEDA trusts the CA of %s with TLS', (_, make, secret) => {
    const chart = aChart();
    const broker = make(chart);
    aWorker(chart, { queueScaling: { broker, queue: 'orders', messagesPerPod: 20, maxReplicas: 9 } }).connectTo(broker);
    const { spec } = objectOf(chart, 'TriggerAuthentication', 'mailer');
    expect(spec.secretTargetRef).toContainEqual({ parameter: 'ca', name: secret, key: 'ca.crt' });
    expect(spec.configMapTargetRef).toEqual([{ parameter: 'tls', name: 'mailer-keda', key: 'tls' }]);
    expect(objectOf(chart, 'ConfigMap', 'mailer-keda').data).toEqual({ tls: 'enable' });
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, '1.36'))).toEqual([]);
  });

  test('has at least two pods by default', () => {
    expect(objectOf(scaled().chart, 'ScaledObject', 'mailer').spec.minReplicaCount).toBe(2);
  });

  test('allows KEDA to connect to the broker on the client port', () => {
    expect(fromKeda(scaled().chart)).toEqual([{
      from: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'keda' } }, podSelector: { matchLabels: { app: 'keda-operator' } } }],
      ports: [{ port: 5672, protocol: 'TCP' }],
    }]);
    expect(fromKeda(scaled({ keda: Peer.pods({ app: 'keda' }, 'scaling') }).chart)[0].from[0].namespaceSelector.matchLabels['kubernetes.io/metadata.name']).toBe('scaling');
  });

  test.each<[string, Partial<WorkerProps>, Partial<QueueScaling>, string]>([
    ['replicas', { replicas: 2 }, {}, 'replicas and queueScaling would fight over the number of pods: leave one of them out'],
    ['autoscaling', { autoscaling: { maxReplicas: 3 } }, {}, 'autoscaling and queueScaling would fight over the number of pods: leave one of them out'],
    ['singleton', { singleton: true }, {}, 'singleton and queueScaling contradict each other: there is one pod, so leave queueScaling out'],
    ['an empty queue name', {}, { queue: '' }, 'queueScaling.queue must have from 1 to 255 bytes, and no control character, got \'\': use the queue\'s name'],
    ['negative minReplicas', {}, { minReplicas: -1 }, 'queueScaling.minReplicas must be a whole number of at least 0, got -1'],
    ['maxReplicas equal to minReplicas', {}, { maxReplicas: 2 }, 'queueScaling.maxReplicas must be more than minReplicas (2), got 2: raise it, or use replicas'],
    ['messagesPerPod of 0', {}, { messagesPerPod: 0 }, 'queueScaling.messagesPerPod must be a whole number of at least 1, got 0'],
    ['a missing broker', {}, { broker: undefined }, 'queueScaling.broker is missing: name the broker that the worker is connected to'],
    ['a broker without a uri', {}, { broker: Connection.external({ host: '203.0.113.7', ports: [5672], kind: 'rabbitmq' }) },
      'queueScaling.broker is \'rabbitmq\', which has no uri in a Secret: use a broker with accounts, or give its connection a kind and a Secret with one'],
    ['a string for keda', {}, { keda: 'keda' as any }, 'queueScaling.keda must be made by Peer.pods(), got \'keda\''],
  ])('%s is rejected', (_, props, given, error) => {
    const chart = aChart();
    const broker = new MessageBroker(chart, 'events', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) } });
    const queueScaling = { broker, queue: 'orders', messagesPerPod: 20, maxReplicas: 9, ...given } as QueueScaling;
    expect(() => aWorker(chart, { ...props, queueScaling })).toThrow(new Error(`[shop/mailer] ${error}`));
  });

  test('rejects a broker without a connection', () => {
    const chart = aChart();
    const broker = new MessageBroker(chart, 'events', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) } });
    aWorker(chart, { queueScaling: { broker, queue: 'orders', messagesPerPod: 20, maxReplicas: 9 } });
    expect(() => Testing.synth(chart)).toThrow('queueScaling.broker refers to \'events\', but the workload isn\'t connected to it: call connectTo()');
  });
});

describe('Worker with singleton', () => {
  test('stops the old pod before the new one starts, and has no PodDisruptionBudget', () => {
    const chart = aChart();
    const worker = aWorker(chart, { singleton: true, volumes: { '/data': Volume.claim(new PersistentFolder(chart, 'spool', { size: Size.gibibytes(1) })) } });
    const { spec, metadata } = objectOf(chart, 'Deployment', 'mailer');
    expect(spec).toMatchObject({ replicas: 1, strategy: { type: 'Recreate' } });
    expect(metadata.annotations['kube-score/ignore']).toContain('deployment-replicas,deployment-strategy');
    expect(worker.disruptionBudget).toBeUndefined();
  });
});

const worker = (props: Partial<WorkerProps>) => (chart: Chart) => aWorker(chart, props);

describe('Worker with invalid props', () => {
  test.each<[string, (chart: Chart) => unknown, string]>([
    ['singleton with replicas', worker({ singleton: true, replicas: 2 }), '[shop/mailer] singleton and replicas contradict each other: there is one pod, so leave replicas out'],
    ['singleton with a rolling update', worker({ singleton: true, rollout: Rollout.rolling() }),
      '[shop/mailer] rollout is rolling, which would run two pods of a singleton at the same time: leave rollout out, or use Rollout.recreate()'],
    ['an HTTP probe without a port', worker({ health: Health.single('/health') }), '[shop/mailer] readiness probe needs a port, but the container has none: add one to its ports, or use Probe.exec()'],
    ['the same readiness and liveness probe', worker({ health: Health.of({ readiness: Probe.exec(['a']), liveness: Probe.exec(['a']) }) }),
      '[shop/mailer] readiness and liveness probes are the same (a), so an outage of a dependency would restart every pod: use a liveness probe that depends on nothing outside the pod'],
    ['two pods with a ReadWriteOnce volume', worker({ volumes: { '/data': Volume.existingClaim('spool') } }),
      '[shop/mailer] volumes: /data can be mounted on only one node at a time, but there can be several pods: make it shared, give replicas: 1, or use StatefulApp with Volume.perPod(), which gives each pod its own volume'],
  ])('%s is rejected', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });
});
