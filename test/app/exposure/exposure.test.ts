import { AppProtocol, Expose, IngressController, IngressPathType, Peer, Port, StatelessWebAppProps, Tls } from '../../../lib';
import { aChart, aLenientChart, aWebApp, objectOf, objectsOf } from '../../given';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';

const GATEWAY = Peer.pods({ 'app.kubernetes.io/name': 'traefik' }, 'traefik');
const route = (more: object = {}): Expose => Expose.gateway({ gateway: 'main', gatewayNamespace: 'traefik', host: 'shop.example.com', peer: GATEWAY, ...more });
const ingress = (more: object = {}): Expose =>
  Expose.ingress({ host: 'shop.example.com', controller: IngressController.nginx(), tls: Tls.none(), ...more });
const ingressRules = (app: any): any[] => objectOf(app, 'NetworkPolicy', 'api').spec.ingress;
const kindsOf = (props: Partial<StatelessWebAppProps>): string[] =>
  objectsOf(aWebApp(aLenientChart(), props)).filter(({ kind }) => ['Ingress', 'HTTPRoute', 'Service'].includes(kind)).map(({ kind, metadata }) => `${kind} ${metadata.name}`);

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

describe('Expose.gateway', () => {
  test('routes the host to the port of the Service', () => {
    const app = aWebApp(aChart(), { expose: route({ listener: 'https', path: '/api' }), service: { port: 8000 } });
    expect(objectOf(app, 'HTTPRoute', 'api').spec).toEqual({
      parentRefs: [{ group: 'gateway.networking.k8s.io', kind: 'Gateway', name: 'main', namespace: 'traefik', sectionName: 'https' }],
      hostnames: ['shop.example.com'],
      rules: [{
        matches: [{ path: { type: 'PathPrefix', value: '/api' } }],
        backendRefs: [{ group: '', kind: 'Service', name: 'api', port: 8000, weight: 1 }],
      }],
    });
    expect(app.route).toBeDefined();
    expect(KUBERNETES_MINORS.flatMap((minor) => objectsOf(app).flatMap((object) => schemaErrors(object, minor)))).toEqual([]);
  });

  test('allows only the gateway to connect, only to the app\'s port', () => {
    expect(ingressRules(aWebApp(aLenientChart(), { expose: route(), ports: [Port.http('metrics', 9090)] }))).toEqual([{
      from: [{
        podSelector: { matchLabels: { 'app.kubernetes.io/name': 'traefik' } }, namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'traefik' } },
      }],
      ports: [{ protocol: 'TCP', port: 8080 }, { protocol: 'TCP', port: 'http' }],
    }]);
  });

  test('warns about a TLS port, which the gateway uses without TLS', () => {
    objectsOf(aWebApp(aLenientChart(), { expose: route(), service: { appProtocol: AppProtocol.HTTPS } }));
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining('BackendTLSPolicy'));
  });
});

describe('Expose.loadBalancer', () => {
  const props = { ports: [Port.udp('calls', 8443, { servicePort: 443 })] };
  const app = aWebApp(aLenientChart(), { ...props, expose: Expose.loadBalancer({ sourceRanges: ['203.0.113.0/24'], ports: ['calls'] }) });

  test('adds a Service that preserves client addresses', () => {
    expect(objectOf(app, 'Service', 'api-lb').spec).toMatchObject({
      type: 'LoadBalancer', externalTrafficPolicy: 'Local', loadBalancerSourceRanges: ['203.0.113.0/24'],
      ports: [{ name: 'calls', port: 443, targetPort: 'calls', protocol: 'UDP' }],
    });
    expect(objectOf(app, 'Service', 'api').spec.type).toBe('ClusterIP');
    expect(app.loadBalancer).toBeDefined();
  });

  test('rejects CIDR blocks that Kubernetes rejects since 1.36', () => {
    expect(() => aWebApp(aChart(), { expose: Expose.loadBalancer({ sourceRanges: ['203.0.113.9/24'] }) }))
      .toThrow('write \'203.0.113.0/24\', or \'203.0.113.9/32\' for a single address');
  });

  test('allows only these addresses, only on this port', () => {
    expect(ingressRules(app)).toEqual([{ from: [{ ipBlock: { cidr: '203.0.113.0/24' } }], ports: [{ protocol: 'UDP', port: 8443 }, { protocol: 'UDP', port: 'calls' }] }]);
  });

  test('allows the addresses of a load balancer that replaces those of the clients', () => {
    const hidden = Expose.loadBalancer({ sourceRanges: ['0.0.0.0/0'], peer: Peer.cidrs(['10.0.0.0/16']) });
    expect(ingressRules(aWebApp(aChart(), { expose: hidden }))).toEqual([{ from: [{ ipBlock: { cidr: '10.0.0.0/16' } }], ports: [{ protocol: 'TCP', port: 8080 }, { protocol: 'TCP', port: 'http' }] }]);
  });
});

