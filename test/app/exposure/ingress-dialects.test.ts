import { Chart, Duration, Size } from 'cdk8s';
import {
  AppProtocol, BackendTls, ClusterProfile, Exposure, Health, IngressController, IngressExposure, IngressPathType, PatternDefaults, Peer, PlainHttp,
  Port, Tls, TlsCertificate,
} from '../../../lib';
import { aChart, aLenientChart, aStatefulApp, aWebApp, objectsOf } from '../../given';
import { AppProps, HOST, aChartOn, anIngress, annotationsOf, exposed, openPorts, specOf, warningsOf } from './given';

const cidrs = ['10.0.0.0/24'];
const [traefik, nginx, alb, gke, openShift] = [
  IngressController.traefik(), IngressController.nginx(), IngressController.awsAlb({ cidrs }), IngressController.gke(), IngressController.openShift(),
];
const [TRAEFIK, NGINX, ALB] = ['traefik', 'nginx', 'alb'].map((name) => `${name}.ingress.kubernetes.io/`);
const HTTPS: AppProps = { service: { appProtocol: AppProtocol.HTTPS } };
const GRPC: AppProps = { service: { appProtocol: AppProtocol.GRPC }, health: Health.grpc() };
const STICKY: AppProps = { service: { sessionAffinityTimeout: Duration.hours(1) } };
const MANAGEMENT: AppProps = { ports: [Port.http('management', 9000)], health: Health.http('/ready', '/live', { port: 9000 }) };
const timeout = Duration.minutes(5);
const backendTls = BackendTls.fromSecret('api-ca', 'api.shop.svc');
const redirectFrom = ['old.example.com'];
type Row = [what: string, options: Partial<IngressExposure>, props: AppProps, expected: object];
const pathOf = (spec: any, rule = 0) => spec.rules[rule].http.paths[0];

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

