import { Chart } from 'cdk8s';
import { Connection, Migration, MigrationProps, Ordering } from '../../../lib';
import { brokenReferences } from '../../../lib/replicated/references';
import { aChart, aDatabase, aKeyValueStore, aMigration, aWebApp, objectOf, objectsOf } from '../../given';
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
  JSON.parse(objectOf(site({ singleAttempt: true }, connect), 'ConfigMap', 'migrate-await').data['servers.json']);

/** Decides as the Job controller does: the first rule that matches a failed pod. */
function actionFor(job: any, exitCodes: { [container: string]: number }, conditions: string[]): string {
  const matches = ({ onExitCodes: codes, onPodConditions }: any): boolean => codes
    ? Boolean(exitCodes[codes.containerName])
      && codes.values.includes(exitCodes[codes.containerName]) === (codes.operator === 'In')
    : onPodConditions.some(({ type }: any) => conditions.includes(type));
  return job.spec.podFailurePolicy.rules.find(matches)?.action ?? 'Count';
}

describe('a Migration with singleAttempt', () => {
  const chart = site({ singleAttempt: true });
  const tolerant = jobOf(site({ singleAttempt: true, ignoreDisruptions: true, failOnExitCodes: [2] }));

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
    aMigration(one, { singleAttempt: true, before, after, init: [{ name: 'prepare' }] }).connectTo(aDatabase(one));

    expect(jobOf(one).spec.template.spec.initContainers.map(({ name }: any) => name))
      .toEqual(['await-rollout', 'await-servers', 'prepare', 'migrate']);
  });

  test('gives the waiting container no binding, and the command no token', () => {
    const mounts = jobOf(chart).spec.template.spec.initContainers
      .map(({ volumeMounts }: any) => volumeMounts.map(({ name }: any) => name).sort());

    expect(mounts).toEqual([['await-servers', 'await-servers-token', 'tmp'], ['binding-orders', 'tmp']]);
  });

  test.each<[string, Connect, object[]]>([
    ['a database and a store', (migration, one) => {
      [aDatabase(one), aKeyValueStore(one, {}, 'cache')].forEach((server) => migration.connectTo(server));
    }, [{ port: 5432, statefulSet: 'orders' }, { port: 6379, statefulSet: 'cache' }]],
    ['the database behind a pooler', (migration, one) => {
      migration.connectTo(aDatabase(one, { pooler: {}, databases: [{ name: 'orders' }] }).pooled('orders'));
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
    const one = site({ singleAttempt: true, ordering: Ordering.helmHooks() });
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

describe('retries: undefined of a Migration', () => {
  test('gives the default, in a Job with the name that releases gave it', () => {
    const [job, released] = [undefined, 3].map((retries) => jobOf(site({ retries })));

    expect(job.spec).toEqual(jobOf(site({})).spec);
    expect(job.metadata.name).toBe(released.metadata.name);
    expect(released.spec.backoffLimit).toBe(3);
  });

  test('changes nothing with singleAttempt, which no release has', () => {
    expect(objectsOf(site({ singleAttempt: true, retries: undefined })))
      .toEqual(objectsOf(site({ singleAttempt: true })));
  });
});
