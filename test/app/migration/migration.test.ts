import { ApiObject, App, Chart, JsonPatch, Size } from 'cdk8s';
import { Account, IWorkload, Migration, MigrationProps, Ordering, PatternDefaults, PersistentFolder, Rollout, StatelessWebApp, Volume } from '../../../lib';
import { aChart, aLenientChart, aDatabase, aMigration, aScheduledJob, aStatefulApp, aWebApp, aWorker, objectOf, objectsOf } from '../../given';
import { brokenReferences } from '../../../lib/replicated/references';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';

interface Site {
  readonly chart: Chart;
  readonly api: StatelessWebApp;
  readonly worker: IWorkload;
  readonly migration: Migration;
}

type Place = (api: StatelessWebApp, worker: IWorkload) => Partial<MigrationProps>;

/** An app and a worker with a database, and a migration before or after one of them. */
function site(place: Place, props: Partial<MigrationProps> = {}): Site {
  const chart = aLenientChart();
  const [orders, api, worker] = [aDatabase(chart), aWebApp(chart), aWorker(chart)];
  const migration = aMigration(chart, { ...place(api, worker), ...props });
  [api, worker, migration].forEach((one) => one.connectTo(orders));
  return { chart, api, worker, migration };
}

const before = (api: StatelessWebApp) => ({ before: [api] });
const after = (api: StatelessWebApp) => ({ after: [api] });
const jobOf = (chart: Chart): any => objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('migrate'));
const podOf = (chart: Chart, kind: string, name: string): any => objectOf(chart, kind, name).spec.template.spec;
const gateOf = (chart: Chart): any => podOf(chart, 'Deployment', 'api').containers[0].env?.find(({ name }: any) => name === 'AFTER_MIGRATE');

describe('Migration before a rollout', () => {
  const { chart } = site(before);
  const job = jobOf(chart);
  const { initContainers, containers, volumes } = job.spec.template.spec;

  test('blocks new containers by a missing ConfigMap key with the name of the Job', () => {
    expect(gateOf(chart)).toEqual({ name: 'AFTER_MIGRATE', valueFrom: { configMapKeyRef: { name: 'migrate-done', key: job.metadata.name } } });
    expect(job.metadata.name).toMatch(/^migrate-d[0-9a-f]{9}$/);
  });

  test('gives the app no access to the API server', () => {
    expect(podOf(chart, 'Deployment', 'api').automountServiceAccountToken).toBe(false);
    expect(objectOf(chart, 'NetworkPolicy', 'api').spec.egress).toHaveLength(4);
    expect(podOf(chart, 'Deployment', 'api').initContainers.map(({ name }: any) => name)).toEqual(['proxy-orders-primary']);
  });

  test('doesn\'t affect other workloads', () => {
    expect(JSON.stringify(objectOf(chart, 'Deployment', 'mailer'))).not.toContain('migrate');
  });

  test('writes the key after a successful migration, with minimal RBAC rights', () => {
    expect(initContainers.map(({ name }: any) => name)).toEqual(['await-servers', 'migrate']);
    expect(containers.map(({ name, command }: any) => [name, command])).toEqual([
      ['record-migration', ['python3', '/etc/migration/record_migration.py', '/etc/migration/record_migration.json']],
    ]);
    expect(objectOf(chart, 'Role', 'migrate').rules).toEqual([{ apiGroups: [''], resources: ['configmaps'], resourceNames: ['migrate-done'], verbs: ['create', 'patch'] }]);
    expect(JSON.parse(objectOf(chart, 'ConfigMap', 'migrate-tools').data['record_migration.json']).name).toBe('migrate-done');
  });

  test('separates the migration from the container with the API token', () => {
    const mounts = (container: any) => container.volumeMounts.map(({ name }: any) => name).sort();
    expect(job.spec.template.spec.automountServiceAccountToken).toBe(false);
    expect(mounts(initContainers[1])).toEqual(['binding-orders', 'ca-orders-generated-ca', 'passwd', 'tmp']);
    expect(mounts(containers[0])).toEqual(['api-token', 'tmp', 'tools']);
    expect(containers[0].env.map(({ name }: any) => name)).toEqual(['JOB']);
    expect(volumes.find(({ name }: any) => name === 'api-token').projected.sources).toHaveLength(3);
  });

  test('is the default container for kubectl logs', () => {
    expect(job.spec.template.metadata.annotations['kubectl.kubernetes.io/default-container']).toBe('migrate');
  });

  test('has no deadline, which would stop it halfway', () => {
    expect(job.spec).not.toHaveProperty('activeDeadlineSeconds');
  });

  test.each(KUBERNETES_MINORS)('is valid for the schema of Kubernetes %s', (minor) => {
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
  });

  test('refers only to existing objects', () => {
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
    expect(objectsOf(chart)).toEqual(objectsOf(site(before).chart));
  });
});