describe('an Ingress of Traefik', () => {
  test.each<Row>([
    ['redirects to HTTPS', {}, {}, { 'router.middlewares': 'shop-api-https@kubernetescrd' }],
    ['serves only HTTPS', { plainHttp: PlainHttp.DENY }, {}, { 'router.entrypoints': 'websecure' }],
    ['uses another entry point', { controller: IngressController.traefik('edge', { httpsEntryPoint: 'https' }), plainHttp: PlainHttp.DENY },
      {}, { 'router.entrypoints': 'https' }],
    ['keeps the entry points of the user', { annotations: { [`${TRAEFIK}router.entrypoints`]: 'a,b' } }, {}, { 'router.entrypoints': 'a,b' }],
    ['serves HTTP without a certificate', { tls: Tls.none() }, {}, {}],
    ['serves HTTP if allowed', { plainHttp: PlainHttp.ALLOW }, {}, {}],
    ['redirects before the middlewares of the user, and rewrites after them',
      { plainHttp: PlainHttp.REDIRECT, path: '/api', stripPrefix: true, annotations: { [`${TRAEFIK}router.middlewares`]: 'auth@file' } }, {},
      { 'router.middlewares': 'shop-api-https@kubernetescrd,auth@file,shop-api-strip-prefix@kubernetescrd' }],
    ['supports safe naming', { controller: IngressController.traefik('edge', { safeNaming: true }), tls: Tls.none(), maxBodySize: Size.mebibytes(1) }, {},
      { 'router.middlewares': 'shop_api-body-size@kubernetescrd' }],
  ])('%s', (_, options, props, expected) => {
    expect(annotationsOf(exposed(anIngress(traefik, options), props), 'Ingress', TRAEFIK)).toEqual(expected);
  });

  test.each<Row>([
    ['HTTP', {}, {}, {}],
    ['HTTP on port 443', {}, { service: { port: 443 } }, { serversscheme: 'http' }],
    ['gRPC', {}, GRPC, { serversscheme: 'h2c' }],
    ['HTTPS', { backendTls }, HTTPS, { serversscheme: 'https', serverstransport: 'shop-api@kubernetescrd' }],
    ['sticky sessions', {}, STICKY, { 'sticky.cookie': 'true', 'sticky.cookie.maxage': '3600', 'sticky.cookie.httponly': 'true', 'sticky.cookie.secure': 'true' }],
  ])('annotates the Service for %s', (_, options, props, expected) => {
    expect(annotationsOf(exposed(anIngress(traefik, options), props), 'Service', `${TRAEFIK}service.`)).toEqual(expected);
  });

  test('has a ServersTransport with the CA and the timeout', () => {
    expect(specOf(exposed(anIngress(traefik, { backendTls, timeout }), HTTPS), 'ServersTransport'))
      .toEqual({ serverName: 'api.shop.svc', rootCAs: [{ secret: 'api-ca' }], forwardingTimeouts: { responseHeaderTimeout: '300s' } });
  });

  test('gets a Service of its own only for a port that needs other annotations', () => {
    const chart = aChart();
    const app = aWebApp(chart, { expose: anIngress(traefik), ports: [Port.grpc('rpc', 9000), Port.http('admin', 9090)] });
    ['rpc', 'admin'].forEach((name) => new Exposure(chart, name, { target: app.port(name), expose: anIngress(traefik, { name, host: `${name}.example.com` }) }));
    expect(['api', 'rpc', 'admin'].map((name) => pathOf(specOf(chart, 'Ingress', name)).backend.service.name)).toEqual(['api', 'rpc-ingress', 'api']);
    expect(['api', 'rpc-ingress'].map((name) => annotationsOf(chart, 'Service', TRAEFIK, name))).toEqual([{}, { 'service.serversscheme': 'h2c' }]);
    expect(specOf(chart, 'Service', 'rpc-ingress')).toMatchObject({ selector: specOf(chart, 'Service').selector, ports: [{ port: 9000, targetPort: 'rpc' }] });
  });

  test('redirects other hosts, with one certificate for all', () => {
    const chart = exposed(anIngress(traefik, { redirectFrom, tls: Tls.certManager('letsencrypt') }));
    const { regex, replacement } = specOf(chart, 'Middleware', 'api-redirect').redirectRegex;
    expect('http://old.example.com/a?b=http://c'.replace(new RegExp(regex), replacement)).toBe(`https://${HOST}/a?b=http://c`);
    expect(specOf(chart, 'Ingress').tls).toEqual([{ hosts: [HOST, ...redirectFrom], secretName: 'api-tls' }]);
    expect(annotationsOf(chart, 'Ingress', TRAEFIK, 'api-redirect')).toEqual({ 'router.middlewares': 'shop-api-redirect@kubernetescrd' });
  });
});

describe('an Ingress of ingress-nginx', () => {
  test.each<Row>([
    ['HTTP', {}, {}, {}],
    ['gRPC', {}, GRPC, { 'backend-protocol': 'GRPC' }],
    ['the protocol of the user', { annotations: { [`${NGINX}backend-protocol`]: 'GRPCS' } }, HTTPS, { 'backend-protocol': 'GRPCS' }],
    ['HTTPS', { backendTls }, HTTPS,
      { 'backend-protocol': 'HTTPS', 'proxy-ssl-secret': 'shop/api-ca', 'proxy-ssl-verify': 'on', 'proxy-ssl-name': 'api.shop.svc', 'proxy-ssl-server-name': 'on' }],
    ['sticky sessions', {}, STICKY,
      { 'affinity': 'cookie', 'affinity-mode': 'persistent', 'session-cookie-name': 'api-affinity', 'session-cookie-max-age': '3600', 'session-cookie-path': '/' }],
    ['uploads', { timeout, maxBodySize: Size.mebibytes(50) }, {}, { 'proxy-read-timeout': '300', 'proxy-send-timeout': '300', 'proxy-body-size': '51200k' }],
    ['plain HTTP', { plainHttp: PlainHttp.ALLOW }, {}, { 'ssl-redirect': 'false' }],
    ['a redirect from www', { redirectFrom: [`www.${HOST}`] }, {}, { 'from-to-www-redirect': 'true' }],
  ])('has the annotations for %s', (_, options, props, expected) => {
    expect(annotationsOf(exposed(anIngress(nginx, options), props), 'Ingress', NGINX)).toEqual(expected);
  });

  test.each([['api', ['/', '/a', '/v1.01', '/v1x0']], ['api-redirect', [`https://${HOST}/v1.0`, `https://${HOST}/v1.0/a`, '/v1.01', '/v1x0']]])('rewrites only its own paths: %s', (name, expected) => {
    const chart = exposed(anIngress(nginx, { path: '/v1.0', stripPrefix: true, redirectFrom }));
    const [pattern, target] = [new RegExp(`^${pathOf(specOf(chart, 'Ingress', name)).path}`), annotationsOf(chart, 'Ingress', NGINX, name)['rewrite-target']];
    expect(['/v1.0', '/v1.0/a', '/v1.01', '/v1x0'].map((path) => path.replace(pattern, target))).toEqual(expected);
  });
});

