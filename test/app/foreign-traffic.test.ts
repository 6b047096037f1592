import { ApiObject, Chart, Cron } from 'cdk8s';
import * as kplus from 'cdk8s-plus-28';
import { Connection, ForeignWorkload, IngressController, Peer } from '../../lib';
import { networkOf, reaches } from '../../lib/analysis/reachability';
import {
  aChart, aDatabase, aLenientChart, aMigration, aWebApp, aWorker, objectOf, objectsOf, warningsOf,
} from '../given';

const containers = (more = {}) => [{ image: 'ghcr.io/acme/reports:2.0.0', portNumber: 3000, ...more }];
const aDeployment = (chart: Chart, name = 'reports', more = {}) =>
  new kplus.Deployment(chart, name, { metadata: { name }, containers: containers(more) });
const aService = (deployment: kplus.Deployment, options = {}) =>
  deployment.exposeViaService({ name: deployment.name, ports: [{ port: 80, targetPort: 3000 }], ...options });
const object = (chart: Chart, apiVersion: string, kind: string, spec: object) =>
  new ApiObject(chart, kind, { apiVersion, kind, metadata: { name: 'public' }, spec });

/** A workload whose user has declared its outgoing connections. */
function foreignOf(workload): ForeignWorkload {
  const foreign = ForeignWorkload.of(workload);
  foreign.networkPolicy.allowTo(Peer.internet(), [443]);
  return foreign;
}

/** Whether a pod of another namespace reaches a port of `reports`. */
function isOpen(chart: Chart, port = 3000): boolean {
  const network = networkOf(objectsOf(chart));
  const to = network.pods.find(({ manifest }) => manifest.metadata.name === 'reports')!;
  return reaches(network, { id: 'a proxy', namespace: 'edge', labels: { app: 'proxy' } }, to, { port });
}

describe('ForeignWorkload.of() with cdk8s-plus', () => {
  const pod = { metadata: { name: 'reports' }, containers: [{ image: 'ghcr.io/acme/reports:2.0.0' }] };

  test.each<[string, (chart: Chart) => any]>([
    ['Deployment', (chart) => new kplus.Deployment(chart, 'reports', pod)],
    ['DaemonSet', (chart) => new kplus.DaemonSet(chart, 'reports', pod)],
    ['Job', (chart) => new kplus.Job(chart, 'reports', pod)],
    ['CronJob', (chart) => new kplus.CronJob(chart, 'reports', { ...pod, schedule: Cron.daily() })],
    ['Pod', (chart) => new kplus.Pod(chart, 'reports', pod)],
    ['StatefulSet', (chart) => new kplus.StatefulSet(chart, 'reports', { ...pod, containers: containers() })],
  ])('connects a %s to a database', (kind, create) => {
    const chart = aChart();
    const workload = create(chart);
    const foreign = foreignOf(workload);
    foreign.networkPolicy.allowFrom(Peer.pods({}), [3000]);
    foreign.connectTo(aDatabase(chart), { env: { DATABASE_URL: 'uri' } });

    const network = networkOf(objectsOf(chart));
    const [from, to] = [[kind, 'reports'], ['StatefulSet', 'orders']].map(([wanted, name]) =>
      network.pods.find(({ manifest }) => manifest.kind === wanted && manifest.metadata.name === name)!);
    expect([5432, 8008].map((port) => reaches(network, from, to, { port }))).toEqual([true, false]);
    expect(JSON.stringify(objectOf(chart, kind, 'reports'))).toContain('DATABASE_URL');
    expect(ForeignWorkload.of(ApiObject.of(workload))).toBe(foreign);
  });
});

describe('a published port of a foreign workload', () => {
  test.each<[string, (chart: Chart, reports: kplus.Deployment) => unknown]>([
    ['an Ingress', (_, reports) => aService(reports).exposeViaIngress('/')],
    ['a default backend', (chart, reports) =>
      new kplus.Ingress(chart, 'public', { defaultBackend: kplus.IngressBackend.fromService(aService(reports)) })],
    ['a load balancer', (_, reports) => aService(reports, { serviceType: kplus.ServiceType.LOAD_BALANCER })],
    ['a node port', (_, reports) => aService(reports, { serviceType: kplus.ServiceType.NODE_PORT })],
    ['an HTTPRoute', (chart, reports) => object(chart, 'gateway.networking.k8s.io/v1', 'HTTPRoute',
      { rules: [{ backendRefs: [{ name: aService(reports).name, port: 80 }] }] })],
    ['an IngressRoute', (chart, reports) => object(chart, 'traefik.io/v1alpha1', 'IngressRoute',
      { routes: [{ services: [{ name: aService(reports).name, port: 80 }] }] })],
  ])('stays open behind %s that is added later, and no other port', (_, publish) => {
    const chart = aChart();
    const reports = aDeployment(chart);
    const { pods } = foreignOf(reports);
    aWorker(chart).connectTo(Connection.http({ host: 'reports', pods, podPort: 3000 }));
    publish(chart, reports);

    expect([isOpen(chart), isOpen(chart, 9090)]).toEqual([true, false]);
  });

  test.each([
    [IngressController.traefik().peer, []],
    [Peer.cidrs(['10.0.0.0/16']), []],
    [Peer.pods({ app: 'prometheus' }, 'monitoring'), [expect.stringMatching(/the Ingress .* points to its port 3000/)]],
  ])('has only the sources of allowFrom, with a warning if they seem to lack the controller: %#', (peer, warnings) => {
    const chart = aChart();
    const reports = aDeployment(chart);
    aService(reports).exposeViaIngress('/');
    foreignOf(reports).networkPolicy.allowFrom(peer, [3000]);

    expect(warningsOf(() => objectsOf(chart))).toEqual(warnings);
    expect(objectOf(chart, 'NetworkPolicy', 'reports-connections').spec.ingress).toEqual([
      { from: [expect.anything()], ports: [{ port: 3000, protocol: 'TCP' }] },
    ]);
  });

  test('stays closed if the user\'s own policy has closed it, without a warning', () => {
    const chart = aChart();
    const reports = aDeployment(chart);
    aService(reports).exposeViaIngress('/');
    ForeignWorkload.of(reports);
    reports.connections.isolate();

    expect(isOpen(chart)).toBe(false);
  });
});

