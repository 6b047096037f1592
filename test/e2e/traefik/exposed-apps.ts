import { join } from 'path';
import { ApiObject, Chart, Duration, Size } from 'cdk8s';
import {
  AppSecret, BackendTls, ClusterProfile, Expose, Exposure, FileSource, GatewayController, IngressController, PatternApp, PatternDefaults, PlainHttp,
  Port, StatelessWebApp, StaticSite, Tls,
} from '../../../lib';
import { NAMESPACE } from '../helpers/cluster';

export const hostOf = (name: string): string => `${name}.${NAMESPACE}.test`;
export const SECRET = 'wildcard';

const tls = Tls.fromSecret(SECRET);
const backendTls = BackendTls.fromSecret(SECRET, hostOf('pods'));
const route = { gateway: 'main', listener: 'https' };
const named = (name: string) => ({ name, host: hostOf(name) });

/** An app with three protocols and a site, behind Ingresses and routes of Traefik. */
export function exposedApps(release: string): string {
  const app = new PatternApp();
  const cluster = ClusterProfile.of({ ingressController: IngressController.traefik(), gatewayController: GatewayController.traefik() });
  PatternDefaults.of(app).set({ cluster, strict: false });
  const chart = new Chart(app, 'exposed', { namespace: NAMESPACE });
  createGateway(chart);
  createEcho(chart);
  new StaticSite(chart, 'site', {
    image: 'ghcr.io/cdk8s-patterns/shop-frontend:1.0.0', folder: '/srv/shop/html', basePath: '/docs', accessLog: true,
    metadata: { podAnnotations: { release } },
    expose: Expose.ingress({ host: hostOf('shop'), path: '/docs', tls }),
  });
  return app.synthYaml();
}

function createEcho(chart: Chart): void {
  const echo = new StatelessWebApp(chart, 'echo', {
    image: 'ghcr.io/cdk8s-patterns/shop-api:1.0.0',
    command: ['node', '/srv/echo.js'],
    files: { '/srv/echo.js': FileSource.local(join(__dirname, 'echo.js')), '/etc/tls': FileSource.secretFolder(AppSecret.existing(SECRET, ['tls.crt', 'tls.key'])) },
    port: 8080,
    ports: [Port.https('secure', 8443), Port.grpc('rpc', 9000)],
    service: { sessionAffinityTimeout: Duration.hours(1) },
    expose: Expose.several([
      Expose.ingress({ host: hostOf('shop'), tls, redirectFrom: [hostOf('www')] }),
      Expose.ingress({
        ...named('limits'), tls, path: '/api', stripPrefix: true, plainHttp: PlainHttp.REDIRECT, timeout: Duration.seconds(4), maxBodySize: Size.kibibytes(1),
      }),
      Expose.gateway({
        ...route, ...named('route'), path: '/api', stripPrefix: true, redirectListener: 'http', redirectFrom: [hostOf('old')], timeout: Duration.minutes(1),
        requestHeaders: { 'X-Tenant': 'acme' }, responseHeaders: { 'Strict-Transport-Security': 'max-age=60' },
      }),
    ]),
  });
  new Exposure(chart, 'secure', {
    target: echo.port('secure'),
    expose: Expose.several([
      Expose.ingress({ ...named('secure'), tls, backendTls }),
      Expose.ingress({ ...named('wrong-name'), tls, backendTls: BackendTls.fromSecret(SECRET, 'other.test') }),
      Expose.gateway({ ...route, ...named('secure-route'), backendTls }),
      Expose.tlsRoute({ gateway: 'passthrough', ...named('passthrough') }),
    ]),
  });
  new Exposure(chart, 'rpc', {
    target: echo.port('rpc'),
    expose: Expose.several([Expose.ingress({ ...named('rpc'), tls }), Expose.grpcRoute({ ...route, ...named('rpc-route'), services: ['shop.Orders'] })]),
  });
}

function createGateway(chart: Chart): void {
  const gateways = {
    main: [{ name: 'http', protocol: 'HTTP', port: 80 }, { name: 'https', protocol: 'HTTPS', port: 443, tls: { certificateRefs: [{ name: SECRET }] } }],
    passthrough: [{ name: 'tls', protocol: 'TLS', port: 443, hostname: hostOf('passthrough'), tls: { mode: 'Passthrough' } }],
  };
  Object.entries(gateways).forEach(([name, listeners]) =>
    new ApiObject(chart, name, { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'Gateway', metadata: { name }, spec: { gatewayClassName: 'traefik', listeners } }));
}