describe('an Ingress of an ALB', () => {
  test('has IP targets and the readiness probe, and stays internal, if only its class is known', () => {
    expect(annotationsOf(exposed(anIngress(IngressController.of('alb', Peer.cidrs(cidrs)), { tls: Tls.none() })), 'Ingress', ALB))
      .toEqual({ 'target-type': 'ip', 'healthcheck-path': '/readyz', 'healthcheck-protocol': 'HTTP', 'success-codes': '200-399' });
  });

  test.each<Row>([
    ['a public site', {}, {}, { 'scheme': 'internet-facing', 'listen-ports': '[{"HTTP":80},{"HTTPS":443}]', 'ssl-redirect': '443' }],
    ['HTTPS only', { plainHttp: PlainHttp.DENY }, HTTPS, { 'listen-ports': '[{"HTTPS":443}]', 'backend-protocol': 'HTTPS', 'healthcheck-protocol': 'HTTPS' }],
    ['gRPC', {}, GRPC, { 'backend-protocol-version': 'GRPC', 'healthcheck-path': '/grpc.health.v1.Health/Check', 'success-codes': '0' }],
    ['a probe with headers', {}, { health: Health.single('/ready', { headers: { Host: HOST } }) }, { 'success-codes': '200-499' }],
    ['sticky sessions', {}, STICKY, { 'target-group-attributes': 'stickiness.enabled=true,stickiness.lb_cookie.duration_seconds=3600' }],
    ['a timeout', { timeout, annotations: { [`${ALB}load-balancer-attributes`]: 'a=b' } }, {}, { 'load-balancer-attributes': 'idle_timeout.timeout_seconds=300,a=b' }],
    ['a group', { controller: IngressController.awsAlb({ cidrs, group: 'shop', internal: true }), path: '/api' }, {},
      { 'scheme': 'internal', 'group.name': 'shop', 'group.order': '-2' }],
  ])('has the annotations for %s', (_, options, props, expected) => {
    expect(annotationsOf(exposed(anIngress(alb, options), props), 'Ingress', ALB)).toMatchObject(expected);
  });

  test('reaches a probe on another port, but never a port behind a proxy', () => {
    const chart = exposed(anIngress(alb), MANAGEMENT);
    expect([annotationsOf(chart, 'Ingress', ALB)['healthcheck-port'], openPorts(chart)]).toEqual(['9000', [8080, 9000]]);
    const sidecars = [{ name: 'login', image: 'ghcr.io/acme/login:1.0.0', ports: [Port.http('login', 4180)] }];
    expect(openPorts(exposed(anIngress(alb), { sidecars, service: { targetPort: 'login' } }))).toEqual([4180]);
  });

  test('orders the rules of a group from the most specific one', () => {
    const controller = IngressController.awsAlb({ cidrs, group: 'shop' });
    const orders = [{ path: '/a/b' }, { path: '/a', pathType: IngressPathType.EXACT }, { path: '/a/' }, {}, { host: '*.example.com', path: '/a/b' }]
      .map((options) => Number(annotationsOf(exposed(anIngress(controller, options)), 'Ingress', ALB)['group.order']));
    expect(orders).toEqual([...new Set(orders)].sort((a, b) => a - b));
  });

  test.each<[string, Partial<IngressExposure>]>([
    ['timeout', { timeout: Duration.minutes(1) }], ['plainHttp', { tls: Tls.none() }],
    ['internal', { controller: IngressController.awsAlb({ cidrs, group: 'shop', internal: true }) }],
  ])('rejects another %s in the same group', (prop, options) => {
    const [chart, controller] = [aChart(), IngressController.awsAlb({ cidrs, group: 'shop' })];
    aWebApp(chart, { expose: anIngress(controller, { timeout }) }, 'site');
    expect(() => aWebApp(chart, { expose: anIngress(controller, { path: '/api', ...options }) }))
      .toThrow(`expose: ${prop} applies to the whole load balancer of the group 'shop', and differs from that of shop/site`);
  });

  test('repeats the probe of a StatefulApp', () => {
    const chart = aChart();
    new Exposure(chart, 'way', { target: aStatefulApp(chart), expose: anIngress(alb) });
    expect(annotationsOf(chart, 'Ingress', ALB, 'queue')['healthcheck-path']).toBe('/readyz');
  });

  test('redirects other hosts on the same load balancer', () => {
    const chart = exposed(anIngress(alb, { redirectFrom }));
    const { name, port } = pathOf(specOf(chart, 'Ingress'), 1).backend.service;
    expect([port.name, JSON.parse(annotationsOf(chart, 'Ingress', ALB)[`actions.${name}`]).redirectConfig.host]).toEqual(['use-annotation', HOST]);
  });
});

