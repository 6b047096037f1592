import { mkdtempSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { ApiObject, Chart, Include, JsonPatch } from 'cdk8s';
import { Connection, ForeignWorkload, IngressController, PatternDefaults } from '../../lib';
import { VERIFYING, aChart as aPlainChart, aDatabase, aWebApp, objectOf, objectsOf } from '../given';
import { brokenReferences } from '../../lib/replicated/references';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';

const LABELS = { app: 'reports' };
const tcp = (...ports: number[]) => ports.map((port) => ({ protocol: 'TCP', port }));
const untyped = (value: unknown): any => value;

/** foreign-traffic.test.ts has the warnings of lost connections. */
function aChart(): Chart {
  const chart = aPlainChart();
  PatternDefaults.of(chart).acknowledge('blocked-address', 'the pods need only their connections');
  return chart;
}

function aPodSpec(more: object = {}): any {
  return { containers: [{ name: 'reports', image: 'ghcr.io/acme/reports:2.0.0', env: [{ name: 'MODE', value: 'all' }] }, { name: 'proxy', image: 'ghcr.io/acme/proxy:1.0.0' }], ...more };
}

function aDeployment(chart: Chart, { spec = {}, pod = {}, labels = LABELS }: { spec?: object; pod?: object; labels?: object } = {}): ApiObject {
  return new ApiObject(chart, 'reports', {
    apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'reports' },
    spec: { selector: { matchLabels: LABELS }, template: { metadata: { labels: { ...labels, version: '2' } }, spec: aPodSpec(pod) }, ...spec },
  });
}

/** A foreign Deployment with a connection to a database. */
function connected(pod: object = {}, options?: { containers?: string[] }): Chart {
  const chart = aChart();
  ForeignWorkload.of(aDeployment(chart, { pod }), options).connectTo(aDatabase(chart), { env: { PGHOST: 'host', PGPASSWORD: 'password' } });
  return chart;
}

const containersOf = (chart: Chart): any[] => objectOf(chart, 'Deployment', 'reports').spec.template.spec.containers;
const closed = { podSelector: { matchLabels: LABELS } };

describe('ForeignWorkload with a database connection', () => {
  const chart = connected();

  test('adds the binding and its variables before the existing ones', () => {
    for (const container of containersOf(chart)) {
      expect(container.volumeMounts).toEqual([
        { name: 'binding-orders', mountPath: '/bindings/orders', readOnly: true },
        { name: 'ca-orders-generated-ca', mountPath: '/etc/server-ca/orders-generated-ca', readOnly: true },
      ]);
    }
    expect(containersOf(chart)[0].env.map(({ name }: any) => name)).toEqual([...VERIFYING, 'SERVICE_BINDING_ROOT', 'PGHOST', 'PGPASSWORD', 'MODE']);
    expect(objectOf(chart, 'ConfigMap', 'reports-binding-orders').data.host).toBe('orders-primary.shop.svc');
  });

  test('creates network policies for both sides, which block other connections', () => {
    const { spec } = objectOf(chart, 'NetworkPolicy', 'reports-connections');
    expect(spec.podSelector).toEqual({ matchLabels: LABELS });
    expect(spec.policyTypes).toEqual(['Ingress', 'Egress']);
    expect(spec).not.toHaveProperty('ingress');
    expect(spec.egress.slice(3)).toEqual([expect.objectContaining({ ports: tcp(5432) })]);
    expect(objectOf(chart, 'NetworkPolicy', 'orders').spec.ingress).toContainEqual({ from: [closed], ports: tcp(5432) });
  });

  test('makes the binding readable for all users, or only for the fsGroup', () => {
    const modeOf = (pod?: object) => objectOf(connected(pod), 'Deployment', 'reports').spec.template.spec.volumes[0].projected.defaultMode;
    expect(modeOf()).toBe(0o444);
    expect(modeOf({ securityContext: { fsGroup: 2000 } })).toBe(0o440);
  });

  test('can be limited to named containers', () => {
    expect(containersOf(connected({}, { containers: ['reports'] })).map(({ volumeMounts }) => volumeMounts?.length)).toEqual([2, undefined]);
  });

  test.each(KUBERNETES_MINORS)('is valid for the schema of Kubernetes %s', (minor) => {
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
    expect(objectsOf(chart)).toEqual(objectsOf(connected()));
  });

  test('works with later patches', () => {
    const patched = aChart();
    const object = aDeployment(patched);
    ForeignWorkload.of(object).connectTo(aDatabase(patched));
    object.addJsonPatch(JsonPatch.add('/spec/template/spec/volumes', [{ name: 'cache', emptyDir: {} }]), JsonPatch.add('/spec/template/spec/containers/0/env/-', { name: 'A', value: 'a' }));
    expect(objectOf(patched, 'Deployment', 'reports').spec.template.spec.volumes.map(({ name }: any) => name)).toEqual(['cache', 'binding-orders', 'ca-orders-generated-ca']);
    expect(containersOf(patched)[0].env.map(({ name }: any) => name)).toEqual([...VERIFYING, 'SERVICE_BINDING_ROOT', 'MODE', 'A']);
  });
});

