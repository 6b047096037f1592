import { ApiObject, Chart, Duration } from 'cdk8s';
import { readFileSync } from 'fs';
import {
  Account, ClusterProfile, Connection, Edition, Expose, ForeignWorkload, GatewayController, IngressController,
  NetworkPlugin, PatternApp, PatternDefaults, PatternDefaultsProps, PlainHttp, Port, Rollout, ServiceMesh, Tls,
} from '../../lib';
import { EDITIONS } from '../../lib/defaults';
import {
  HOME, aBroker, aChart, aDatabase, aKeyValueStore, aMigration, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp,
  aWorker, mysql, objectOf, objectsOf, rabbitmq, warningsOf,
} from '../given';

function withEdition(defaults: PatternDefaultsProps = {}): Chart {
  const app = new PatternApp();
  PatternDefaults.of(app).set({ edition: Edition.V2027, ...defaults });
  return aChart('shop', app);
}

const podOf = (workload: any) => ApiObject.of(workload).toJson().spec.template.spec;
const hasProxy = (chart: Chart) => JSON.stringify(chart.toJson()).includes('library/haproxy:');
const foreign = (chart: Chart, apiVersion: string, kind: string, ports?: object[]) => {
  const template = { metadata: { labels: { app: 'a' } }, spec: { containers: [{ name: 'a', image: 'a:1', ports }] } };
  PatternDefaults.of(chart).acknowledge('blocked-address', 'it needs only its connection');
  return ForeignWorkload.of(new ApiObject(chart, 'a', { apiVersion, kind, spec: { template } }));
};

describe('an edition', () => {
  test('has each of its values on its page', () => {
    const page = readFileSync(`${__dirname}/../../docs/reference/editions.md`, 'utf8');
    const { jobToolsImage, draining, omissionsInProduction } = EDITIONS[Edition.V2027];
    const times = Object.values(draining).flatMap(Object.values).map((seconds) => `${seconds} s`);
    const values = [jobToolsImage.split('/').pop()!, ...times, ...omissionsInProduction];
    expect(values.filter((value) => !page.includes(value))).toEqual([]);
  });

  test('renders what its rows render as props', () => {
    const render = (defaults: PatternDefaultsProps, { plainHttp, proxy, ...job }: any) => {
      const chart = withEdition(defaults);
      const controller = IngressController.traefik();
      const expose = Expose.ingress({ host: 'a.example.com', controller, tls: Tls.fromSecret('a'), plainHttp });
      const web = aWebApp(chart, { expose });
      const database = aDatabase(chart);
      web.connectTo(database, { proxy });
      aMigration(chart, { before: [web], ...job }).connectTo(database);
      return objectsOf(chart);
    };
    const toolsImage = 'docker.io/library/python:3.13.18-alpine3.24';
    const props = { plainHttp: PlainHttp.REDIRECT, proxy: true, runtimeDefaults: true, toolsImage };
    expect(render({}, {})).toEqual(render({ edition: undefined, separatePrograms: true, namespaceAdmin: true }, props));
  });

  test('is strict, unless any scope says otherwise', () => {
    expect(() => objectsOf(aWorker(withEdition(), { replicas: 0 }))).toThrow('strict: it has no pods');
    const chart = withEdition({ edition: undefined, strict: false });
    PatternDefaults.of(chart).set({ edition: Edition.V2027 });
    expect(warningsOf(() => objectsOf(aWorker(chart, { replicas: 0 })))).toHaveLength(1);
  });

  test('gives a Job the HOME of an app, unless it keeps its name by the documented props', () => {
    expect(podOf(aOneOffJob(withEdition())).containers[0].env).toContainEqual(HOME);
    const nameOf = (chart: Chart, props = {}) =>
      ApiObject.of(aMigration(chart, { before: [aWebApp(chart)], ...props })).toJson().metadata.name;
    const kept = { runtimeDefaults: false, toolsImage: 'docker.io/library/python:3.13.9-alpine3.22' };
    expect(nameOf(withEdition(), kept)).toBe(nameOf(aChart()));
  });

  test('is a source in explain', () => {
    const chart = withEdition({ separatePrograms: false });
    aWebApp(chart).connectTo(aDatabase(chart));
    expect(PatternDefaults.explain(chart.node.root).text.split('\n').filter((line) => /edition/.test(line))).toEqual([
      ': strict is true, from the edition 2027 of the app',
      ': namespaceAdmin is true, from the edition 2027 of the app',
      'shop/api: proxy for orders is true, from the edition 2027 of the app',
    ]);
  });

  test('must be known, and be set before the constructs', () => {
    expect(() => withEdition({ edition: '2030' as Edition })).toThrow('edition must be one of 2027, got \'2030\'');
    expect(() => PatternDefaults.of(aWebApp(aChart()).node.root).set({ edition: Edition.V2027 }))
      .toThrow('already exists without these defaults');
  });
});