describe('an Ingress of GKE', () => {
  test('has endpoint groups, and a BackendConfig with the probe, the timeout and the affinity', () => {
    const chart = exposed(anIngress(gke, { timeout }), { ...MANAGEMENT, service: { ...STICKY.service, ...HTTPS.service } });
    expect(annotationsOf(chart, 'Service', 'cloud.google.com/'))
      .toEqual({ 'neg': '{"ingress":true}', 'backend-config': '{"default":"api-settings"}', 'app-protocols': '{"http":"HTTPS"}' });
    expect(specOf(chart, 'BackendConfig', 'api-settings')).toEqual({
      timeoutSec: 300, healthCheck: { type: 'HTTP', requestPath: '/ready', port: 9000 }, sessionAffinity: { affinityType: 'GENERATED_COOKIE', affinityCookieTtlSec: 3600 },
      connectionDraining: { drainingTimeoutSec: 60 },
    });
  });

  test('keeps WebSockets open, redirects to HTTPS, and has a managed certificate', () => {
    const chart = exposed(anIngress(gke), { service: { appProtocol: AppProtocol.WS } });
    const annotations = annotationsOf(chart, 'Ingress', 'networking.gke.io/');
    expect(specOf(chart, 'BackendConfig', 'api-settings').timeoutSec).toBe(86_400);
    expect(specOf(chart, 'FrontendConfig', annotations['v1beta1.FrontendConfig'])).toEqual({ redirectToHttps: { enabled: true } });
    expect([specOf(chart, 'ManagedCertificate', annotations['managed-certificates']).domains, specOf(chart, 'Ingress').tls]).toEqual([[HOST], undefined]);
  });

  test('keeps the BackendConfig of the user', () => {
    const chart = exposed(anIngress(gke), { service: { annotations: { 'cloud.google.com/backend-config': '{"default":"mine"}' } } });
    expect(objectsOf(chart).map(({ kind }) => kind)).not.toContain('BackendConfig');
  });

  test('selects a regional class by its annotation, and allows its proxies', () => {
    const chart = exposed(anIngress(IngressController.gke({ ingressClass: 'gce-regional-external', proxySubnet: cidrs[0] }), { tls: Tls.none() }));
    expect(annotationsOf(chart, 'Ingress')).toEqual({ 'kubernetes.io/ingress.class': 'gce-regional-external' });
    expect(specOf(chart, 'NetworkPolicy').ingress[0].from.map(({ ipBlock }: any) => ipBlock.cidr)).toEqual([...cidrs, '130.211.0.0/22', '35.191.0.0/16']);
  });
});

