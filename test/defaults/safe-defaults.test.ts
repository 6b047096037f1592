import { ApiObject, App, Chart, Duration, JsonPatch } from 'cdk8s';
import {
  Account, BootstrapJob, ClusterProfile, Connection, Expose, ForeignWorkload, GatewayController, Health,
  IngressController, NetworkPlugin, PatternApp, PatternDefaults, PatternDefaultsProps, PoolMode, Port, Rollout,
  ServiceMesh, Stage, Tls,
} from '../../lib';
import { PASSPHRASE, aStore } from '../backup/given';
import {
  HOME, aBroker, aChart, aDatabase, aKeyValueStore, aMigration, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp,
  aWorker, mysql, objectOf, objectsOf, rabbitmq, warningsOf,
} from '../given';

function chartWith(defaults: PatternDefaultsProps = {}): Chart {
  const app = new PatternApp();
  if (Object.keys(defaults).length > 0) PatternDefaults.of(app).set(defaults);
  return aChart('shop', app);
}

const podOf = (workload: any) => ApiObject.of(workload).toJson().spec.template.spec;
const hasProxy = (chart: Chart) => JSON.stringify(chart.toJson()).includes('library/haproxy:');
const foreign = (chart: Chart, apiVersion: string, kind: string, ports?: object[]) => {
  const template = { metadata: { labels: { app: 'a' } }, spec: { containers: [{ name: 'a', image: 'a:1', ports }] } };
  PatternDefaults.of(chart).acknowledge('blocked-address', 'it needs only its connection');
  return ForeignWorkload.of(new ApiObject(chart, 'a', { apiVersion, kind, spec: { template } }));
};

describe('a program in the App of cdk8s, without any call of PatternDefaults', () => {
  const plain = () => new Chart(new App(), 'shop', { namespace: 'shop' });

  test('gets the proxy, the redirect to HTTPS, and a file with the programs', () => {
    const chart = plain();
    const controller = IngressController.traefik();
    const expose = Expose.ingress({ host: 'a.example.com', controller, tls: Tls.fromSecret('a') });
    aWebApp(chart, { expose }).connectTo(aDatabase(chart, { backup: { store: aStore(), passphrase: PASSPHRASE } }));

    expect(hasProxy(chart)).toBe(true);
    expect(objectOf(chart, 'Middleware', 'api-https').spec.redirectScheme.scheme).toBe('https');
    expect(App.of(chart).charts.map(({ node }) => node.id)).toEqual(['shop', 'zz-shop-programs']);
  });

  test.each<[string, (chart: Chart) => unknown]>([
    ['unknown prop \'bakup\': did you mean \'backup\'?', (chart) => aDatabase(chart, { bakup: {} } as any)],
    ['it is never due', (chart) => aScheduledJob(chart, { schedule: '0 4 30 2 *' })],
    ['no shell splits a command', (chart) => aWebApp(chart, { command: ['node server.js'] })],
    ['restore-without-databases', (chart) => aDatabase(chart, { restoreFrom: { store: aStore(), path: 'a/b' } })],
    ['image-volume-not-persistent', (chart) => aWebApp(chart, { image: 'wordpress:6', health: Health.tcp() })],
    ['migration-through-pooler', (chart) => aMigration(chart, { before: [aWebApp(chart)] })
      .connectTo(aDatabase(chart, { pooler: { poolMode: PoolMode.TRANSACTION } }).pooled('orders'))],
    ['route-on-all-listeners', (chart) => aWebApp(chart, {
      expose: Expose.gateway({ gateway: 'main', host: 'a.example.com', controller: GatewayController.traefik() }),
    })],
    // this one arises only while the objects are rendered
    ['patch-without-effect', (chart) => aWorker(chart).deployment.addJsonPatch(JsonPatch.replace('/spec/replicas', 2))],
  ])('fails with "%s"', (error, build) => {
    const chart = plain();

    warningsOf(() => expect(() => [build(chart), App.of(chart).synthYaml()]).toThrow(error));
  });

  test('is warned of a database without backups, which fails production', () => {
    const inProduction = plain();
    PatternDefaults.of(inProduction).set({ stage: Stage.PRODUCTION });

    expect(warningsOf(() => objectsOf(aDatabase(plain())))).toEqual([expect.stringContaining('it has no backup')]);
    expect(() => objectsOf(aDatabase(inProduction))).toThrow('it has no backup');
  });

  test('gives a Job the HOME of an app, and repeats no command', () => {
    const chart = plain();
    const seed = new BootstrapJob(chart, 'seed', { image: 'a:1' });
    const indexed = aOneOffJob(chart, { completions: 3, indexed: true }, 'parts');
    const jobs = [aOneOffJob(chart), indexed, aScheduledJob(chart), seed];
    const specs = jobs.map((job) => ApiObject.of(job).toJson().spec).map((spec) => spec.jobTemplate?.spec ?? spec);

    expect(specs.map(({ backoffLimit }) => backoffLimit)).toEqual([0, 0, 0, 0]);
    specs.forEach(({ template }) => expect(template.spec.containers[0].env).toContainEqual(HOME));
  });

  test('has the choices of the library in explain', () => {
    const chart = plain();
    aWebApp(chart).connectTo(aDatabase(chart));

    expect(PatternDefaults.explain(chart).text)
      .toContain('shop/api: proxy for orders is true, the default of the library');
  });
});