describe('connections to a ForeignWorkload', () => {
  const chart = aChart();
  const foreign = ForeignWorkload.of(aDeployment(chart));
  aWebApp(chart).connectTo(Connection.http({ host: 'reports', pods: foreign.pods, podPort: 3000 }));
  aWebApp(new Chart(chart.node.root, 'site', { namespace: 'site' }), {}, 'pages').connectTo(Connection.http({ host: 'reports.shop.svc', pods: foreign.pods, podPort: 3000 }));
  foreign.networkPolicy.allowFrom(IngressController.traefik().peer, [3000]);

  test('creates network policies for both sides, which block other connections', () => {
    const from = (instance: string) => ({ podSelector: { matchLabels: { 'app.kubernetes.io/instance': instance, 'app.kubernetes.io/component': 'web' } } });
    expect(objectOf(chart, 'NetworkPolicy', 'api').spec.egress.slice(3)).toEqual([{ to: [closed], ports: tcp(3000) }]);
    const { ingress } = objectOf(chart, 'NetworkPolicy', 'reports-connections').spec;
    expect(ingress).toContainEqual({ from: [from('api')], ports: tcp(3000) });
    expect(ingress).toContainEqual({ from: [{ ...from('pages'), namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'site' } } }], ports: tcp(3000) });
    expect(ingress).toHaveLength(3);
  });
});

