import { Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, Health, IngressController, IngressExposure, MessageBroker, PatternDefaults, PostgresImage, PostgresVersion, Probe,
  ProbeOptions, StaticSite, Tls,
} from '../../lib';
import { aChart, aDatabase, aWebApp, objectOf, objectsOf, printed, rabbitmq } from '../given';

const warn = jest.spyOn(console, 'warn').mockImplementation();
beforeEach(() => warn.mockClear());

function ingressOf(given: Partial<IngressExposure>): any {
  const expose = Expose.ingress({ host: 'shop.example.com', controller: IngressController.traefik(), tls: Tls.none(), ...given });
  return objectOf(aWebApp(aChart(), { expose }), 'Ingress', 'api');
}

test('an Ingress can repeat its class in the legacy annotation', () => {
  const annotations = { 'kubernetes.io/ingress.class': 'traefik' };

  expect(ingressOf({ annotations })).toMatchObject({ metadata: { annotations }, spec: { ingressClassName: 'traefik' } });
});

describe('a likely mistake that a release accepted is rendered as in that release, with a warning', () => {
  test.each(['/api(/|$)(.*)', '/v1/.*', '/*', '/a#b'])('the Ingress path %s without a pathType', (path) => {
    expect(ingressOf({ path }).spec.rules[0].http.paths).toMatchObject([{ path, pathType: 'Prefix' }]);
    expect(warn.mock.calls).toEqual([[
      printed(`[shop/api] expose: path '${path}' is a pattern, which an ingress controller may reject or match literally with pathType Prefix: use IngressPathType.IMPLEMENTATION_SPECIFIC`, 'path-is-pattern'),
    ]]);
  });

  test.each([Tls.certManager('a'), Tls.none()])('an issuer in the annotations that contradicts %j', (tls) => {
    const annotations = { 'cert-manager.io/cluster-issuer': 'b' };

    expect(ingressOf({ tls, annotations }).metadata.annotations).toMatchObject(annotations);
    expect(warn.mock.calls).toEqual([[
      printed('[shop/api] expose: the annotation cert-manager.io/cluster-issuer contradicts tls, got \'b\': use Tls.certManager(), or Tls.fromSecret() with the Secret that cert-manager creates', 'issuer-annotation-conflict'),
    ]]);
  });

  test.each([{ replicas: 1 }, { autoscaling: { minReplicas: 1, maxReplicas: 5 } }])('a maxUnavailable above 1 with %j', (scale) => {
    const app = aWebApp(aChart(), { ...scale, maxUnavailable: 5, resources: { cpu: '1' } });

    expect(objectOf(app, 'PodDisruptionBudget', 'api').spec.maxUnavailable).toBe(5);
    expect(warn).toHaveBeenCalledWith(
      printed('[shop/api] maxUnavailable is 5, so a node drain can evict all pods while there are at most 5: leave it out, or use more pods', 'drain-evicts-all-pods'));
  });

  test('a $(NAME) that only a sidecar defines', () => {
    const app = aWebApp(aChart(), { env: { URL: '$(HOST)' }, sidecars: [{ name: 'a', sharesAll: true, env: { HOST: 'a' } }] });

    expect(objectOf(app, 'Deployment', 'api').spec.template.spec.containers[0].env).toContainEqual({ name: 'URL', value: '$(HOST)' });
    expect(warn.mock.calls).toEqual([[expect.stringContaining('the container \'api\' refers to $(HOST)')]]);
  });

  test('a dead-letter exchange that no account may declare', () => {
    const engine = rabbitmq({
      virtualHosts: [{ name: 'v', queues: [{ name: 'q', deadLetterExchange: 'x' }] }],
      access: [{ account: 'events', permissions: [{ virtualHost: 'v', configure: '^$', read: '.*', write: '.*' }] }],
    });
    objectsOf(new MessageBroker(aChart(), 'events', { engine, storage: { size: Size.gibibytes(10) } }));

    expect(warn.mock.calls).toEqual([[expect.stringContaining('no account may declare it either')]]);
  });

  test('a prop of a web app for a StaticSite', () => {
    const props = { image: 'ghcr.io/acme/site:1', env: { TZ: 'UTC' } };
    const site = new StaticSite(aChart(), 'site', props);

    expect(objectOf(site, 'Deployment', 'site').spec.template.spec.containers[0].env).toContainEqual({ name: 'TZ', value: 'UTC' });
    expect(warn.mock.calls).toEqual([[expect.stringContaining('unknown prop \'env\' is passed on')]]);
  });

  test('an image of another minor version', () => {
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.of('17.12'), image: PostgresImage.percona(PostgresVersion.of('17.11')) });

    expect(objectOf(aDatabase(aChart(), { engine }), 'StatefulSet', 'orders').spec.template.spec.containers[0].image).toContain(':17.11');
    expect(warn).toHaveBeenCalledWith(
      printed('[shop/orders] the image is PostgreSQL 17.11, and the version is \'17.12\': leave the image out, or give both the same version', 'image-version-mismatch'));
  });

  test.each([8080, 9090])('the port %d of a probe that runs a command', (port) => {
    const render = (options: ProbeOptions) => objectsOf(aWebApp(aChart(), { health: Health.of({ liveness: Probe.exec(['check'], options) }) }));

    expect(render({ port })).toEqual(render({}));
    expect(warn).toHaveBeenCalledWith(printed(`[shop/api] liveness probe runs a command, so its port ${port} has no effect: leave port out`, 'exec-probe-with-port'));
  });
});

test('a strict program may still acknowledge a warning that a release gave wrongly', () => {
  const chart = aChart();
  PatternDefaults.of(chart).set({ strict: true });
  PatternDefaults.of(chart).acknowledge('image-needs-settings', 'it responds on every path');

  expect(objectsOf(aWebApp(chart, { image: 'adminer:5' }))).not.toEqual([]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('no construct in this scope has the warning'));
});
