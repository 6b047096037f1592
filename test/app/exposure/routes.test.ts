import { Duration } from 'cdk8s';
import {
  AppProtocol, BackendTls, ClusterProfile, Expose, Exposure, ExternalTrafficPolicy, GatewayController, Health, Peer, Port, TrafficDistribution,
} from '../../../lib';
import { aChart, aStatefulApp, aWebApp, objectsOf } from '../../given';
import { AppProps, HOST, aChartOn, aRoute, annotationsOf, exposed, openPorts, specOf, warningsOf } from './given';

const [envoy, gke] = [GatewayController.envoyGateway(), GatewayController.gke()];
const main = { gateway: 'main', controller: envoy };
const timeout = Duration.minutes(5);
const sourceRanges = ['203.0.113.0/24'];
const HTTPS: AppProps = { service: { appProtocol: AppProtocol.HTTPS } };
const GRPC: AppProps = { service: { appProtocol: AppProtocol.GRPC }, health: Health.grpc({ service: 'shop' }) };
const STICKY: AppProps = { service: { sessionAffinityTimeout: Duration.hours(1) } };

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

describe('an HTTPRoute', () => {
  test('has a timeout, annotations and filters', () => {
    const chart = exposed(aRoute(envoy, { timeout, annotations: { a: 'b' }, path: '/api', stripPrefix: true, requestHeaders: { A: '1' }, responseHeaders: { B: '2' } }));
    expect(annotationsOf(chart, 'HTTPRoute')).toEqual({ a: 'b' });
    expect(specOf(chart, 'HTTPRoute').rules[0]).toMatchObject({
      timeouts: { request: '300s' },
      filters: [
        { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } } },
        { type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'A', value: '1' }] } },
        { type: 'ResponseHeaderModifier', responseHeaderModifier: { set: [{ name: 'B', value: '2' }] } },
      ],
    });
  });

  test('redirects plain HTTP and other hosts', () => {
    const chart = exposed(aRoute(envoy, { listener: 'https', redirectListener: 'http', redirectFrom: ['old.example.com'] }));
    const redirects = ['api-https', 'api-redirect'].map((name) => specOf(chart, 'HTTPRoute', name));
    expect(redirects.map(({ parentRefs, hostnames, rules }) => [parentRefs[0].sectionName, hostnames, rules[0].filters[0].requestRedirect])).toEqual([
      ['http', [HOST], { scheme: 'https', statusCode: 301 }],
      [undefined, ['old.example.com'], { scheme: 'https', hostname: HOST, statusCode: 301 }],
    ]);
  });

  test.each([
    [BackendTls.fromConfigMap('ca', HOST), { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] }],
    [BackendTls.publicCa(HOST), { wellKnownCACertificates: 'System' }],
  ])('shares a BackendTLSPolicy with other routes to its port: case %#', (backendTls, ca) => {
    const chart = exposed(Expose.several([aRoute(envoy, { backendTls }), aRoute(envoy, { backendTls, name: 'b', path: '/b' })]), HTTPS);
    expect(objectsOf(chart).filter(({ kind }) => kind === 'BackendTLSPolicy').map(({ spec }) => spec))
      .toEqual([{ targetRefs: [{ group: '', kind: 'Service', name: 'api', sectionName: 'http' }], validation: { hostname: HOST, ...ca } }]);
    expect(warningsOf(chart)).toEqual([]);
  });

  test('allows the pods of its own Gateway with Istio, and the entity ingress with Cilium', () => {
    expect(specOf(exposed(aRoute(GatewayController.istio())), 'NetworkPolicy').ingress[0].from)
      .toEqual([{ podSelector: { matchLabels: { 'gateway.networking.k8s.io/gateway-name': 'main' } } }]);
    expect(objectsOf(exposed(aRoute(GatewayController.cilium()))).find(({ kind }) => kind === 'CiliumNetworkPolicy').spec.ingress[0].fromEntities).toEqual(['ingress']);
  });

  test.each<[string, Expose, AppProps]>([
    ['has no effect on requests', aRoute(envoy), STICKY],
    ['use Expose.grpcRoute()', aRoute(undefined, { peer: Peer.pods({ app: 'gateway' }) }), GRPC],
    ['use GatewayController.gke()', aRoute(undefined, { peer: Peer.cidrs(['35.191.0.0/16']) }), {}],
  ])('warns: %s', (text, expose, props) => {
    expect(warningsOf(exposed(expose, props))).toEqual([expect.stringContaining(text)]);
  });

  test('rejects a timeout that Traefik ignores', () => {
    expect(() => exposed(aRoute(GatewayController.traefik(), { timeout }))).toThrow('ignores the timeout');
  });
});

