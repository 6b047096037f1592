import { execFileSync } from 'child_process';
import { ApiObject, App, Chart } from 'cdk8s';
import {
  ClusterProfile, Connection, DatabaseEngine, ForeignWorkload, KeyValueEngine, PatternDefaults, Peer, PostgresVersion, ServerTls,
  ServiceMesh, ValkeyPurpose, ValkeyVersion,
} from '../../lib';
import { aChart, aDatabase, aKeyValueStore, aOneOffJob, aWebApp, aWorker, objectOf, objectsOf, withTestData } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';

const PROXY = { proxy: true };
const valkey = (purpose) => KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose });
const podOf = (chart: Chart, name = 'api') => objectOf(chart, 'Deployment', name).spec.template.spec;
const scriptOf = (chart: Chart): string => podOf(chart).initContainers[0].command[2];
const namesOf = (containers: any[]) => containers.map(({ name }) => name);

describe('the proxy of a connection', () => {
  test('listens where the host of the binding leads, and changes nothing else', () => {
    const [direct, proxied] = [false, true].map((proxy) => {
      const chart = aChart();
      aWebApp(chart).connectTo(aDatabase(chart), { proxy, env: { URL: 'uri', HOST: 'host' } });
      return chart;
    });
    const { hostAliases, initContainers: _, ...others } = podOf(proxied);

    expect(hostAliases).toEqual([{ ip: expect.stringMatching(/^127\./), hostnames: ['orders-primary.shop.svc'] }]);
    expect(scriptOf(proxied)).toContain(`bind ${hostAliases[0].ip}:5432`);
    expect(scriptOf(proxied)).toMatch(/^ {2}server .* tcp-ut 12s$/m);
    expect(others).toEqual(podOf(direct));
    expect(schemaErrors(objectOf(proxied, 'Deployment', 'api'), KUBERNETES_MINORS[0])).toEqual([]);
  });

  test('runs once for each Service, before the containers of the user, and without their credentials', () => {
    const chart = aChart();
    const orders = aDatabase(chart, { databases: [{ name: 'a' }, { name: 'b' }] });
    const api = aWebApp(chart, { sidecars: [{ name: 'agent', image: 'ghcr.io/acme/agent:1.0.0' }] });

    [orders.database('a'), orders.database('b'), aDatabase(chart, {}, 'stock')]
      .forEach((to) => api.connectTo(to, PROXY));

    const { initContainers, hostAliases } = podOf(chart);
    expect(namesOf(initContainers)).toEqual(['server-cas', 'proxy-orders-primary', 'proxy-stock-primary', 'agent']);
    expect(new Set(hostAliases.map(({ ip }: any) => ip)).size).toBe(2);
    expect(namesOf(initContainers[1].volumeMounts)).toEqual(['tmp']);
  });

  test('is left out of the utilization that an autoscaler measures', () => {
    const chart = aChart();
    aWebApp(chart, { resources: { cpu: '100m' }, autoscaling: { maxReplicas: 9 } }).connectTo(aDatabase(chart), PROXY);

    expect(objectOf(chart, 'HorizontalPodAutoscaler', 'api').spec.metrics)
      .toMatchObject([{ containerResource: { container: podOf(chart).containers[0].name } }]);
  });

  test('lets a Job complete', () => {
    const chart = aChart();
    aOneOffJob(chart).connectTo(aKeyValueStore(chart), PROXY);

    const job = objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('import'));
    expect(job.spec.template.spec.initContainers).toMatchObject([{ restartPolicy: 'Always' }]);
  });

  test.each([
    ['a database', (chart) => aDatabase(chart), 90, '500ms'],
    ['a queue', (chart) => aKeyValueStore(chart, { engine: valkey(ValkeyPurpose.DATA) }), 90, '500ms'],
    ['a cache', (chart) => aKeyValueStore(chart, { engine: valkey(ValkeyPurpose.CACHE), storage: undefined }), 0, '2s'],
  ])('waits only for a server that the app needs, and not for a client that has left: %s', (_, create, retries, time) => {
    const chart = aChart();
    aWebApp(chart).connectTo(create(chart), PROXY);

    expect(scriptOf(chart).split('\n')).toEqual(expect.arrayContaining(
      [`  retries ${retries}`, `  timeout connect ${time}`, '  option abortonclose',
        '  tune.disable-zero-copy-forwarding']));
  });

  test('keeps its settings in a Job that would run again with others', () => {
    const chart = aChart();
    aOneOffJob(chart).connectTo(aKeyValueStore(chart, { engine: valkey(ValkeyPurpose.CACHE), storage: undefined }), PROXY);

    const job = objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('import'));
    expect(job.spec.template.spec.initContainers[0].command[2].match(/(retries|connect) \w+|abortonclose|zero-copy/g))
      .toEqual(['connect 2s', 'retries 30']);
  });

  const cpuOf = ({ initContainers }) =>
    initContainers.map(({ resources: { requests, limits } }) => [requests.cpu, limits.cpu]);

  test.each([
    [{ cpu: '1', cpuLimit: '1000m' }, undefined, ['500m', '500m']],
    [{ cpu: '1', cpuLimit: '1' }, { cpuLimit: '200m' }, ['200m', '200m']],
    [{ cpu: '1', cpuLimit: '1' }, { cpu: '2', cpuLimit: '2' }, ['2', '2']],
    [{ cpu: '1', cpuLimit: '2' }, undefined, ['50m', '1']],
    [{ cpu: '1', cpuLimit: 'none' }, undefined, ['50m', '1']],
  ])('keeps the QoS class of a pod with %j and the helpers %j', (resources, helpers, cpu) => {
    const chart = aChart();
    if (helpers) PatternDefaults.of(chart).set({ resources: { helpers } });
    const api = aWebApp(chart, { resources });
    [aDatabase(chart), aDatabase(chart, {}, 'stock')].forEach((database) => api.connectTo(database, PROXY));

    expect(cpuOf(podOf(chart))).toEqual([['100m', '100m'], cpu, cpu]);
  });

  test('keeps the QoS class of a foreign pod', () => {
    const chart = aChart();
    const containers = [{ name: 'main', image: 'acme/reports:2', resources: { limits: { cpu: '1', memory: '1Gi' } } }];
    const spec = { template: { metadata: { labels: { app: 'reports' } }, spec: { containers } } };
    const metadata = { name: 'reports' };
    const foreign = ForeignWorkload.of(new ApiObject(chart, 'own', { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec }));
    foreign.connectTo(aDatabase(chart), PROXY);
    foreign.networkPolicy.allowTo(Peer.internet(), [443]);

    expect(cpuOf(podOf(chart, 'reports'))).toEqual([['500m', '500m']]);
  });

  test('has its usual resources in a Guaranteed OneOffJob, which would otherwise run again', () => {
    const chart = aChart();
    aOneOffJob(chart, { resources: { cpu: '1', cpuLimit: '1' } }).connectTo(aDatabase(chart), PROXY);

    const job = objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('import'));
    expect(cpuOf(job.spec.template.spec)).toEqual([['50m', '1']]);
  });

  test('tries another pooler than the one that session affinity has chosen', () => {
    const chart = aChart();
    const orders = aDatabase(chart, { pooler: {} });
    [aWebApp(chart), aWorker(chart)].forEach((client) => client.connectTo(orders.pooled('orders'), PROXY));

    const { sessionAffinity: _, ...spec } = objectOf(chart, 'Service', 'orders-pooler').spec;
    expect(objectOf(chart, 'Service', 'orders-pooler-any').spec).toEqual(spec);
    expect(scriptOf(chart).match(/(?<=^ {2}server )\S+/gm)).toEqual(['orders-pooler', 'orders-pooler-any']);
  });

  test('is added to a workload of another chart, from the mirror and with a numeric user', () => {
    const chart = aChart();
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18, tls: ServerTls.certManager('ca') });
    PatternDefaults.of(chart)
      .set({ registryMirrors: { 'docker.io': 'mirror.test' }, imagePull: { secrets: ['pull'] } });
    const [labels, containers] = [{ app: 'reports' }, [{ name: 'reports', image: 'ghcr.io/acme/reports:2.0.0' }]];
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
    const reports = new ApiObject(chart, 'r',
      { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'r' }, spec });

    ForeignWorkload.of(reports).connectTo(aDatabase(chart, { engine }), PROXY);
    ForeignWorkload.of(reports).networkPolicy.allowTo(Peer.internet(), [443]);

    expect(podOf(chart, 'r')).toMatchObject({
      imagePullSecrets: [{ name: 'pull' }],
      hostAliases: [{ hostnames: ['orders-primary.shop.svc'] }],
      initContainers: [{ image: expect.stringMatching(/^mirror/), securityContext: { runAsUser: 10001 } }],
    });
    expect(podOf(chart, 'r').volumes.map(Object.keys)).toEqual([['name', 'projected'], ['name', 'secret']]);
    expect(schemaErrors(reports.toJson(), KUBERNETES_MINORS[0])).toEqual([]);
  });

  test.each([
    ['search shop.svc.k8s.example svc.k8s.example k8s.example shop.svc.corp', 'svc.k8s.example'],
    ['search corp', 'svc.cluster.local'],
  ])('finds its Service without a namespace in the chart, with `%s`', (search, domain) => {
    const chart = new Chart(withTestData(new App()), 'anywhere');
    aWebApp(chart).connectTo(aDatabase(chart), PROXY);
    const script = scriptOf(chart).replace(/< .etc.resolv.conf[^]*/, '; printenv DOMAIN');

    const options = { input: `nameserver ::1\n${search}\n`, env: { ...process.env, NAMESPACE: 'shop' } };
    expect(String(execFileSync('sh', ['-c', script], options))).toBe(`${domain}\n`);
    expect(scriptOf(chart)).toContain('"$FAMILY@orders-primary.$NAMESPACE.$DOMAIN"');
  });

  test.each<[string, (chart: Chart) => void, string]>([
    ['an app', (chart) => aWorker(chart).connectTo(aWebApp(chart), PROXY), 'proxy is only for the Service'],
    ['an external host', (chart) => aWorker(chart).connectTo(Connection.redis({ host: '192.0.2.1' }), PROXY),
      'proxy is only for the Service'],
    ['Sentinel', (chart) => aWorker(chart).connectTo(aKeyValueStore(chart).additionalEndpoint('sentinel'), PROXY),
      'proxy is only for the Service'],
    ['a port of the app', (chart) => aWebApp(chart, { port: 5432 }).connectTo(aDatabase(chart), PROXY),
      'listens on port 5432, and so does a container'],
    ['an alias of the host', (chart) => aWorker(chart, { dns: { hostAliases: { 'orders-primary.shop.svc': '::1' } } })
      .connectTo(aDatabase(chart), PROXY), 'which is in hostAliases'],
    ['a service mesh', (chart) => {
      PatternDefaults.of(chart).set({ cluster: ClusterProfile.of({ serviceMesh: ServiceMesh.linkerd() }) });
      aWorker(chart).connectTo(aDatabase(chart), PROXY);
    }, 'behind the proxy of the serviceMesh'],
  ])('is refused with %s', (_, fill, message) => {
    const chart = aChart();
    expect(() => [fill(chart), objectsOf(chart)]).toThrow(message);
  });
});
