import { App, Chart, Duration, Size } from 'cdk8s';
import {
  AppProtocol, BackendTls, Expose, ExternalTrafficPolicy, GatewayController, GatewayExposure, IngressController, Peer, PlainHttp, Tls, TlsCertificate,
} from '../../lib';
import { HOST, aRoute, anIngress } from '../app/exposure/given';
import { Row, app, expose, testRejected } from './table';

const main = { gateway: 'main', controller: GatewayController.envoyGateway() };
const route = (more: Partial<GatewayExposure>) => app({ expose: aRoute(main.controller, more) });
const withTls = (exposure: Expose) => app({ expose: exposure, service: { appProtocol: AppProtocol.HTTPS } });
const certificate = (chart: Chart, more: object = {}) => new TlsCertificate(chart, 'tls', { issuer: 'acme', dnsNames: ['*.example.com'], ...more });
const ofApp = (rows: Row[]) => rows.map(([what, build, error]): Row => [what, build, `[shop/api] expose: ${error}`]);
const timeout = Duration.minutes(5);
const sourceRanges = ['10.0.0.0/8'];
const UNAVAILABLE = 'leave it out, and use the controller\'s annotations or Expose.gateway()';

testRejected('invalid options of an Ingress', ofApp([
  ['no controller', expose({ controller: undefined }), 'controller is missing: use a factory such as IngressController.traefik(), or set ingressController in the ClusterProfile'],
  ['a timeout for an unknown controller', expose({ timeout, controller: IngressController.of('kong', Peer.pods({})) }),
    `timeout isn't available for an unknown ingress controller: ${UNAVAILABLE}`],
  ['a body size on GKE', expose({ maxBodySize: Size.mebibytes(1), controller: IngressController.gke() }), `maxBodySize isn't available for GKE's load balancer: ${UNAVAILABLE}`],
  ['a timeout of 0', expose({ timeout: Duration.seconds(0) }), 'timeout in seconds must be a whole number from 1 to 86400, got 0'],
  ['a long timeout of an ALB', expose({ timeout: Duration.hours(2), controller: IngressController.awsAlb() }),
    'the timeout of an ALB in seconds must be a whole number from 1 to 4000, got 7200'],
  ['an annotation that contradicts a prop', expose({ timeout, controller: IngressController.openShift(), annotations: { 'haproxy.router.openshift.io/timeout': '1m' } }),
    'timeout sets the annotation haproxy.router.openshift.io/timeout to \'300s\', got \'1m\' as well: leave one of them out'],
  ['plainHttp without TLS', expose({ plainHttp: PlainHttp.DENY }), 'plainHttp is \'deny\', but tls is Tls.none(): give the Ingress a certificate, or leave plainHttp out'],
  ['a redirect to itself', expose({ redirectFrom: [HOST] }), `host and redirectFrom have '${HOST}' twice: leave one of them out`],
  ['a redirect from a wildcard', expose({ redirectFrom: ['*.example.com'] }), 'redirectFrom can\'t redirect from or to a wildcard, got \'*.example.com\': name each host'],
  ['stripPrefix without a path', expose({ stripPrefix: true }),
    'stripPrefix needs a path such as \'/api\' with pathType Prefix, got \'/\' with Prefix: set path, or leave stripPrefix out'],
  ['backendTls for plain HTTP', expose({ backendTls: BackendTls.unverified() }),
    'backendTls needs a port with TLS, got the appProtocol \'http\': use AppProtocol.HTTPS, or leave backendTls out'],
  ['verification by a cloud load balancer', withTls(anIngress(IngressController.gke(), { backendTls: BackendTls.publicCa(HOST) })),
    'GKE\'s load balancer doesn\'t verify the certificates of pods: use BackendTls.unverified(), or leave backendTls out'],
  ['a Middleware without a namespace', () => expose({ tls: Tls.fromController(), plainHttp: PlainHttp.REDIRECT })(new Chart(new App(), 'shop')),
    'plainHttp needs a Middleware, which Traefik finds by its namespace, but the chart has none: set the namespace of the chart'],
  ['a list of entry points', expose({ controller: IngressController.traefik('edge', { httpsEntryPoint: 'a b' }) }),
    'controller.httpsEntryPoint must be a name such as \'websecure\', got \'a b\''],
  ['an internal class without its subnet', expose({ controller: IngressController.gke({ ingressClass: 'gce-internal' }) }),
    'the class gce-internal connects from a proxy-only subnet: set proxySubnet'],
  ...['example.com', 'a.b.example.com'].map((host): Row => [`a wildcard certificate for ${host}`, (chart) => expose({ redirectFrom: [host], tls: certificate(chart).tls })(chart),
    `the certificate shop/tls isn't valid for '${host}': add the host to its dnsNames`]),
  ['a certificate of another namespace', expose({ tls: certificate(new Chart(new App(), 'other', { namespace: 'other' })).tls }),
    'tls is a certificate of the namespace \'other\', which an Ingress in \'shop\' can\'t read: create one in each namespace'],
]));

