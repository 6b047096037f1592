import {
  AppConfig, AppSecret, Connection, EnvFrom, FileSource, PatternDefaults, Peer, Probe, RandomSecret, ScalingTrigger, SecretFormat,
  StatefulApp, StatelessWebAppProps,
} from '../../lib';
import { aChart, aDatabase, aStatefulApp, aWebApp, aWorker, objectOf } from '../given';

const podOf = (worker: ReturnType<typeof aWorker>) => worker.deployment.toJson().spec.template.spec;

describe('an autoscaler', () => {
  const proxy = { name: 'proxy', image: 'proxy:1' };
  const resources = { cpu: '500m' };

  test.each<[Partial<StatelessWebAppProps>, unknown[]]>([
    [{ init: [proxy] }, [undefined]],
    [{ sidecars: [proxy] }, ['api']],
    [{ sidecars: [{ ...proxy, resources }] }, ['api', 'proxy']],
    [{ metadata: { podAnnotations: { 'vault.hashicorp.com/agent-inject': 'true' } } }, ['api']],
    [{ metadata: { labels: { 'sidecar.istio.io/inject': 'true' } } }, ['api']],
    [{ metadata: { podAnnotations: { 'linkerd.io/inject': 'disabled' } } }, [undefined]],
  ])('with %j measures the containers %j', (props, containers) => {
    const { spec } = aWebApp(aChart(), { ...props, resources, autoscaling: { maxReplicas: 5 } }).autoscaler!.toJson();

    expect(spec.metrics.map(({ containerResource }: any) => containerResource?.container)).toEqual(containers);
  });

  test('of KEDA measures the main container', () => {
    const eventScaling = { maxReplicas: 5, triggers: [ScalingTrigger.of('cpu', { metadata: { value: '70' } })] };
    const { spec } = aWorker(aChart(), { sidecars: [proxy], eventScaling }).autoscaler!.toJson();

    expect(spec.triggers[0].metadata).toEqual({ containerName: 'mailer', value: '70' });
  });
});

test('an AppConfig has envFrom, which that of the workload overrides', () => {
  const chart = aChart();
  const config = [new AppConfig(chart, 'shared', { envFrom: [EnvFrom.configMap('a')] })];
  const pod = podOf(aWorker(chart, { config, envFrom: [EnvFrom.configMap('b')], init: [{ name: 'prepare' }] }));
  const envFrom = [{ configMapRef: { name: 'a' } }, { configMapRef: { name: 'b' } }];

  expect(pod).toMatchObject({ containers: [{ envFrom }], initContainers: [{ envFrom }] });
});

describe('a reference to a secret in a file', () => {
  const withLine = (line: string) => () => aWorker(aChart(), { files: { '/etc/a.yaml': FileSource.text(line) } });

  test.each([
    '{ \'@from_env\': X }', '{ "$ref": "#/a" }', '!env X', '!secret db', '\'%env(resolve:X)%\'', 'env("X")', '<%= ENV[\'X\'] %>',
    'ENV.fetch("X")', '{env.X}', '{$X}', 'os.environ/X', 'env://X', 'vault:secret/data/db#password',
    '$__env{X}', '$__file{/run/x}', '{{ env "X" }}', '{{.Env.X}}', '$ENV{X}', '~', 'op://shop/db/login', 'ref+vault://db#/login',
    'arn:aws:secretsmanager:eu-west-1:123456789012:secret:db', 'projects/shop/secrets/db/versions/1',
  ])('isn\'t taken for one: %s', (value) => {
    expect(withLine(`secret: ${value}`)).not.toThrow();
  });

  test.each(['!hunter2', 'envy', '~hunter2', '{{hunter2', 'vault:hunter2', '%hunter2%', '{ \'@a\': b, password: hunter2 }'])('differs from %s', (value) => {
    expect(withLine(`secret: ${value}`)).toThrow('looks like a secret');
  });
});