describe('an Ingress of OpenShift', () => {
  test.each([['edge', {}], ['reencrypt', HTTPS]])('uses the router\'s certificate with the termination %s', (termination, props) => {
    const chart = exposed(anIngress(openShift, { timeout, path: '/api', stripPrefix: true }), props);
    expect(annotationsOf(chart, 'Ingress', 'haproxy.router.openshift.io/')).toEqual({ 'route.openshift.io/termination': termination, 'timeout': '300s', 'rewrite-target': '/' });
    expect(specOf(chart, 'Ingress')).not.toHaveProperty('tls');
  });

  test('verifies the pods by the CA of backendTls, or by the service CA', () => {
    const chart = exposed(anIngress(openShift, { backendTls }), HTTPS);
    expect(annotationsOf(chart, 'Ingress', 'route.openshift.io/')).toEqual({ 'termination': 'reencrypt', 'destination-ca-certificate-secret': 'api-ca' });
    const annotations = { 'service.beta.openshift.io/serving-cert-secret-name': 'api-tls' };
    expect([chart, exposed(anIngress(openShift), { service: { ...HTTPS.service, annotations } })].flatMap(warningsOf)).toEqual([]);
    expect(() => exposed(anIngress(openShift, { backendTls: BackendTls.unverified() }), HTTPS)).toThrow('use BackendTls.fromSecret()');
  });
});

describe('the ingress controller of a cluster profile', () => {
  test.each([
    ['k3s', undefined, '"kube-system"'], ['k3s', traefik, '"kube-system"'], ['k3s', IngressController.traefik('edge'), '"edge"'], ['k3s', nginx, '"ingress-nginx"'],
    ['openShift', undefined, 'policy-group.network.openshift.io/ingress'], ['gkeAutopilot', undefined, '35.191.0.0/16'], ['eksAutoMode', undefined, '10.0.0.0/8'],
  ] as const)('applies unless the Ingress names another: %s, case %#', (profile, controller, source) => {
    expect(JSON.stringify(specOf(exposed(anIngress(controller), {}, aChartOn(ClusterProfile[profile]())), 'NetworkPolicy').ingress)).toContain(source);
  });

  test('is explained', () => {
    const chart = exposed(anIngress(undefined), {}, aChartOn(ClusterProfile.k3s()));
    expect(PatternDefaults.explain(chart).values).toContainEqual(expect.objectContaining({ prop: 'expose.controller', fact: 'ingressController' }));
  });
});

describe('two apps of one host', () => {
  const both = (controller: IngressController, tls: Tls, chart = aLenientChart()) => {
    aWebApp(chart, { expose: anIngress(controller, { tls }) }, 'site');
    return exposed(anIngress(controller, { tls, path: '/api' }), {}, chart);
  };

  test('share a TlsCertificate', () => {
    const chart = aChart();
    both(nginx, new TlsCertificate(chart, 'shop-tls', { issuer: 'acme', issuerKind: 'Issuer', dnsNames: ['*.example.com'] }).tls, chart);
    expect(specOf(chart, 'Certificate', 'shop-tls'))
      .toEqual({ secretName: 'shop-tls', dnsNames: ['*.example.com'], issuerRef: { name: 'acme', kind: 'Issuer', group: 'cert-manager.io' } });
    expect(['site', 'api'].map((name) => specOf(chart, 'Ingress', name).tls[0].secretName)).toEqual(['shop-tls', 'shop-tls']);
    expect([annotationsOf(chart, 'Ingress'), warningsOf(chart)]).toEqual([{}, []]);
  });

  test('get a warning for two certificates or two load balancers', () => {
    expect([both(nginx, Tls.certManager('acme')), ...[alb, gke, IngressController.awsAlb({ cidrs, group: 'shop' })].map((one) => both(one, Tls.none()))].map(warningsOf))
      .toEqual([...['share a TlsCertificate', 'set group', 'use Expose.gateway()'].map((text) => [expect.stringContaining(text)]), []]);
  });

  test('get a warning for two namespaces on OpenShift', () => {
    const inTwoNamespaces = (controller: IngressController) => {
      const chart = aLenientChart();
      aWebApp(new Chart(chart.node.root, 'site', { namespace: 'site' }), { expose: anIngress(controller) });
      return exposed(anIngress(controller, { path: '/api' }), {}, chart);
    };
    expect([inTwoNamespaces(openShift), inTwoNamespaces(nginx), both(openShift, Tls.none())].map(warningsOf))
      .toEqual([[expect.stringContaining('InterNamespaceAllowed')], [], []]);
  });

  test('need the group in the IngressClassParams of EKS Auto Mode', () => {
    const inGroup = (group?: string) => both(IngressController.awsAlb({ cidrs, group }), Tls.none(), aChartOn(ClusterProfile.eksAutoMode()));

    expect(warningsOf(inGroup())).toEqual([expect.stringContaining('group.name in the IngressClassParams')]);
    expect(() => inGroup('shop')).toThrow('group.name in the IngressClassParams');
  });
});

