import { Chart } from 'cdk8s';
import {
  AppProtocol, Connection, Expose, GatewayController, GatewayExposure, Health, IngressController, Peer, Tls, TlsCertificate,
} from '../../../lib';
import { aChart, aLenientChart, aWebApp, aWorker, objectsOf, warningsOf } from '../../given';
import { HOST, aRoute, anIngress, exposed, specOf } from './given';

const [ENVOY, TRAEFIK] = [GatewayController.envoyGateway(), IngressController.traefik()];
const GRPC = { service: { appProtocol: AppProtocol.GRPC }, health: Health.grpc() };
const namesOf = (chart: Chart, wanted: string) => objectsOf(chart).filter(({ kind }) => kind === wanted).map(({ metadata }) => metadata.name);

describe('a connection to a host that the app exposes', () => {
  /** The rules of a client in another namespace, other than those for DNS and for public addresses. */
  function rulesOf(expose: Expose, connection: Connection, isFirst: boolean, props = {}): string[] {
    const chart = aLenientChart();
    const client = aWorker(new Chart(chart.node.root as Chart, 'other', { namespace: 'other' }));
    const steps = [() => client.connectTo(connection), () => aWebApp(chart, { ...props, expose })];
    (isFirst ? steps : steps.reverse()).forEach((step) => step());
    let rules: any[] = [];
    warningsOf(() => rules = specOf(chart, 'NetworkPolicy', 'mailer').egress);
    return rules.filter(({ to, ports }) => !ports.some(({ port }: any) => port % 100 === 53) && to[0].ipBlock?.cidr !== '0.0.0.0/0')
      .map(({ to: [{ namespaceSelector, ipBlock }], ports }) =>
        `${ipBlock?.cidr ?? Object.values(namespaceSelector.matchLabels)}: ${ports.map(({ port }: any) => port)}`).sort();
  }

  const https = Connection.http({ host: HOST });
  const alb = (internal: boolean) => anIngress(IngressController.awsAlb({ internal, cidrs: ['10.1.0.0/24'] }));

  test.each<[string, Expose, Connection, string[], object?]>([
    ['Traefik', anIngress(TRAEFIK), https, ['traefik: 443,8443']],
    ['Traefik without TLS', anIngress(TRAEFIK), Connection.http({ host: HOST, tls: false }), ['traefik: 80,8000']],
    ['ingress-nginx, whose port 8443 is its webhook', anIngress(IngressController.nginx()), https, ['ingress-nginx: 443']],
    ['a wildcard', anIngress(TRAEFIK, { host: '*.example.com' }), https, ['traefik: 443,8443']],
    ['a redirect', anIngress(TRAEFIK, { host: 'example.com', redirectFrom: [HOST] }), https, ['traefik: 443,8443']],
    ['a bucket', anIngress(TRAEFIK), Connection.s3({ host: HOST, bucket: 'files', pathStyle: true }), ['traefik: 443,8443']],
    ['a client of a wildcard', anIngress(TRAEFIK), Connection.external({ host: '*.example.com', ports: [443] }), ['traefik: 443,8443']],
    ['known addresses', anIngress(TRAEFIK), Connection.http({ host: HOST, cidrs: ['203.0.113.1/32'] }),
      ['203.0.113.1/32: 443', 'traefik: 443,8443']],
    ['Envoy Gateway', aRoute(ENVOY), https, ['envoy-gateway-system: 443,10443']],
    ['a Gateway of Istio beside the route', aRoute(GatewayController.istio()), https, ['shop: 443']],
    ['a GRPCRoute', Expose.grpcRoute({ gateway: 'main', host: HOST, controller: ENVOY }), https, ['envoy-gateway-system: 443,10443'], GRPC],
    ['an internal ALB', alb(true), https, ['10.1.0.0/24: 443']],
    ['a public ALB', alb(false), https, []],
    ['a Gateway of GKE', aRoute(GatewayController.gke()), https, []],
    ['another host', anIngress(TRAEFIK, { host: 'myshop.example.com' }), https, []],
  ])('opens the way to the controller, in any order: %s', (_, expose, connection, rules, props = {}) => {
    expect([true, false].map((isFirst) => rulesOf(expose, connection, isFirst, props))).toEqual([rules, rules]);
  });
});