describe('a route of a cloud\'s gateway', () => {
  const serving = { portSpecification: 'USE_SERVING_PORT' };

  test.each<[string, AppProps, string, object]>([
    ['HTTP', {}, 'http', { httpHealthCheck: { ...serving, requestPath: '/readyz' } }],
    ['HTTP', { ports: [Port.http('status', 9000)], health: Health.single('/up', { port: 9000, headers: { Host: `${HOST}:443` } }) }, 'http',
      { httpHealthCheck: { portSpecification: 'USE_FIXED_PORT', port: 9000, requestPath: '/up', host: HOST } }],
    ['HTTPS', HTTPS, 'HTTPS', { httpsHealthCheck: { ...serving, requestPath: '/readyz' } }],
    ['GRPC', GRPC, 'kubernetes.io/h2c', { grpcHealthCheck: { ...serving, grpcServiceName: 'shop' } }],
    ['TCP', { health: Health.exec(['live'], ['ready']) }, 'http', { tcpHealthCheck: serving }],
  ])('has a HealthCheckPolicy of type %s on GKE', (type, props, appProtocol, config) => {
    const chart = exposed(aRoute(gke), props);
    const [{ name }] = specOf(chart, 'HTTPRoute').rules[0].backendRefs;
    expect(specOf(chart, 'HealthCheckPolicy', name)).toEqual({ default: { config: { type, ...config } }, targetRef: { group: '', kind: 'Service', name } });
    expect(specOf(chart, 'Service', name).ports[0].appProtocol).toBe(appProtocol);
  });

  test('has its timeout and affinity in a GCPBackendPolicy on GKE', () => {
    const chart = exposed(aRoute(gke, { timeout }), STICKY);
    expect(specOf(chart, 'GCPBackendPolicy').default).toEqual({
      timeoutSec: 300, sessionAffinity: { type: 'GENERATED_COOKIE', cookieTtlSec: 3600 }, connectionDraining: { drainingTimeoutSec: 60 },
    });
    expect(specOf(chart, 'HTTPRoute').rules[0]).not.toHaveProperty('timeouts');
  });

  test('follows the profile, unless the peer is another gateway', () => {
    const charts = [undefined, Peer.cidrs(sourceRanges), Peer.pods({ app: 'envoy' })].map((peer) => exposed(aRoute(undefined, { peer }), {}, aChartOn(ClusterProfile.gke())));
    expect(charts.map((chart) => objectsOf(chart).some(({ kind }) => kind === 'HealthCheckPolicy'))).toEqual([true, true, false]);
  });

  test('has IP targets and the readiness probe on AWS', () => {
    expect(specOf(exposed(aRoute(GatewayController.aws(['10.0.0.0/24']))), 'TargetGroupConfiguration').defaultConfiguration).toEqual({
      targetType: 'ip', protocol: 'HTTP', healthCheckConfig: { healthCheckPath: '/readyz', healthCheckProtocol: 'HTTP', matcher: { httpCode: '200-399' } },
    });
  });
});

