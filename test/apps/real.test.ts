import { ApiObject } from 'cdk8s';
import { hasField, placeOf } from '../../apps/real/field';
import { APPS, Met, Way, metNeeds, wayTo } from '../../apps/real/needs';
import { USUAL, VARIANTS } from '../../apps/real/variants';
import { Patch } from '../../lib';
import { brokenReferences } from '../../lib/replicated/references';
import { aChart, aWebApp, objectsOf } from '../given';
import { findings } from '../lint/findings';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';
import { sampleOf } from '../sweep';

/** Secrets that are created outside of the manifests. */
const SECRETS = ['mail', 'login', 'rds', 'bucket', 'google', 'keycloak-cert', 'maxmind', 'pager', 'registry-cert', 'dex-cert', 'dex-config',
  // an init container creates it
  'mattermost-binding-database'];
/** Hosts outside of the cluster. */
const HOSTS = [
  'mail.example.com', 's3.eu-central-1.amazonaws.com', ...['chat', 'login', 'netbox', 'id'].map((name) => `${name}.abc123.eu-central-1.rds.amazonaws.com`),
];
/** Ports of mail servers, databases, buckets and APIs outside of the cluster. */
const PORTS = [25, 443, 587, 5432];
/** Minimum share of requirements that typed props cover, in percent. */
const LEAST_TYPED = 100;

describe('manifests of public applications', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(() => jest.restoreAllMocks());

  describe.each(sampleOf(VARIANTS, 7))('$name, $form', ({ make }) => {
    const objects = (): any[] => objectsOf(make());

    test('are valid for the schemas of all supported Kubernetes versions', () => {
      const all = objects();
      expect(KUBERNETES_MINORS.flatMap((minor) => all.flatMap((object) => schemaErrors(object, minor)))).toEqual([]);
    });

    test('pass linters and Pod Security, and refer only to existing objects', () => {
      expect(findings(objects())).toEqual([]);
      expect(brokenReferences(objects(), { secrets: SECRETS, ports: PORTS, hosts: HOSTS })).toEqual([]);
    });
  });

  describe('requirements in needs.json', () => {
    let met: Met[];
    beforeAll(() => {
      met = metNeeds(sampleOf(APPS, 7));
    });

    test('are present at their documented place', () => {
      expect(met.filter(({ way }) => way === 'missing')).toEqual([]);
    });

    test('are covered by typed props without patches', () => {
      expect(met.filter(({ way }) => way === 'patched')).toEqual([]);
      expect(100 * met.filter(({ way }) => way === 'typed').length / met.length).toBeGreaterThanOrEqual(LEAST_TYPED);
    });
  });
});

describe('wayTo', () => {
  const chart = aChart();
  const app = aWebApp(chart, { replicas: 3 });
  Patch.of(app).merge({ spec: { template: { spec: { shareProcessNamespace: true } } } });
  const forms = new Map([[USUAL, [app.deployment, new ApiObject(chart, 'Own', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'own' }, data: { a: 'b' } })]]]);

  test.each<[string, Way]>([
    ['Deployment/api spec.replicas = 3', 'typed'],
    ['Deployment/api @pod.shareProcessNamespace = true', 'patched'],
    ['ConfigMap/own data.a = b', 'by hand'],
    ['Deployment/api spec.replicas = 4', 'missing'],
    ['other: Deployment/api spec.replicas = 3', 'missing'],
  ])('classifies %s as %s', (place, way) => expect(wayTo(place, forms)).toBe(way));
});

describe('hasField', () => {
  const deployment = {
    kind: 'Deployment', metadata: { name: 'api', annotations: { 'a.b/c': 'd' } },
    spec: { template: { spec: { containers: [{ name: 'api', args: ['run'], volumeMounts: [{ name: 'at-srv', mountPath: '/srv' }] }], volumes: [{ name: 'at-srv', emptyDir: {} }] } } },
  };

  test.each<[string, boolean]>([
    ['Deployment/api metadata.annotations[a.b/c] = d', true],
    ['Deployment/api metadata.annotations[a.b/c] = e', false],
    ['Deployment/api @main.args[*] = run', true],
    ['Deployment/api @pod.volumes[@mount:/srv].emptyDir', true],
    ['Deployment/api @pod.volumes[@mount:/srv].hostPath', false],
    ['Deployment/api @main.env[PORT].value', false],
  ])('returns for %s: %j', (place, isThere) => expect(hasField(deployment, placeOf(place))).toBe(isThere));

  test('rejects an invalid place with an example', () => {
    expect(() => placeOf('Deployment')).toThrow('a place must be such as \'Deployment/api spec.replicas = 2\', got \'Deployment\'');
  });
});
