import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Ordering, PatternDefaults, PersistentFolder, RandomSecret, Resources, StaticSite, StorageClass, Volume } from '../../lib';
import { everything } from '../everything';
import { aChart, aDatabase, aMigration, aStatefulApp, aWebApp, objectOf, objectsOf } from '../given';
import { containersOf, podsOf, chartWith } from './pods';

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

/** The container of a web app in this scope. */
function containerIn(scope: Construct, props = {}): any {
  return objectOf(aWebApp(scope, props), 'Deployment', 'api').spec.template.spec.containers[0];
}

describe('PatternDefaults.resources', () => {
  const of = (cpu: string) => ({ cpu, memory: Size.gibibytes(1) });
  const resources = { programs: of('111m'), sites: of('222m'), helpers: of('333m'), members: of('444m'), tools: of('555m') };
  const chart = everything(chartWith({ resources }));
  new StaticSite(chart, 'site', { image: 'ghcr.io/acme/site:1.4.2' });

  test('sets the resources of containers by their kind', () => {
    const containers = podsOf(chart).flatMap(containersOf);
    const names = (cpu: string) => [...new Set(containers.filter((one) => one.resources.requests.cpu === cpu).map(({ name }) => name))].sort();
    expect(Object.fromEntries(['111m', '222m', '333m', '444m', '555m'].map((cpu) => [cpu, names(cpu)]))).toEqual({
      '111m': ['api', 'import', 'mailer', 'migrate', 'queue', 'report', 'verify'],
      '222m': ['site'],
      '333m': ['agent', 'prepare', 'proxy-orders-primary', 'shipper'],
      '444m': ['postgresql'],
      '555m': ['await-servers', 'backup', 'controller', 'credentials', 'drill', 'record-migration'],
    });
  });

  test('has a lower precedence than props, for each field', () => {
    const { requests, limits } = containerIn(chartWith({ resources: { programs: { cpu: '200m', memory: Size.gibibytes(1) } } }), { resources: { cpu: '2' } }).resources;
    expect([requests.cpu, limits.cpu, limits.memory]).toEqual(['2', '2', '1Gi']);
  });

  test('adds the size of scratch volumes to the ephemeral storage', () => {
    const { limits } = containerIn(chartWith({ resources: { programs: { ephemeralStorage: Size.gibibytes(1) } } }), { volumes: { '/data': Volume.scratch(Size.gibibytes(2)) } }).resources;
    expect(limits['ephemeral-storage']).toBe('3Gi');
  });

  test('satisfies the CPU request that an autoscaler needs', () => {
    const autoscaling = { maxReplicas: 5 };
    const warnings = (programs: Resources) => aWebApp(chartWith({ resources: { programs } }), { autoscaling }).node.metadata.map(({ data }) => data);
    expect(warnings({ memory: Size.gibibytes(1) })).toEqual([expect.stringContaining('autoscaling has no resources.cpu')]);
    expect(warnings({ cpu: '300m' })).toEqual([]);
  });
});

describe('PatternDefaults.sizes', () => {
  const sizes = { small: { cpu: '50m' }, large: { cpu: '2', memory: Size.gibibytes(4) } };

  test('are selected by resources.size, and other fields have precedence', () => {
    const { requests, limits } = containerIn(chartWith({ sizes, resources: { programs: { cpu: '300m', memory: Size.mebibytes(64) } } }), { resources: { size: 'large', memory: Size.gibibytes(5) } }).resources;
    expect([requests.cpu, limits.cpu, limits.memory]).toEqual(['2', '2', '5Gi']);
  });

  test('can be used for database members', () => {
    const { limits } = objectOf(aDatabase(chartWith({ sizes }), { resources: { size: 'large' } }), 'StatefulSet', 'orders').spec.template.spec.containers[0].resources;
    expect(limits.memory).toBe('4Gi');
  });

  test('reject an unknown size', () => {
    expect(() => aWebApp(chartWith({ sizes }), { resources: { size: 'huge' } }))
      .toThrow('[shop/api] resources.size must be one of the sizes of PatternDefaults (small, large), got \'huge\': use one of them, or add it');
    expect(() => aWebApp(aChart(), { resources: { size: 'huge' } })).toThrow('(there are none)');
  });
});