describe('changes of a Migration', () => {
  const keyOf = (props: Partial<MigrationProps>, change?: (migration: Migration) => void): string => {
    const made = site(before, props);
    change?.(made.migration);
    expect(gateOf(made.chart).valueFrom.configMapKeyRef.key).toBe(jobOf(made.chart).metadata.name);
    return gateOf(made.chart).valueFrom.configMapKeyRef.key;
  };

  test('change the key that the pods wait for', () => {
    const warned = jest.spyOn(console, 'warn').mockImplementation();
    const keys = [
      keyOf({}), keyOf({ image: 'ghcr.io/acme/api:1.4.3' }), keyOf({ command: ['api', 'migrate'] }),
      keyOf({}, (migration) => migration.job.addJsonPatch(JsonPatch.add('/spec/template/spec/priorityClassName', 'low'))),
      keyOf({}, (migration) => migration.connectTo(aDatabase(migration, {}, 'stock'))),
    ];
    expect(new Set(keys).size).toBe(keys.length);
    expect(warned.mock.calls).toEqual([
      [expect.stringContaining('its image has the tag 1.4.3, but that of shop/api 1.4.2')],
      [expect.stringContaining('the patched \'/spec/template/spec/priorityClassName\'')],
    ]);
    warned.mockRestore();
  });

  test('keep the key if the pod template is the same', () => {
    expect(keyOf({ metadata: { partOf: 'site' } })).toBe(keyOf({}));
  });
});

describe('several workloads after a Migration', () => {
  test('wait in all containers', () => {
    const chart = aChart();
    const api = aWebApp(chart, { sidecars: [{ name: 'agent', image: 'ghcr.io/acme/agent:1.0.0' }], init: [{ name: 'prepare' }] });
    const nightly = aScheduledJob(chart);
    aMigration(chart, { before: [api, nightly] }).connectTo(aDatabase(chart));
    const pods = [podOf(chart, 'Deployment', 'api'), objectOf(chart, 'CronJob', 'report').spec.jobTemplate.spec.template.spec];
    const waiting = pods.flatMap(({ initContainers = [], containers }) => [...initContainers, ...containers])
      .map(({ env = [] }) => env.some(({ name }: any) => name === 'AFTER_MIGRATE'));
    expect(waiting).toEqual([true, true, true, true]);
  });

  test('cause a warning for the strategy Recreate', () => {
    const chart = aChart();
    const api = aWebApp(chart, { rollout: Rollout.recreate(), replicas: 1 });
    const { node } = aMigration(chart, { before: [api] });
    expect(node.metadata.map(({ data }) => data)).toEqual(
      ['shop/api has no pods while the migration runs, or after it has failed: its Recreate strategy stops the old pods first']);
  });
});