describe('what a controller can\'t do causes a warning', () => {
  const other = IngressController.of('haproxy', Peer.pods({ app: 'haproxy' }));
  test.each<[string, IngressController, Partial<IngressExposure>, AppProps]>([
    ['gRPC only with TLS', nginx, { tls: Tls.none() }, GRPC],
    ['only from an HTTPS listener', alb, { tls: Tls.none() }, GRPC],
    ['ignores the TLS Secret', alb, { tls: Tls.certManager('acme') }, {}],
    ['can\'t use gRPC', gke, {}, GRPC],
    ['without a wildcard', gke, { host: '*.example.com' }, {}],
    ['no Route for pathType Exact', openShift, { pathType: IngressPathType.EXACT }, {}],
  ])('is an error if it can\'t work: %s', (text, controller, options, props) => {
    expect(() => exposed(anIngress(controller, options), props)).toThrow(text);
  });

  test.each<[string, IngressController, Partial<IngressExposure>, AppProps]>([
    ['has no effect on requests', other, {}, STICKY],
    ['may send HTTP/1.1 without TLS', other, {}, HTTPS],
    ['against its IP address', traefik, {}, HTTPS],
    ['without TLS too', traefik, { annotations: { [`${TRAEFIK}router.middlewares`]: 'a@file' } }, {}],
    ['all private addresses', IngressController.awsAlb(), {}, {}],
    ['GET / must return status 200', gke, {}, { health: Health.exec(['live'], ['ready']) }],
    ['status 503', openShift, {}, HTTPS],
    ['WildcardsAllowed', openShift, { host: '*.example.com' }, {}],
    ['doesn\'t accept HTTP/2', openShift, {}, GRPC],
  ])('%s', (text, controller, options, props) => {
    expect(warningsOf(exposed(anIngress(controller, options), props))).toContainEqual(expect.stringContaining(text));
  });

  test.each([['auth-type', 'oidc'], ['waf-acl-id', 'a']])('%s: %s is an error only in EKS Auto Mode', (key, value) => {
    const on = (profile: ClusterProfile) => exposed(anIngress(alb, { annotations: { [ALB + key]: value } }), {}, aChartOn(profile));

    expect(() => on(ClusterProfile.eksAutoMode())).toThrow(`doesn't support the annotation ${ALB}${key}`);
    expect(warningsOf(on(ClusterProfile.eks()))).toEqual([]);
  });

  test('but not auth-type: cognito in EKS Auto Mode', () => {
    const expose = anIngress(alb, { annotations: { [`${ALB}auth-type`]: 'cognito' } });

    expect(warningsOf(exposed(expose, {}, aChartOn(ClusterProfile.eksAutoMode())))).toEqual([]);
  });

  test('but not a plain app', () => {
    expect([traefik, nginx, alb, gke, openShift, other].flatMap((controller) => warningsOf(exposed(anIngress(controller))))).toEqual([]);
  });
});