test('a mistyped key of a large Secret is answered with the nearest', () => {
  const secret = AppSecret.existing('settings', ['DB_HOST', ...'abcdefgh']);

  expect(() => aWorker(aChart(), { files: { '/a': FileSource.secret(secret, 'DB_HOTS') } })).toThrow('which lacks it: use \'DB_HOST\'');
});

test('a range of ports is open beside a single port', () => {
  const worker = aWorker(aChart());
  worker.networkPolicy.allowTo(Peer.internet(), [1024]);
  worker.networkPolicy.allowToRange(Peer.internet(), 1024, 2000);
  worker.networkPolicy.allowToRange(Peer.internet(), 49152, 65535, true);

  expect(objectOf(worker, 'NetworkPolicy', 'mailer').spec.egress.flatMap(({ ports }: any) => ports)).toEqual(expect.arrayContaining([
    { protocol: 'TCP', port: 1024 }, { protocol: 'TCP', port: 1024, endPort: 2000 }, { protocol: 'UDP', port: 49152, endPort: 65535 },
  ]));
});

describe('a StatefulApp', () => {
  test('has the names of its members before it is created', () => {
    const chart = aChart();
    const hosts = StatefulApp.memberHosts(chart, 'queue', 3);
    const queue = aStatefulApp(chart, { files: { '/etc/peers': FileSource.text(hosts.join()) } });

    expect(hosts).toEqual([0, 1, 2].map((i) => queue.member(i)));
  });

  test('gives its clients a password by its binding', () => {
    const chart = aChart();
    const [{ secret }, worker] = [new RandomSecret(chart, 'login', { keys: ['password'] }), aWorker(chart)];
    worker.connectTo(aStatefulApp(chart).endpoint.withSecret(secret), { env: { PASSWORD: 'password' } });
    const { volumes, containers: [{ env }] } = podOf(worker);

    expect(volumes[0].projected.sources[1]).toEqual({ secret: { name: 'login', items: [{ key: 'password', path: 'password' }] } });
    expect(env).toContainEqual({ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } });
    expect(JSON.stringify(objectOf(chart, 'NetworkPolicy', 'queue').spec.ingress)).toContain('mailer');
  });
});

test('a RandomSecret passes its format to its Job', () => {
  const secret = new RandomSecret(aChart(), 'key', { keys: ['a'], format: SecretFormat.HEX, length: 64 });

  expect(JSON.parse(objectOf(secret, 'ConfigMap', 'key-credentials').data['secrets.json'])).toMatchObject([{ format: 'hex', length: 64 }]);
});

describe('an error names the way out', () => {
  const secret = AppSecret.existing('a', ['a']);

  test.each<[string, (chart: ReturnType<typeof aChart>) => unknown]>([
    ['asBuilt with a reason', (chart) => aWorker(chart, { security: { user: 0 } })],
    ['patch the securityContext of the pod with { runAsGroup: 0 }', (chart) => PatternDefaults.of(chart).set({ security: { group: 0 } })],
    ['the sidecar \'proxy\': readiness probe needs a port, but the container has none: add one to its ports',
      (chart) => aWorker(chart, { sidecars: [{ name: 'proxy', readiness: Probe.http('/', { port: 9000 }) }] })],
    ['a UUID has 36 characters: leave it out', (chart) => new RandomSecret(chart, 'a', { keys: ['a'], format: SecretFormat.UUID, length: 32 })],
    ['last must be above first (2), got 1', (chart) => aWorker(chart).networkPolicy.allowToRange(Peer.internet(), 2, 1)],
    ['has a Secret already', (chart) => aWorker(chart).connectTo(aDatabase(chart).endpoint.withSecret(secret))],
    ['has no binding: set a kind', (chart) => aWorker(chart).connectTo(Connection.external({ host: '203.0.113.1', ports: [1] }).withSecret(secret))],
  ])('%s', (message, build) => {
    expect(() => build(aChart())).toThrow(message);
  });
});