describe('a route with listenerTls', () => {
  const [listenerTls, name] = [Tls.certManager('letsencrypt'), `main.${HOST}`];
  const parentsOf = (chart: Chart, route: string, kind = 'HTTPRoute') =>
    specOf(chart, kind, route).parentRefs.map((parent: any) => `${parent.kind} ${parent.name} ${parent.sectionName}`);

  test('attaches to a ListenerSet with its host and certificate', () => {
    const chart = exposed(aRoute(ENVOY, { gatewayNamespace: 'gateways', listenerTls }));

    expect(parentsOf(chart, 'api')).toEqual([`ListenerSet ${name} https`]);
    expect(specOf(chart, 'ListenerSet', name)).toMatchObject({
      parentRef: { kind: 'Gateway', name: 'main', namespace: 'gateways' },
      listeners: [{ name: 'https', hostname: HOST, port: 443, tls: { certificateRefs: [{ name: `${name}-tls` }] } }],
    });
    expect(specOf(chart, 'Certificate', `${name}-tls`)).toMatchObject({ secretName: `${name}-tls`, dnsNames: [HOST] });
  });

  test('shares both with the other routes of its host', () => {
    const chart = exposed(aRoute(ENVOY, { listenerTls, redirectFrom: ['example.com'], redirectListener: 'http' }));
    aWebApp(chart, { expose: aRoute(ENVOY, { listenerTls, path: '/admin' }) }, 'admin');

    expect(namesOf(chart, 'ListenerSet').sort()).toEqual(['main.example.com', name]);
    expect(namesOf(chart, 'Certificate')).toHaveLength(2);
    expect(parentsOf(chart, 'api-https')).toEqual(['Gateway main http']);
    expect(parentsOf(chart, 'api-redirect')).toEqual(['ListenerSet main.example.com https', 'Gateway main http']);
  });

  test('can be a GRPCRoute, with a TlsCertificate', () => {
    const chart = aChart();
    const { tls } = new TlsCertificate(chart, 'wildcard', { issuer: 'ca', dnsNames: ['*.example.com'] });
    const expose = Expose.grpcRoute({ gateway: 'main', host: HOST, controller: ENVOY, listenerTls: tls });
    exposed(expose, GRPC, chart);

    expect(parentsOf(chart, 'api', 'GRPCRoute')).toEqual([`ListenerSet ${name} https`]);
    expect(specOf(chart, 'ListenerSet', name).listeners[0].tls.certificateRefs[0].name).toBe('wildcard');
  });

  test('is rejected with Traefik', () => {
    expect(() => exposed(aRoute(GatewayController.traefik(), { listenerTls })))
      .toThrow('Traefik 3.7 ignores the ListenerSet');
  });
});

describe('additionalPaths', () => {
  const paths = { path: '/a', additionalPaths: ['/b', '/c'] };

  test('share the Ingresses of the path', () => {
    const chart = exposed(anIngress(TRAEFIK, paths));

    expect(namesOf(chart, 'Ingress')).toEqual(['api', 'api-exact']);
    expect(specOf(chart, 'Ingress').rules).toMatchObject([{ host: HOST, http: { paths: [{ path: '/a/' }, { path: '/b/' }, { path: '/c/' }] } }]);
  });

  test('are in one HTTPRoute', () => {
    expect(specOf(exposed(aRoute(ENVOY, paths)), 'HTTPRoute').rules[0].matches.map(({ path }: any) => path.value)).toEqual(['/a', '/b', '/c']);
  });

  test.each([(more: object) => anIngress(TRAEFIK, more), (more: object) => aRoute(ENVOY, more)])('are taken for other apps: %#', (expose) => {
    const chart = exposed(expose(paths));
    aWebApp(chart, { expose: expose({ path: '/c' }) }, 'other');

    expect(() => objectsOf(chart)).toThrow('shop.example.com/c');
  });
});

test.each<[Partial<GatewayExposure>, string]>([
  [{ listenerTls: Tls.none() }, 'listenerTls needs a certificate'],
  [{ listenerTls: Tls.fromSecret('a'), listener: 'https' }, 'so listener has no effect: leave one of them out'],
  [{ additionalPaths: ['/'] }, 'path and additionalPaths have \'/\' twice'],
  [{ additionalPaths: ['/a/.*'] }, 'which is a pattern'],
  [{ path: '/a', additionalPaths: ['/b'], stripPrefix: true }, 'use Expose.several() with one for each'],
])('%j is rejected', (options, message) => {
  expect(() => aWebApp(aChart(), { expose: aRoute(undefined, { peer: Peer.pods({}), ...options }) })).toThrow(message);
});