describe('other routes', () => {
  test('a GRPCRoute matches services and methods, and has a backend with the standard appProtocol', () => {
    const chart = exposed(Expose.grpcRoute({ ...main, host: HOST, services: ['shop.v1.Orders', 'shop.v1.Stock/Get'] }), GRPC);
    const [{ matches, backendRefs: [{ name }] }] = specOf(chart, 'GRPCRoute').rules;
    expect(matches).toEqual([{ method: { type: 'Exact', service: 'shop.v1.Orders' } }, { method: { type: 'Exact', service: 'shop.v1.Stock', method: 'Get' } }]);
    expect([name, 'api'].map((service) => specOf(chart, 'Service', service).ports[0].appProtocol)).toEqual(['kubernetes.io/h2c', 'grpc']);
  });

  test.each([
    ['TCPRoute', 'TCP', Expose.tcpRoute({ ...main, listener: 'dns' })],
    ['UDPRoute', 'UDP', Expose.udpRoute({ ...main, listener: 'dns' })],
    ['TLSRoute', 'TCP', Expose.tlsRoute({ ...main, listener: 'dns', host: HOST })],
  ])('a %s opens only its %s port', (kind, protocol, expose) => {
    const chart = aChart();
    const app = aWebApp(chart, { ports: [(protocol === 'UDP' ? Port.udp : Port.tcp)('dns', 5353, { servicePort: 53 })] });
    expect(new Exposure(chart, 'dns', { target: app.port('dns'), expose }).route!.kind).toBe(kind);
    expect(specOf(chart, kind)).toMatchObject({ parentRefs: [{ sectionName: 'dns' }], rules: [{ backendRefs: [{ name: 'api', port: 53 }] }] });
    expect([openPorts(chart), specOf(chart, 'NetworkPolicy').ingress[0].ports[0].protocol]).toEqual([[5353], protocol]);
  });

  test.each([[undefined, 1], [Peer.internet(), 0]])('a UDPRoute of AWS needs its clients as the peer (%#)', (peer, count) => {
    const chart = aChart();
    const expose = Expose.udpRoute({ ...main, listener: 'dns', controller: GatewayController.aws(['10.0.0.0/24']), peer });
    new Exposure(chart, 'dns', { target: aWebApp(chart, { ports: [Port.udp('dns', 5353)] }).port('dns'), expose });
    expect(warningsOf(chart)).toEqual(Array(count).fill(expect.stringContaining('set peer to the clients')));
  });

  test.each(
    [['istio', false], ['cilium', false], ['envoyGateway', true], ['traefik', true]] as const,
  )('%s accepts a CA in a Secret: %s', (name, isAccepted) => {
    const withCa = (backendTls: BackendTls) =>
      warningsOf(exposed(aRoute(GatewayController[name](), { backendTls }), { service: { appProtocol: AppProtocol.HTTPS } }));
    if (isAccepted) {
      expect(withCa(BackendTls.fromSecret('ca', 'api'))).toEqual([]);
    } else {
      expect(() => withCa(BackendTls.fromSecret('ca', 'api'))).toThrow('fromConfigMap()');
    }
    expect(withCa(BackendTls.fromConfigMap('ca', 'api'))).toEqual([]);
  });

  test('two TCPRoutes of one listener are rejected', () => {
    const chart = aChart();
    ['a', 'b'].forEach((id) => aWebApp(chart, { expose: Expose.tcpRoute({ ...main, listener: 'ssh' }) }, id));
    expect(() => objectsOf(chart)).toThrow('the address \'listener ssh (the Gateway shop/main)\' is one that a TCPRoute serves for it');
  });
});