describe('ForeignWorkload.of', () => {
  const template = { metadata: { labels: LABELS }, spec: aPodSpec() };

  test.each<[string, string, any]>([
    ['StatefulSet', 'apps/v1', { selector: { matchLabels: LABELS }, serviceName: 'reports', template }],
    ['DaemonSet', 'apps/v1', { selector: { matchLabels: LABELS }, template }],
    ['Job', 'batch/v1', { template }],
    ['CronJob', 'batch/v1', { schedule: '0 0 * * *', jobTemplate: { spec: { template } } }],
    ['Rollout', 'argoproj.io/v1alpha1', { selector: { matchLabels: LABELS }, template }],
    ['Pod', 'v1', aPodSpec()],
  ])('supports %s', (kind, apiVersion, spec) => {
    const chart = aChart();
    const object = new ApiObject(chart, 'reports', { apiVersion, kind, metadata: { name: 'reports', labels: LABELS }, spec });
    ForeignWorkload.of(object).connectTo(aDatabase(chart));
    expect(JSON.stringify(objectOf(chart, kind, 'reports').spec)).toContain('/bindings/orders');
    expect(objectOf(chart, 'NetworkPolicy', 'reports-connections').spec.podSelector.matchLabels).toEqual(LABELS);
  });

  test('supports objects of an Include, and returns the same instance for each call', () => {
    const folder = mkdtempSync(join(tmpdir(), 'foreign-'));
    try {
      const url = join(folder, 'reports.yaml');
      writeFileSync(url, JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'reports' }, spec: { selector: { matchLabels: LABELS }, template } }));
      const chart = aChart();
      const [object] = new Include(chart, 'reports', { url }).apiObjects;
      ForeignWorkload.of(object).connectTo(aDatabase(chart));
      expect(ForeignWorkload.of(object)).toBe(ForeignWorkload.of(object));
      expect(containersOf(chart)[0].volumeMounts).toHaveLength(2);
      expect(brokenReferences(objectsOf(chart))).toEqual(['Deployment reports: no ServiceAccount undefined']);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

describe('invalid foreign workloads', () => {
  const of = (given: Parameters<typeof aDeployment>[1]) => (chart: Chart) => ForeignWorkload.of(aDeployment(chart, given));

  test.each<[string, (chart: Chart) => unknown, string]>([
    ['undefined', () => ForeignWorkload.of(untyped(undefined)), '[] ForeignWorkload.of() needs an ApiObject, or a construct whose default child is one, got undefined: pass a workload of cdk8s-plus, or one of the apiObjects of Include or Helm'],
    ['a construct', (chart) => ForeignWorkload.of(untyped(chart)), '[] ForeignWorkload.of() needs an ApiObject, or a construct whose default child is one, got an instance of Chart: pass a workload of cdk8s-plus, or one of the apiObjects of Include or Helm'],
    ['an object of the library', (chart) => ForeignWorkload.of(aWebApp(chart).deployment),
      '[shop/api/Workload/Resource] ForeignWorkload.of(): it is one of the library\'s objects: call connectTo of the construct that created it'],
    ['a Service', (chart) => ForeignWorkload.of(new ApiObject(chart, 'reports', { apiVersion: 'v1', kind: 'Service', metadata: { name: 'reports' } })),
      '[shop/reports] ForeignWorkload.of(): a Service has no pod template: pass a workload such as a Deployment'],
    ['pods with hostNetwork', of({ pod: { hostNetwork: true } }),
      '[shop/reports] ForeignWorkload.of(): its pods use hostNetwork, to which NetworkPolicies don\'t apply: allow the nodes\' addresses with networkPolicy.allowFrom(Peer.cidrs(…)) of the target'],
    ['an object in another namespace', (chart) => ForeignWorkload.of(new ApiObject(chart, 'reports', {
      apiVersion: 'v1', kind: 'Pod', metadata: { name: 'reports', namespace: 'site', labels: LABELS }, spec: aPodSpec(),
    })), '[shop/reports] ForeignWorkload.of(): it is in the namespace \'site\', and its chart in \'shop\': put it into a chart of its namespace'],
    ['a selector with matchExpressions', of({ spec: { selector: { matchExpressions: [{ key: 'app', operator: 'Exists' }] } } }),
      '[shop/reports] ForeignWorkload.of(): its selector has matchExpressions, which aren\'t supported: name labels in podLabels'],
    ['podLabels that the pods don\'t have', (chart) => ForeignWorkload.of(aDeployment(chart), { podLabels: { app: 'other' } }),
      '[shop/reports] podLabels: its pods don\'t carry app=other: use labels that they have'],
    ['an unknown container', (chart) => ForeignWorkload.of(aDeployment(chart), { containers: ['main'] }),
      '[shop/reports] its pods have no container \'main\': use some of reports, proxy'],
    ['options in a second call', (chart) => {
      const object = aDeployment(chart);
      ForeignWorkload.of(object);
      ForeignWorkload.of(object, { containers: ['reports'] });
    }, '[shop/reports] ForeignWorkload.of(): it was already called for this object: pass options only in the first call'],
    ['an existing variable', (chart) => ForeignWorkload.of(aDeployment(chart)).connectTo(aDatabase(chart), { env: { MODE: 'host' } }),
      '[shop/reports] the variable MODE is set already, to something else: use another name'],
  ])('%s is rejected', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });

  test('a conflicting volume or mount path from a patch is rejected at synthesis', () => {
    const later = (path: string, value: unknown) => () => {
      const chart = aChart();
      const object = aDeployment(chart);
      ForeignWorkload.of(object).connectTo(aDatabase(chart));
      object.addJsonPatch(JsonPatch.add(path, value));
      objectsOf(chart);
    };
    expect(later('/spec/template/spec/volumes', [{ name: 'binding-orders' }])).toThrow('[shop/reports] its pods have a volume \'binding-orders\' already: connect under another name');
    expect(later('/spec/template/spec/containers/0/volumeMounts', [{ name: 'a', mountPath: '/bindings/orders' }]))
      .toThrow('[shop/reports] its container \'reports\' has a mount at \'/bindings/orders\' already: connect under another name');
  });

  test('other pods with the same labels are rejected, because the policy would apply to them', () => {
    const chart = aChart();
    ForeignWorkload.of(aDeployment(chart)).connectTo(aDatabase(chart));
    new ApiObject(chart, 'other', { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'other' }, spec: { template: { metadata: { labels: LABELS }, spec: aPodSpec() } } });
    expect(() => objectsOf(chart)).toThrow('[shop/other] its pods carry app=reports, by which shop/reports selects its own: give them other labels');
  });
});
