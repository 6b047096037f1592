import { Chart } from 'cdk8s';
import { BootstrapJob, Connection, Migration, MigrationProps, Ordering, PoolMode, RunOnceProps } from '../../../lib';
import { brokenReferences } from '../../../lib/replicated/references';
import { aChart, aDatabase, aKeyValueStore, aMigration, aOneOffJob, aWebApp, objectOf, objectsOf } from '../../given';
import { anOperatorDatabase } from '../../replicated/cloudnative-pg/given';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';

type Connect = (migration: Migration, chart: Chart) => void;

const toDatabase: Connect = (migration, chart) => migration.connectTo(aDatabase(chart));

function site(props: Partial<MigrationProps>, connect = toDatabase): Chart {
  const chart = aChart();
  connect(aMigration(chart, { before: [aWebApp(chart)], ...props }), chart);
  return chart;
}

const jobOf = (chart: Chart): any =>
  objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('migrate'));
const serversOf = (connect: Connect): object[] =>
  JSON.parse(objectOf(site({}, connect), 'ConfigMap', 'migrate-await').data['servers.json']);

/** Decides as the Job controller does: the first rule that matches a failed pod. */
function actionFor(job: any, exitCodes: { [container: string]: number }, conditions: string[]): string {
  const matches = ({ onExitCodes: codes, onPodConditions }: any): boolean => codes
    ? Boolean(exitCodes[codes.containerName])
      && codes.values.includes(exitCodes[codes.containerName]) === (codes.operator === 'In')
    : onPodConditions.some(({ type }: any) => conditions.includes(type));
  return job.spec.podFailurePolicy.rules.find(matches)?.action ?? 'Count';
}

describe('a Migration', () => {
  const chart = site({});
  const tolerant = jobOf(site({ ignoreDisruptions: true, failOnExitCodes: [2] }));

  test.each([
    ['the command has failed', { migrate: 1 }, []],
    ['the command was evicted', { migrate: 143 }, ['DisruptionTarget']],
    ['the pod was evicted after the command', { 'migrate': 0, 'record-migration': 137 }, ['DisruptionTarget']],
    ['the node has vanished without a report', {}, ['DisruptionTarget', 'PodReadyToStartContainers']],
  ])('starts no second pod if %s, whatever other props say', (_, exitCodes, conditions) => {
    expect([jobOf(chart), tolerant].map((job) => actionFor(job, exitCodes, conditions)))
      .toEqual(['FailJob', 'FailJob']);
  });

  test.each([
    ['waited', { 'await-servers': 143 }],
    ['pulled its image', { 'await-servers': 0 }],
    ['was pending', {}],
  ])('replaces a pod that was evicted while it %s', (_, exitCodes) => {
    expect(actionFor(jobOf(chart), exitCodes, ['DisruptionTarget'])).toBe('Count');
    expect(jobOf(chart).spec.backoffLimit).toBe(6);
  });

  test('waits for the rollout, then for its servers, and then runs the user\'s containers', () => {
    const one = aChart();
    const [before, after] = [[aWebApp(one, {}, 'new')], [aWebApp(one, {}, 'old')]];
    aMigration(one, { before, after, init: [{ name: 'prepare' }] }).connectTo(aDatabase(one));

    expect(jobOf(one).spec.template.spec.initContainers.map(({ name }: any) => name))
      .toEqual(['await-rollout', 'await-servers', 'prepare', 'migrate']);
  });

  test('gives the waiting container no binding, and the command no token', () => {
    const mounts = jobOf(chart).spec.template.spec.initContainers
      .map(({ volumeMounts }: any) => volumeMounts.map(({ name }: any) => name).sort());

    expect(mounts).toEqual([
      ['await-servers', 'await-servers-token', 'tmp'], ['binding-orders', 'ca-orders-generated-ca', 'passwd', 'tmp'],
    ]);
  });

  test.each<[string, Connect, object[]]>([
    ['a database and a store', (migration, one) => {
      [aDatabase(one), aKeyValueStore(one, {}, 'cache')].forEach((server) => migration.connectTo(server));
    }, [{ port: 5432, statefulSet: 'orders' }, { port: 6379, statefulSet: 'cache' }]],
    ['the database behind a pooler', (migration, one) => {
      const pooler = { poolMode: PoolMode.SESSION };
      migration.connectTo(aDatabase(one, { pooler, databases: [{ name: 'orders' }] }).pooled('orders'));
    }, [{ host: expect.stringContaining('pooler'), statefulSet: 'orders' }]],
    ['the port of an operator\'s database', (migration, one) => {
      migration.connectTo(anOperatorDatabase(one));
    }, [{ port: 5432 }]],
    ['an external database', (migration) => {
      migration.connectTo(Connection.postgresql({ host: '203.0.113.1' }));
    }, [{ host: '203.0.113.1', port: 5432 }]],
    ['no app', (migration, one) => migration.connectTo(aWebApp(one, {}, 'search')), []],
  ])('waits for %s', (_, connect, servers) => {
    expect(serversOf(connect)).toMatchObject(servers);
  });

  test('makes all its objects hooks with Ordering.helmHooks(), and has no rule for the gate', () => {
    const one = site({ ordering: Ordering.helmHooks() });
    const own = objectsOf(one).filter(({ metadata }) => metadata.name.startsWith('migrate-await'));

    expect(own.map(({ kind, metadata }) => `${kind} ${metadata.annotations['helm.sh/hook-weight']}`).sort())
      .toEqual(['ConfigMap -1', 'Role -1', 'RoleBinding -1']);
    expect(JSON.stringify(jobOf(one))).not.toContain('record-migration');
  });

  test.each(KUBERNETES_MINORS)('is valid for Kubernetes %s, and refers only to existing objects', (minor) => {
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });
});