describe('Migration after a rollout', () => {
  const { chart } = site(after);
  const job = jobOf(chart);

  test('waits until the Deployments have only pods of the current version', () => {
    expect(objectOf(chart, 'Deployment', 'api').metadata.annotations['cdk8s-patterns/followed-by-migrate']).toBe(job.metadata.name);
    expect(JSON.parse(objectOf(chart, 'ConfigMap', 'migrate-tools').data['await_rollout.json'])).toEqual({
      deployments: ['api'], annotation: 'cdk8s-patterns/followed-by-migrate',
    });
    expect(objectOf(chart, 'Role', 'migrate').rules).toEqual([{ apiGroups: ['apps'], resources: ['deployments'], resourceNames: ['api'], verbs: ['get'] }]);
    const { initContainers, containers } = job.spec.template.spec;
    expect([initContainers, containers].map((list) => list.map(({ name }: any) => name))).toEqual([['await-rollout', 'await-servers'], ['migrate']]);
  });

  test('doesn\'t change the pods of the app', () => {
    expect(podOf(chart, 'Deployment', 'api')).toEqual(podOf(site(() => ({ after: [aWorker(chart, {}, 'other')] })).chart, 'Deployment', 'api'));
  });

  test('can run between two rollouts', () => {
    const both = site((api, worker) => ({ after: [worker], before: [api] }));
    const { initContainers, containers } = jobOf(both.chart).spec.template.spec;
    expect([...initContainers, ...containers].map(({ name }: any) => name)).toEqual(['await-rollout', 'await-servers', 'migrate', 'record-migration']);
    expect(objectOf(both.chart, 'Role', 'migrate').rules).toHaveLength(2);
    expect(brokenReferences(objectsOf(both.chart))).toEqual([]);
  });
});

describe('Migration with an account', () => {
  test('binds the role to an existing ServiceAccount', () => {
    const { chart } = site(before, { account: Account.existing('deployer') });
    expect(objectOf(chart, 'RoleBinding', 'migrate').subjects).toEqual([{ kind: 'ServiceAccount', name: 'deployer' }]);
    expect(objectsOf(chart).filter(({ kind, metadata }) => kind === 'ServiceAccount' && metadata.name === 'migrate')).toEqual([]);
  });

  test('adds the rights of the migration', () => {
    const { chart } = site(before, { account: Account.withRights([{ resource: 'pods', verbs: ['list'] }]) });
    expect(objectOf(chart, 'Role', 'migrate').rules.map(({ resources }: any) => resources[0])).toEqual(['pods', 'configmaps']);
    expect(jobOf(chart).spec.template.spec.automountServiceAccountToken).toBe(true);
  });
});