describe('with the edition, the proxy', () => {
  test.each<[string, boolean, (chart: Chart) => unknown]>([
    ['a web app', true, (chart) => aWebApp(chart).connectTo(aDatabase(chart))],
    ['a worker of MySQL', true, (chart) => aWorker(chart).connectTo(aDatabase(chart, { engine: mysql() }))],
    ['a StatefulApp of Valkey', true, (chart) => aStatefulApp(chart).connectTo(aKeyValueStore(chart))],
    ['a pooler', true, (chart) => aWebApp(chart).connectTo(aDatabase(chart, { pooler: {} }).pooled('orders'))],
    ['a foreign Deployment', true, (chart) => foreign(chart, 'apps/v1', 'Deployment').connectTo(aDatabase(chart))],
    ['a foreign Job', false, (chart) => foreign(chart, 'batch/v1', 'Job').connectTo(aDatabase(chart))],
    ['a Job', false, (chart) => aOneOffJob(chart).connectTo(aDatabase(chart))],
    ['a CronJob', false, (chart) => aScheduledJob(chart).connectTo(aDatabase(chart))],
    ['RabbitMQ', false, (chart) => aWorker(chart).connectTo(aBroker(chart, undefined, { engine: rabbitmq() }))],
    ['another app', false, (chart) => aWorker(chart).connectTo(aWebApp(chart))],
    ['proxy: false', false, (chart) => aWorker(chart).connectTo(aDatabase(chart), { proxy: false })],
    ['networkOnly', false, (chart) => aWorker(chart).connectTo(aDatabase(chart), { networkOnly: true })],
    ['one member', false, (chart) => {
      PatternDefaults.of(chart).acknowledge('single-member', 'a test');
      aWorker(chart).connectTo(aDatabase(chart, { members: 1 }));
    }],
  ])('for %s is %s', (_, expected, build) => {
    const chart = withEdition();
    build(chart);
    expect(hasProxy(chart)).toBe(expected);
  });

  const mesh = { cluster: ClusterProfile.of({ serviceMesh: ServiceMesh.istioSidecar() }) };
  const ports = [Port.tcp('pool', 5432)];
  test.each<[RegExp, PatternDefaultsProps, (chart: Chart) => unknown]>([
    [/serviceMesh.*socketTimeout/, mesh, (chart) => aWebApp(chart).connectTo(aDatabase(chart))],
    [/single members.*ioredis/, {}, (chart) => aWorker(chart).connectTo(aKeyValueStore(chart).sentinels())],
    [/port 5432.*tcp_user_timeout/, {}, (chart) => aWebApp(chart, { ports }).connectTo(aDatabase(chart))],
    [/port 5432/, {}, (chart) =>
      foreign(chart, 'apps/v1', 'Deployment', [{ containerPort: 5432 }]).connectTo(aDatabase(chart))],
  ])('is an advisory warning where it can\'t work: %s', (message, defaults, build) => {
    const chart = withEdition(defaults);
    build(chart);
    expect(warningsOf(() => expect(hasProxy(chart)).toBe(false))).toEqual([expect.stringMatching(message)]);
  });

  test('can\'t be off for only one of two connections to a host', () => {
    const chart = withEdition();
    const [web, database] = [aWebApp(chart), aDatabase(chart)];
    web.connectTo(database);
    expect(() => web.connectTo(database, { name: 'bulk', proxy: false })).toThrow('only some have proxy: false');
  });

  test('has bounded socket buffers, except in a Job that would run again', () => {
    const chart = withEdition();
    const [database, clients] = [aDatabase(chart), [aWebApp(chart), aOneOffJob(chart)]];
    clients.forEach((client) => client.connectTo(database, { proxy: true }));
    expect(clients.map((client) => /tune.sndbuf.client/.test(JSON.stringify(podOf(client))))).toEqual([true, false]);
  });
});

