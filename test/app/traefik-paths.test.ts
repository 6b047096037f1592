import { Expose, IngressController, IngressPathType, PlainHttp, Tls } from '../../lib';
import { aChart, aWebApp, objectOf, objectsOf } from '../given';

const PRIORITY = 'traefik.ingress.kubernetes.io/router.priority';
const host = 'shop.example.com';
const exposed = (options: object) => ({
  expose: Expose.ingress({ host, controller: IngressController.traefik(), tls: Tls.certManager('acme'), ...options }),
});

/** A model of Traefik: it compares a prefix by characters, and the longest rule wins unless there is a priority. */
function serviceFor(objects: any[], request: string): string | undefined {
  const routers = objects.filter(({ kind }) => kind === 'Ingress').flatMap(({ metadata, spec }) =>
    spec.rules[0].http.paths.map(({ path, pathType, backend }) => {
      const rule = `Host(\`${host}\`) && ${pathType === 'Exact' ? 'Path' : 'PathPrefix'}(\`${path}\`)`;
      const matches = pathType === 'Exact' ? request === path : request.startsWith(path);
      return { matches, priority: Number(metadata.annotations[PRIORITY] ?? rule.length), ...backend.service };
    }));
  return routers.filter(({ matches }) => matches).sort((a, b) => b.priority - a.priority)[0]?.name;
}

describe('a path of an Ingress on Traefik', () => {
  const chart = aChart();
  aWebApp(chart, exposed({ path: '/api', additionalPaths: ['/ws', '/admin/reports'] }));
  aWebApp(chart, exposed({ path: '/api/v2', tls: Tls.fromSecret('api-tls') }), 'next');
  aWebApp(chart, exposed({ path: '/admin', tls: Tls.fromSecret('api-tls') }), 'admin');
  aWebApp(chart, exposed({ tls: Tls.fromSecret('api-tls') }), 'site');

  test.each([
    ['/api', 'api'], ['/api/', 'api'], ['/api/orders', 'api'], ['/api-internal', 'site'], ['/ws', 'api'],
    ['/wsdl', 'site'], ['/api/v2', 'next'], ['/api/v2/orders', 'next'], ['/api/v20', 'api'], ['/admin', 'admin'],
    ['/admin/reports', 'api'], ['/admin/reports/1', 'api'], ['/administrator', 'site'], ['/', 'site'],
  ])('matches whole elements: %s points to %s', (request, service) => {
    expect(serviceFor(objectsOf(chart), request)).toBe(service);
  });

  test('has the same middlewares for the path itself, and one Certificate', () => {
    const annotations = { 'traefik.ingress.kubernetes.io/router.middlewares': 'shop-login@kubernetescrd' };
    const app = aWebApp(aChart(), exposed({ path: '/api', stripPrefix: true, plainHttp: PlainHttp.DENY, annotations }));
    const [main, exact] = ['api', 'api-exact'].map((name) => objectOf(app, 'Ingress', name));
    const keysOf = ({ metadata }, pattern: RegExp) =>
      Object.entries(metadata.annotations).filter(([key]) => pattern.test(key));

    expect(keysOf(exact, /middlewares|entrypoints/)).toEqual(keysOf(main, /middlewares|entrypoints/));
    expect(keysOf(exact, /middlewares/)[0][1]).toMatch(/shop-login.*strip-prefix/);
    expect([main, exact].map((one) => keysOf(one, /cert-manager/).length)).toEqual([1, 0]);
    expect(exact.spec.tls).toEqual(main.spec.tls);
  });

  test.each([
    {}, { path: '/api/' }, { path: '/api', pathType: IngressPathType.EXACT },
    { path: '/api', controller: IngressController.nginx() },
  ])('needs no second Ingress with %#', (options) => {
    expect(objectsOf(aWebApp(aChart(), exposed(options))).filter(({ kind }) => kind === 'Ingress')).toHaveLength(1);
  });
});