describe('Migration with an ordering of a deployment tool', () => {
  const annotationsOf = (chart: Chart) => (kind: string, name: string): any => objectOf(chart, kind, name).metadata.annotations ?? {};
  const untouched = (chart: Chart) => {
    expect(gateOf(chart)).toBeUndefined();
    expect(JSON.stringify(jobOf(chart))).not.toContain('record-migration');
    expect(objectsOf(chart).some(({ kind, metadata }) => kind === 'Role' && metadata.name === 'migrate')).toBe(false);
  };

  test('sets sync waves for Argo CD', () => {
    const { chart, worker } = site((api, one) => ({ before: [api], after: [one], ordering: Ordering.argoCd() }));
    aMigration(chart, { after: [worker], ordering: Ordering.argoCd() }, 'contract').connectTo(aDatabase(chart, {}, 'stock'));
    PatternDefaults.of(chart).acknowledge('argo-sync-waits', 'syncs have a timeout');
    const waves = [
      annotationsOf(chart)('Deployment', 'mailer'), jobOf(chart).metadata.annotations, annotationsOf(chart)('Deployment', 'api'),
      objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('contract')).metadata.annotations,
    ].map((annotations) => annotations['argocd.argoproj.io/sync-wave']);
    expect(waves).toEqual(['0', '1', '2', '1']);
    untouched(chart);
  });

  test('creates autoscalers and claims in the sync wave of their workload, because they don\'t get healthy without it', () => {
    const chart = aChart();
    const [uploads, shared] = ['uploads', 'shared'].map((id) => new PersistentFolder(chart, id, { size: Size.gibibytes(1), shared: true }));
    const api = aWebApp(chart, {
      autoscaling: { maxReplicas: 5 }, resources: { cpu: '1' }, volumes: { '/srv/uploads': Volume.claim(uploads), '/srv/shared': Volume.claim(shared) },
    });
    aMigration(chart, { before: [api], ordering: Ordering.argoCd() }).connectTo(aDatabase(chart));
    PatternDefaults.of(chart).acknowledge('argo-sync-waits', 'syncs have a timeout');
    aWorker(chart, { volumes: { '/srv/shared': Volume.claim(shared) } });
    const waveOf = (kind: string, name: string) => annotationsOf(chart)(kind, name)['argocd.argoproj.io/sync-wave'];
    expect([waveOf('HorizontalPodAutoscaler', 'api'), waveOf('PersistentVolumeClaim', 'uploads')]).toEqual(['2', '2']);
    expect(waveOf('PersistentVolumeClaim', 'shared')).toBe('0');
  });

  test('allows the migration to connect to the database before Helm updates the database\'s policy', () => {
    const { chart } = site(before, { ordering: Ordering.helmHooks() });
    const { metadata, spec } = objectOf(chart, 'NetworkPolicy', 'migrate-to-orders');
    expect(metadata.annotations).toMatchObject({ 'helm.sh/hook': 'post-install,pre-upgrade', 'helm.sh/hook-weight': '-1' });
    expect(spec).toEqual({
      podSelector: objectOf(chart, 'StatefulSet', 'orders').spec.selector,
      policyTypes: ['Ingress'],
      ingress: [{ from: [{ podSelector: { matchLabels: objectOf(chart, 'NetworkPolicy', 'migrate').spec.podSelector.matchLabels } }], ports: [{ port: 5432, protocol: 'TCP' }] }],
    });
  });

  test.each([['pre-upgrade', before], ['post-upgrade', after]])('sets Helm hooks for %s, with lower weights for the objects that the Job needs', (hook, place) => {
    const { chart } = site(place, { ordering: Ordering.helmHooks() });
    const annotations = objectsOf(chart).filter(({ metadata }) => metadata.name.startsWith('migrate')).map(({ kind, metadata }) => [kind, metadata.annotations['helm.sh/hook'], metadata.annotations['helm.sh/hook-weight']]);
    expect(annotations.sort()).toEqual(['ConfigMap', 'ConfigMap', 'Job', 'NetworkPolicy', 'NetworkPolicy', 'Role', 'RoleBinding', 'ServiceAccount']
      .map((kind) => [kind, `post-install,${hook}`, kind === 'Job' ? '0' : '-1']));
    expect(annotationsOf(chart)('Deployment', 'api')).not.toHaveProperty('helm.sh/hook');
    untouched(chart);
  });

  test('needs a separate chart for Flux', () => {
    const app = new App();
    const chart = aChart('shop', app);
    const api = aWebApp(chart);
    const apart = new Chart(app, 'shop-migration', { namespace: 'shop' });
    aMigration(apart, { before: [api], ordering: Ordering.flux() }).connectTo(aDatabase(new Chart(app, 'shop-database', { namespace: 'shop' })));
    untouched(chart);
    expect(() => app.synthYaml()).not.toThrow();
  });

  test('a database that Flux applies after the migration is an error, because the first installation would never complete', () => {
    const app = new App();
    const chart = aChart('shop', app);
    const migration = aMigration(new Chart(app, 'shop-migration', { namespace: 'shop' }), { before: [aWebApp(chart)], ordering: Ordering.flux() });
    expect(() => migration.connectTo(aDatabase(chart))).toThrow('connectTo(\'orders\'): it is in the chart of shop/api, which Flux applies after the migration');
  });
});