describe('retries', () => {
  test('repeats the command of a Migration, which still waits for its servers', () => {
    const { spec } = jobOf(site({ retries: 2 }));

    expect([spec.backoffLimit, spec.podFailurePolicy]).toEqual([2, undefined]);
    expect(spec.template.spec.initContainers[0].name).toBe('await-servers');
  });

  test.each([0, undefined])('%s is the default', (retries) => {
    expect(jobOf(site({ retries }))).toEqual(jobOf(site({})));
  });
});

describe('a OneOffJob that waits for a Migration', () => {
  const waiting = (props: Partial<RunOnceProps>, ordering?: Ordering) => () => {
    const chart = aChart();
    aMigration(chart, { before: [aOneOffJob(chart, props)], ordering });
  };

  test('is rejected, because an update of the library would run it again', () => {
    expect(waiting({})).toThrow('before[0] is a OneOffJob, which would run again whenever the migration does');
  });

  test('is accepted if it may run again, or if no gate is in its template', () => {
    expect(waiting({ rerunOnUpgrade: true })).not.toThrow();
    expect(waiting({}, Ordering.argoCd())).not.toThrow();
  });
});

test('a BootstrapJob waits for its database, and its command gets no way to the API server', () => {
  const chart = aChart();
  new BootstrapJob(chart, 'seed', { image: 'a:1' }).connectTo(aDatabase(chart));
  const launcher = objectsOf(chart)
    .find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('seed-launch'));
  const portsOf = (name: string) => objectOf(chart, 'NetworkPolicy', name).spec.egress
    .flatMap(({ ports }: any) => ports.map(({ port }: any) => port));

  expect(launcher.spec.template.spec.initContainers).toMatchObject([{ name: 'await-servers' }]);
  expect(JSON.parse(objectOf(chart, 'ConfigMap', 'seed-launch-await').data['servers.json']))
    .toMatchObject([{ port: 5432, statefulSet: 'orders' }]);
  expect(portsOf('seed-launch')).toContain(5432);
  expect(portsOf('seed')).not.toContain(6443);
  expect(brokenReferences(objectsOf(chart))).toEqual([]);
});