testRejected('invalid routes and load balancers', ofApp([
  ['a redirect without the HTTPS listener', route({ listener: undefined, redirectListener: 'http' }), 'redirectListener \'http\' would also serve the app: set listener to the name of the HTTPS listener'],
  ['a duplicate header', route({ responseHeaders: { A: '1', a: '2' } }), 'responseHeaders has \'a\' twice: leave one of them out'],
  ['a credential in a header', route({ requestHeaders: { Authorization: 'Bearer a' } }),
    'requestHeaders: Authorization would put a credential into the YAML: use a policy of the gateway that reads a Secret'],
  ['an unverified BackendTLSPolicy', withTls(aRoute(main.controller, { backendTls: BackendTls.unverified() })),
    'a BackendTLSPolicy always verifies the certificate, got BackendTls.unverified(): use BackendTls.fromConfigMap()'],
  ['a GRPCRoute to HTTP/1.1', app({ expose: Expose.grpcRoute({ ...main, host: HOST }) }),
    'a GRPCRoute needs a port with HTTP/2, got the appProtocol \'http\': set service.appProtocol to AppProtocol.GRPC, or use an Exposure for a Port.grpc()'],
  ['a path as a gRPC service', withTls(Expose.grpcRoute({ ...main, host: HOST, services: ['/a'] })),
    'services[0] must be a service such as \'shop.v1.Orders\' or a method such as \'shop.v1.Orders/Get\', got \'/a\''],
  ['a GRPCRoute on GKE', withTls(Expose.grpcRoute({ ...main, host: HOST, controller: GatewayController.gke() })), 'GKE\'s load balancer doesn\'t support GRPCRoute: use Expose.gateway()'],
  ['a TCPRoute without a listener', app({ expose: Expose.tcpRoute(main) }), 'listener is missing: a TCPRoute gets all traffic of a listener, so name one'],
  ['a UDPRoute to TCP', app({ expose: Expose.udpRoute({ ...main, listener: 'dns' }) }),
    'a UDPRoute can\'t forward to the TCP port \'http\': use Expose.tcpRoute(), or an Exposure for another port'],
  ['a TLSRoute to plain HTTP', app({ expose: Expose.tlsRoute({ ...main, host: HOST }) }),
    'a TLSRoute passes TLS through to the pods, got the appProtocol \'http\': use AppProtocol.HTTPS, or Expose.gateway()'],
  ['an internal load balancer of an unknown cloud', app({ expose: Expose.loadBalancer({ sourceRanges, internal: true }) }),
    'internal needs the annotation of a cloud, and none is known for this load balancer: set loadBalancerController in the ClusterProfile, or use annotations instead'],
  ['the traffic policy Cluster without a peer', app({ expose: Expose.loadBalancer({ sourceRanges, externalTrafficPolicy: ExternalTrafficPolicy.CLUSTER }) }),
    'with externalTrafficPolicy Cluster the pods see the addresses of nodes, which the NetworkPolicy must allow: set peer'],
  ['an HTTPRoute to a TCP app', app({ expose: aRoute(main.controller), service: { appProtocol: AppProtocol.TCP } }),
    'an Ingress or an HTTPRoute forwards only HTTP, got the appProtocol \'tcp\': use Expose.loadBalancer() or Expose.tcpRoute()'],
  ['node port 0', app({ expose: Expose.nodePort({ peer: Peer.anywhere(), nodePort: 0 }) }), 'nodePort must be a port from 1 to 65535, got 0'],
]));

testRejected('an invalid TlsCertificate', [
  ['no name', (chart) => certificate(chart, { dnsNames: [] }), '[shop/tls] dnsNames is empty: list the host names, such as [\'shop.example.com\']'],
  ['an unknown kind', (chart) => certificate(chart, { issuerKind: 'issuer' }), '[shop/tls] issuerKind must be one of ClusterIssuer, Issuer, got \'issuer\''],
]);