describe('with the edition, a web app behind a load balancer', () => {
  const [host, tls, cidrs] = ['a.example.com', Tls.fromController(), ['10.0.0.0/16']];
  const alb = Expose.ingress({ host, tls, controller: IngressController.awsAlb({ cidrs }) });
  const gke = Expose.ingress({ host, tls, controller: IngressController.gke() });
  const route = Expose.gateway({ host, gateway: 'main', listener: 'https', controller: GatewayController.gke() });
  const aNamespace = (chart: Chart) =>
    new ApiObject(chart, 'namespace', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });

  test.each<[string, object, number[]]>([
    ['an ALB', { expose: alb }, [40, 65]],
    ['an Ingress of GKE', { expose: gke }, [120, 145]],
    ['two exposures on GKE', { expose: Expose.several([gke, route]) }, [120, 145]],
    ['a longer shutdown', { expose: route, lifecycle: { shutdownTimeout: Duration.minutes(1) } }, [120, 185]],
    ['its own sleep', { expose: gke, lifecycle: { preStopSleep: Duration.seconds(3) } }, [3, 28]],
    ['Traefik', { expose: Expose.ingress({ host, tls, controller: IngressController.traefik() }) }, [10, 35]],
    ['no rolling update', { expose: gke, replicas: 1, rollout: Rollout.recreate() }, [10, 35]],
  ])('has the sleep and the grace period for %s', (_, props, expected) => {
    const pod = podOf(aWebApp(withEdition(), props));
    expect([pod.containers[0].lifecycle.preStop.sleep.seconds, pod.terminationGracePeriodSeconds]).toEqual(expected);
  });

  test('finishes its requests on GKE', () => {
    const app = aWebApp(withEdition(), { expose: Expose.several([gke, route]) });
    const expected = { connectionDraining: { drainingTimeoutSec: 60 } };
    expect(objectOf(app, 'BackendConfig', 'api-settings').spec).toMatchObject(expected);
    expect(objectOf(app, 'GCPBackendPolicy', 'api').spec.default).toMatchObject(expected);
  });

  test.each([
    ['elbv2.k8s.aws', ClusterProfile.eks()], ['eks.amazonaws.com', ClusterProfile.eksAutoMode()],
  ])('gets the readiness gate of %s, or the command for it', (prefix, profile) => {
    const label = `${prefix}/pod-readiness-gate-inject`;
    const cluster = profile.withFacts({ networkPoliciesEnforced: true });
    const chart = aNamespace(withEdition({ cluster })).chart;
    expect(objectOf(aWebApp(chart, { expose: alb }), 'Namespace', 'shop').metadata.labels[label]).toBe('enabled');
    expect(warningsOf(() => objectsOf(aWebApp(withEdition({ cluster }), { expose: alb }))))
      .toEqual([expect.stringContaining(`kubectl label namespace shop ${label}=enabled`)]);
  });
});

describe('with the edition, a cloud identity', () => {
  const aws = Account.aws('arn:aws:iam::123456789012:role/api');
  const azure = Account.azure('6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b');

  test.each([
    ['files.s3.eu-central-1.amazonaws.com', 'sts.eu-central-1.amazonaws.com', aws],
    ['sqs.cn-north-1.amazonaws.com.cn', 'sts.cn-north-1.amazonaws.com.cn', aws],
    ['acme.blob.core.windows.net', 'login.microsoftonline.com', azure],
  ])('that reaches %s by name also reaches %s', (host, issuer, account) => {
    const cluster = ClusterProfile.of({ networkPlugin: NetworkPlugin.cilium() });
    const app = aWebApp(withEdition({ cluster }), { account });
    app.connectTo(Connection.external({ host, ports: [443] }));
    expect(JSON.stringify(objectsOf(app))).toContain(`{"matchName":"${issuer}"}`);
  });

  test.each([aws, azure])('fails if its token service is blocked', (account) => {
    expect(() => objectsOf(aWebApp(withEdition(), { account }))).toThrow('the policy blocks the token service');
  });
});