describe('Expose.several', () => {
  test('creates one object for each exposure', () => {
    expect(kindsOf({ expose: Expose.several([route(), Expose.loadBalancer({ sourceRanges: ['10.0.0.0/8'] })]) })).toEqual(['Service api', 'HTTPRoute api', 'Service api-lb']);
    expect(kindsOf({ expose: Expose.several([ingress(), ingress({ host: 'admin.example.com', name: 'api-admin' })]) })).toEqual(['Service api', 'Ingress api', 'Ingress api-admin']);
  });
});

describe('invalid exposures', () => {
  test.each<[string, Expose, string]>([
    ['an empty gateway name', route({ gateway: '' }), '[shop/api] expose: gateway must be the name of an object (lower-case letters, digits, \'-\' and \'.\'), got \'\''],
    ['a missing peer', route({ peer: undefined }), '[shop/api] expose: peer must be made by Peer.pods() or Peer.cidrs(), got undefined'],
    ['a pattern with pathType Prefix', route({ path: '/a*' }),
      '[shop/api] expose: path must be a plain path with pathType Prefix, got \'/a*\', which is a pattern: use IngressPathType.IMPLEMENTATION_SPECIFIC'],
    ['a path that is too long', route({ path: `/${'a'.repeat(1024)}`, pathType: IngressPathType.EXACT }),
      '[shop/api] expose: path must have at most 1024 characters, got 1025: use a shorter path'],
    ['empty sourceRanges', Expose.loadBalancer({ sourceRanges: [] }), '[shop/api] expose: sourceRanges is empty: list the allowed clients, such as [\'203.0.113.0/24\']'],
    ['missing sourceRanges', Expose.loadBalancer({} as any), '[shop/api] expose: sourceRanges is missing: list the allowed clients, such as [\'203.0.113.0/24\']'],
    ['an unknown port', Expose.loadBalancer({ sourceRanges: ['10.0.0.0/8'], ports: ['grpc'] }),
      '[shop/api] expose: ports[0] must be the name of a port of the Service, got \'grpc\': use some of http'],
    ['two Ingresses with the same name', Expose.several([ingress(), ingress({ host: 'admin.example.com' })]), '[shop/api] expose: a second Ingress is called \'api\': give one of them another name'],
    ['an empty list', Expose.several([]), '[shop/api] expose is an empty list: add an exposure such as Expose.ingress(), or leave it out'],
  ])('%s is rejected', (_, expose, error) => {
    expect(() => aWebApp(aChart(), { expose })).toThrow(new Error(error));
  });

  test('two routes with the same host and path are rejected', () => {
    const chart = aChart();
    aWebApp(chart, { expose: route() });
    aWebApp(chart, { expose: route() }, 'other');
    expect(() => objectsOf(chart)).toThrow('the address \'shop.example.com/ (Prefix, the Gateway main)\' is one that an HTTPRoute serves for it, and that an HTTPRoute serves for shop/api');
  });
});