describe('users and groups from PatternDefaults.security', () => {
  const security = { user: 20_000, supplementalGroups: [30_000] };
  const ofPod = (scope: Construct, kind: string, name: string) => objectOf(scope, kind, name).spec.template.spec.securityContext;

  test('apply to apps, and not to database members', () => {
    const chart = chartWith({ security });
    aWebApp(chart);
    aDatabase(chart);
    expect(ofPod(chart, 'Deployment', 'api')).toMatchObject({ runAsUser: 20_000, runAsGroup: 20_000, fsGroup: 20_000, supplementalGroups: [30_000] });
    expect(ofPod(chart, 'StatefulSet', 'orders')).toMatchObject({ runAsUser: 26 });
  });

  test('don\'t set the group of an app with another user', () => {
    const chart = chartWith({ security: { user: 20_000, group: 20_001 } });
    aWebApp(chart, { security: { user: 999 } });
    expect(ofPod(chart, 'Deployment', 'api')).toMatchObject({ runAsUser: 999, runAsGroup: 999 });
  });

  test('apply to the Job that creates a Secret', () => {
    const chart = chartWith({ security });
    new RandomSecret(chart, 'session', { keys: ['signing'] });
    expect(podsOf(chart)[0].spec.securityContext).toMatchObject({ runAsUser: 20_000, runAsGroup: 20_000 });
  });
});

describe('PatternDefaults.storageClass', () => {
  test('applies to all volumes without a storage class', () => {
    const chart = chartWith({ storageClass: StorageClass.existing('fast') });
    aDatabase(chart);
    aStatefulApp(chart);
    aDatabase(chart, { storage: { size: Size.gibibytes(1), storageClass: StorageClass.clusterDefault() } }, 'own');
    new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(1) });
    const classes = objectsOf(chart).flatMap(({ kind, metadata, spec }) =>
      kind === 'StatefulSet' ? [[metadata.name, spec.volumeClaimTemplates[0].spec.storageClassName]] : kind === 'PersistentVolumeClaim' ? [[metadata.name, spec.storageClassName]] : []);
    expect(Object.fromEntries(classes)).toEqual({ orders: 'fast', queue: 'fast', own: undefined, uploads: 'fast' });
  });

  test('creates the StorageClass of a preset once', () => {
    const chart = chartWith({ storageClass: StorageClass.awsEbs() });
    aDatabase(chart);
    aStatefulApp(chart);
    expect(objectsOf(chart).filter(({ kind }) => kind === 'StorageClass')).toHaveLength(1);
  });
});

describe('PatternDefaults.apiServer', () => {
  test('limits egress to these addresses for all pods that use the API server', () => {
    const chart = everything(chartWith({ apiServer: { cidrs: ['192.0.2.10/32', '10.96.0.1/32'], ports: [443, 8443] } }));
    const egress = objectsOf(chart).filter(({ kind }) => kind === 'NetworkPolicy').map(({ metadata, spec }) => ({ name: metadata.name, rules: spec.egress as any[] }));
    const opened = egress.filter(({ rules }) => rules.some(({ to }) => JSON.stringify(to) === JSON.stringify([{ ipBlock: { cidr: '10.96.0.1/32' } }, { ipBlock: { cidr: '192.0.2.10/32' } }])));
    expect(opened.map(({ name }) => name).sort()).toEqual([
      'api', 'import', 'mailer', 'migrate', 'orders', 'orders-controller', 'orders-credentials', 'queue', 'queue-backup', 'queue-drill', 'report',
      'session-credentials',
    ]);
    expect(egress.filter(({ rules }) => rules.some(({ to }) => to === undefined))).toEqual([]);
  });
});

describe('PatternDefaults.ordering', () => {
  const kinds = (scope: Construct, props = {}) => {
    aMigration(scope, { before: [aWebApp(scope)], ...props }).connectTo(aDatabase(scope));
    return objectOf(scope, 'Deployment', 'api').metadata.annotations['argocd.argoproj.io/sync-wave'];
  };

  test('applies to migrations without their own ordering', () => {
    const chart = chartWith({ ordering: Ordering.argoCd() });
    PatternDefaults.of(chart).acknowledge('argo-sync-waits', 'Argo CD has a timeout');
    expect(kinds(chart)).toBe('2');
    expect(kinds(chartWith({ ordering: Ordering.argoCd() }), { ordering: Ordering.gate() })).toBeUndefined();
  });
});