describe('by default, the proxy', () => {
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
    const chart = chartWith();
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
  ])('fails where it can\'t work: %s', (message, defaults, build) => {
    const chart = chartWith(defaults);
    build(chart);
    expect(() => objectsOf(chart)).toThrow(message);
  });

  test('can\'t be off for only one of two connections to a host', () => {
    const chart = chartWith();
    const [web, database] = [aWebApp(chart), aDatabase(chart)];
    web.connectTo(database);
    expect(() => web.connectTo(database, { name: 'bulk', proxy: false })).toThrow('only some have proxy: false');
  });

  test('has bounded socket buffers, except in a Job that would run again', () => {
    const chart = chartWith();
    const [database, clients] = [aDatabase(chart), [aWebApp(chart), aOneOffJob(chart)]];
    clients.forEach((client) => client.connectTo(database, { proxy: true }));
    expect(clients.map((client) => /tune.sndbuf.client/.test(JSON.stringify(podOf(client))))).toEqual([true, false]);
  });
});

describe('by default, a web app behind a load balancer', () => {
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
    const pod = podOf(aWebApp(aNamespace(chartWith()).chart, props));
    expect([pod.containers[0].lifecycle.preStop.sleep.seconds, pod.terminationGracePeriodSeconds]).toEqual(expected);
  });

  test('finishes its requests on GKE', () => {
    const app = aWebApp(chartWith(), { expose: Expose.several([gke, route]) });
    const expected = { connectionDraining: { drainingTimeoutSec: 60 } };
    expect(objectOf(app, 'BackendConfig', 'api-settings').spec).toMatchObject(expected);
    expect(objectOf(app, 'GCPBackendPolicy', 'api').spec.default).toMatchObject(expected);
  });

  test.each([
    ['elbv2.k8s.aws', ClusterProfile.eks()], ['eks.amazonaws.com', ClusterProfile.eksAutoMode()],
  ])('gets the readiness gate of %s, or the command for it', (prefix, profile) => {
    const label = `${prefix}/pod-readiness-gate-inject`;
    const cluster = profile.withFacts({ networkPoliciesEnforced: true });
    const chart = aNamespace(chartWith({ cluster })).chart;
    expect(objectOf(aWebApp(chart, { expose: alb }), 'Namespace', 'shop').metadata.labels[label]).toBe('enabled');
    expect(warningsOf(() => objectsOf(aWebApp(chartWith({ cluster }), { expose: alb }))))
      .toEqual([expect.stringContaining(`kubectl label namespace shop ${label}=enabled`)]);
  });
});

describe('by default, a cloud identity', () => {
  const aws = Account.aws('arn:aws:iam::123456789012:role/api');
  const azure = Account.azure('6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b');

  test.each([
    ['files.s3.eu-central-1.amazonaws.com', 'sts.eu-central-1.amazonaws.com', aws],
    ['sqs.cn-north-1.amazonaws.com.cn', 'sts.cn-north-1.amazonaws.com.cn', aws],
    ['acme.blob.core.windows.net', 'login.microsoftonline.com', azure],
  ])('that reaches %s by name also reaches %s', (host, issuer, account) => {
    const cluster = ClusterProfile.of({ networkPlugin: NetworkPlugin.cilium() });
    const app = aWebApp(chartWith({ cluster }), { account });
    app.connectTo(Connection.external({ host, ports: [443] }));
    expect(JSON.stringify(objectsOf(app))).toContain(`{"matchName":"${issuer}"}`);
  });

  test.each([aws, azure])('fails if its token service is blocked', (account) => {
    expect(() => objectsOf(aWebApp(chartWith(), { account }))).toThrow('the policy blocks the token service');
  });
});