describe('a Service for clients outside the cluster', () => {
  test.each([['eks', ['UDP']], ['gke', []]] as const)('on %s admits the clients of %j beside its peer', (profile, protocols) => {
    const expose = Expose.loadBalancer({ sourceRanges: ['203.0.113.0/24'], peer: Peer.cidrs(['10.0.0.0/24']), ports: ['http', 'dns'], internal: false });
    const { ingress } = specOf(exposed(expose, { ports: [Port.udp('dns', 5353)] }, aChartOn(ClusterProfile[profile]())), 'NetworkPolicy');
    expect(ingress.filter(({ from }: any) => from[0].ipBlock.cidr === '203.0.113.0/24').map(({ ports }: any) => ports[0].protocol)).toEqual(protocols);
  });

  test.each([
    ['eks', false, { 'aws-load-balancer-scheme': 'internet-facing' }],
    ['eks', true, { 'aws-load-balancer-scheme': 'internal', 'aws-load-balancer-internal': 'true' }],
    ['eksAutoMode', true, { 'aws-load-balancer-scheme': 'internal', 'aws-load-balancer-nlb-target-type': 'instance' }],
    ['gke', true, { 'networking.gke.io/load-balancer-type': 'Internal' }],
    ['gke', false, {}],
    ['aks', true, { 'azure-load-balancer-internal': 'true' }],
  ] as const)('has the annotations of %s for internal: %s', (profile, internal, expected) => {
    const chart = exposed(Expose.loadBalancer({ sourceRanges, internal }), {}, aChartOn(ClusterProfile[profile]()));
    expect(annotationsOf(chart, 'Service', 'service.beta.kubernetes.io/', 'api-lb')).toEqual(expected);
  });

  test.each([['eks', 'internal by default'], ['k3s', 'port 80 of the nodes']] as const)('warns on %s: %s', (profile, text) => {
    expect(warningsOf(exposed(Expose.loadBalancer({ sourceRanges }), {}, aChartOn(ClusterProfile[profile]()))))
      .toEqual([expect.stringContaining(text)]);
  });

  test('has the session affinity of the app, and its own name and traffic policy', () => {
    const options = { peer: Peer.cidrs(['10.0.0.0/24']), externalTrafficPolicy: ExternalTrafficPolicy.CLUSTER };
    const chart = exposed(Expose.several([
      Expose.loadBalancer({ sourceRanges }), Expose.loadBalancer({ sourceRanges, name: 'office', ...options }), Expose.nodePort({ nodePort: 30_080, ...options }),
    ]), STICKY);
    expect(['api-lb', 'office', 'api-nodeport'].map((name) => specOf(chart, 'Service', name))).toMatchObject([
      { sessionAffinity: 'ClientIP', sessionAffinityConfig: { clientIP: { timeoutSeconds: 3600 } }, externalTrafficPolicy: 'Local' },
      { type: 'LoadBalancer', externalTrafficPolicy: 'Cluster' },
      { type: 'NodePort', sessionAffinity: 'ClientIP', externalTrafficPolicy: 'Cluster', ports: [{ nodePort: 30_080, targetPort: 'http' }] },
    ]);
  });

  test('exposes the port of a TCP app', () => {
    const chart = exposed(Expose.loadBalancer({ sourceRanges }), { port: 2525, service: { appProtocol: AppProtocol.TCP } });
    expect(specOf(chart, 'Service', 'api-lb').ports).toEqual([{ name: 'tcp', port: 2525, targetPort: 'tcp', protocol: 'TCP', appProtocol: 'tcp' }]);
  });

  test('keeps the name http for an additional HTTP port', () => {
    const chart = aChart();
    new Exposure(chart, 'way', { target: aWebApp(chart, { ports: [Port.http('admin', 9090)] }).port('admin'), expose: Expose.loadBalancer({ sourceRanges, ports: ['http'] }) });
    expect(specOf(chart, 'Service', 'api-lb').ports).toMatchObject([{ name: 'http', port: 9090, targetPort: 'admin' }]);
  });

  test.each([['TCP', Port.tcp], ['UDP', Port.udp]])('exposes a %s port of a StatefulApp without calling it HTTP', (protocol, port) => {
    const chart = aChart();
    const app = aStatefulApp(chart, { ports: [Port.http('http', 8080), port('log', 5140)] });
    new Exposure(chart, 'log', { target: app.port('log'), expose: Expose.loadBalancer({ sourceRanges }) });
    expect(specOf(chart, 'Service', 'queue-lb').ports).toMatchObject([{ name: 'log', port: 5140, targetPort: 'log', protocol }]);
  });
});

describe('the Service of an app', () => {
  test('can prefer pods in the zone of the client', () => {
    const app = aWebApp(aChart(), { service: { trafficDistribution: TrafficDistribution.PREFER_SAME_ZONE } });
    expect(specOf(app, 'Service').trafficDistribution).toBe('PreferSameZone');
  });
});