describe('invalid migrations', () => {
  const place = (props: (chart: Chart) => Partial<MigrationProps>) => (chart: Chart) => aMigration(chart, props(chart));
  const untyped = (value: unknown): any => value;

  test.each<[string, (chart: Chart) => unknown, string]>([
    ['neither before nor after', place(() => ({})), '[shop/migrate] before and after are both empty: name a workload in one of them, or use OneOffJob'],
    ['a database in before', place((chart) => ({ before: [untyped(aDatabase(chart))] })),
      '[shop/migrate] before[0] must be a StatelessWebApp, a Worker, a ScheduledJob, a OneOffJob or another Migration, got an instance of ReplicatedDatabase'],
    ['a StatefulApp in before', place((chart) => ({ before: [aStatefulApp(chart)] })),
      '[shop/migrate] before[0] must be a StatelessWebApp, a Worker, a ScheduledJob, a OneOffJob or another Migration, got an instance of StatefulApp'],
    ['undefined in before', place(() => ({ before: [untyped(undefined)] })),
      '[shop/migrate] before[0] must be a StatelessWebApp, a Worker, a ScheduledJob, a OneOffJob or another Migration, got undefined'],
    ['a duplicate workload', place((chart) => {
      const api = aWebApp(chart);
      return { before: [api, api] };
    }), '[shop/migrate] before[1] is given twice: leave one of them out'],
    ['the same workload in before and after', place((chart) => {
      const api = aWebApp(chart);
      return { before: [api], after: [api] };
    }), '[shop/migrate] the order has a cycle: shop/migrate, then shop/api, then shop/migrate: take one of them out of before or after'],
    ['a cycle of two migrations', (chart) => {
      const [api, worker] = [aWebApp(chart), aWorker(chart)];
      aMigration(chart, { before: [api], after: [worker] }, 'first');
      aMigration(chart, { before: [worker], after: [api] });
    }, '[shop/migrate] the order has a cycle: shop/migrate, then shop/mailer, then shop/first, then shop/api, then shop/migrate: take one of them out of before or after'],
    ['a ScheduledJob in after', place((chart) => ({ after: [aScheduledJob(chart)] })), '[shop/migrate] after[0] has no rollout to wait for: name a web app or a worker'],
    ['a workload in another namespace', place((chart) => ({ before: [aWebApp(new Chart(chart.node.root, 'site', { namespace: 'site' }))] })),
      '[shop/migrate] before[0] is in the namespace \'site\', and the migration in \'shop\': a gate works only within a namespace, so put both in the same one'],
    ['one chart for app and migration with Flux', place((chart) => ({ before: [aWebApp(chart)], ordering: Ordering.flux() })),
      '[shop/migrate] before[0] is in the migration\'s own chart, and Flux orders Kustomizations, not objects: put the migration into a chart of its own, or leave ordering out, because the gate also works with Flux'],
    ['before and after with Helm hooks', place((chart) => ({ before: [aWebApp(chart)], after: [aWorker(chart)], ordering: Ordering.helmHooks() })),
      '[shop/migrate] before and after are both given, but a Helm hook runs either before or after an upgrade: use two migrations'],
    ['a string as ordering', place((chart) => ({ before: [aWebApp(chart)], ordering: untyped('argo') })), '[shop/migrate] ordering must be made by a factory such as Ordering.argoCd(), got \'argo\''],
    ['a postStart command', place((chart) => ({ before: [aWebApp(chart)], lifecycle: { postStart: ['warm'] } })),
      '[shop/migrate] lifecycle has hooks, but a migration with before runs as an init container, which cannot have them: leave out postStart, preStopCommand and preStopSleep'],
    ['a variable with the reserved name', place((chart) => ({ before: [aWebApp(chart, { env: { AFTER_MIGRATE: 'a' } })] })),
      '[shop/api] the variable AFTER_MIGRATE is set already, to something else: use another name'],
    ['a toolsImage without a tag', place((chart) => ({ before: [aWebApp(chart)], toolsImage: 'python' })), '[shop/migrate] toolsImage has no tag, got \'python\': name a version or a digest'],
  ])('%s is rejected', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });

  test('a migration without a connection is rejected at synthesis', () => {
    const chart = aChart();
    const migration = aMigration(chart, { before: [aWebApp(chart)] });
    expect(() => objectsOf(chart)).toThrow('[shop/migrate] the migration has no connection and no volume, so it has nothing to migrate: call connectTo');
    migration.connectTo(aDatabase(chart));
    expect(() => objectsOf(chart)).not.toThrow();
  });

  test('another ConfigMap with the reserved name is rejected', () => {
    const { chart } = site(before);
    new ApiObject(chart, 'mine', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'migrate-done' } });
    expect(() => objectsOf(chart)).toThrow('[shop/mine] the ConfigMap \'migrate-done\' is one that a Job creates for shop/migrate: give it another name');
  });
});