describe('a foreign workload gets a warning', () => {
  const warningsAfter = (chart: Chart) => warningsOf(() => objectsOf(chart));

  test('for the port of a Service that no Ingress names, which is closed', () => {
    const chart = aChart();
    const reports = aDeployment(chart, 'reports', { ports: [{ number: 9090 }] });
    const ports = [{ name: 'web', port: 80, targetPort: 3000 }, { name: 'admin', port: 81, targetPort: 9090 }];
    const defaultBackend = kplus.IngressBackend.fromService(aService(reports, { ports }), { port: 80 });
    new kplus.Ingress(chart, 'public', { defaultBackend });
    foreignOf(reports);

    expect(warningsAfter(chart)).toEqual([expect.stringContaining('closes its port 9090')]);
    expect([isOpen(chart), isOpen(chart, 9090)]).toEqual([true, false]);
  });

  test.each([[false, 0], [true, 1]])('for a port with connectTo, beside other workloads: %s', (others, count) => {
    const chart = aChart();
    const { pods } = foreignOf(aDeployment(chart));
    aWorker(chart).connectTo(Connection.http({ host: 'reports', pods, podPort: 3000 }));
    if (others) aDeployment(chart, 'frontend');

    expect(warningsAfter(chart)).toEqual(Array(count).fill(expect.stringContaining('closes its port 3000')));
  });

  test('for its outgoing connections, until it has a rule for them', () => {
    const chart = aChart();
    ForeignWorkload.of(aDeployment(chart, 'reports', { portNumber: undefined })).connectTo(aDatabase(chart));

    expect(warningsAfter(chart)).toEqual([expect.stringContaining('blocks all its outgoing connections')]);
  });

  test.each([
    ['http://search', 'it names the Service \'search\''],
    ['smtp://mail.example.com:587', 'BACKEND needs mail.example.com:587'],
  ])('for a blocked address in a variable: %s', (url, warning) => {
    const chart = aChart();
    const envVariables = { BACKEND: kplus.EnvValue.fromValue(url) };
    foreignOf(aDeployment(chart, 'reports', { portNumber: undefined, envVariables }));
    aService(aDeployment(chart, 'search'));

    expect(warningsAfter(chart)).toEqual([expect.stringContaining(warning)]);
  });
});

describe('an Ingress of the user', () => {
  const warningsFor = (name: string, prepare: (app: any) => unknown = () => {}) => warningsOf(() => {
    const chart = aChart();
    aWebApp(chart, {}, 'other');
    prepare(aWebApp(chart));
    object(chart, 'networking.k8s.io/v1', 'Ingress', { defaultBackend: { service: { name, port: { number: 80 } } } });
    objectsOf(chart);
  });

  test('is reported if it points to a web app that admits no controller', () => {
    expect(warningsFor('api')).toEqual([expect.stringMatching(/shop\/api.*your Ingress public points to it/)]);
  });

  test('passes if the app admits one, or if it leads elsewhere', () => {
    const allow = (app) => app.networkPolicy.allowFrom(Peer.pods({ app: 'proxy' }, 'edge'), [8080]);

    expect([warningsFor('api', allow), warningsFor('reports')]).toEqual([[], []]);
  });
});

test.each([['1.9.0', 1], ['2.0.0', 0]])('a migration %s before a foreign workload has %i warnings', (tag, count) => {
  const warnings = warningsOf(() => {
    const chart = aLenientChart();
    const before = [foreignOf(aDeployment(chart))];
    aMigration(chart, { image: `ghcr.io/acme/reports:${tag}`, before }).connectTo(aDatabase(chart));
    objectsOf(chart);
  });

  expect(warnings.filter((line) => line.includes('may start without its migrations'))).toHaveLength(count);
});
