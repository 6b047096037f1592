import { Chart } from 'cdk8s';
import { Connection, MigrationProps, Rollout } from '../../../lib';
import { hasMadeWay, hasStarted, heldBack, lastAttemptOf, replacedMigrations } from '../../../lib/cli/releases/rules';
import { KubeObject, ObjectSet } from '../../../lib/analysis/objects';
import { aMigration, aOneOffJob, aScheduledJob, aWebApp, aWorker, withoutDigest } from '../../given';
import { Build, beside, deployed, manifestsOf, namesOf, podOf } from './given';

const [RUNNING, WAITING] = [{ running: {} }, { waiting: { reason: 'ImagePullBackOff' } }];
const exited = (exitCode: number): object => ({ terminated: { exitCode } });
const migration = (chart: Chart, props: Partial<MigrationProps>, id = 'migrate') => {
  const construct = aMigration(chart, props, id);
  construct.connectTo(Connection.postgresql({ host: '203.0.113.1' }));
  return construct;
};
const version = (VERSION: string, props = {}): Build => (chart) =>
  migration(chart, { env: { VERSION }, before: [aWebApp(chart)], ...props });
const jobsOf = ({ live }: { live: ObjectSet }): KubeObject[] => live.ofType('Job');

describe('a replaced migration', () => {
  test.each<[string, Build, Build, string[]]>([
    ['is another version', version('1'), version('2'), ['Job migrate']],
    ['is one with retries', version('1', { retries: 6 }), version('2'), ['Job migrate']],
    ['is one that the chart no longer has', version('1'), (chart) => aWebApp(chart), ['Job migrate']],
    ['is not the same version', version('1'), version('1'), []],
    ['is no OneOffJob', (chart) => aOneOffJob(chart), (chart) => aOneOffJob(chart, { env: { A: 'b' } }), []],
  ])('%s', (_, before, after, names) => {
    const now = deployed(before, after);
    expect(replacedMigrations(now).jobs).toEqual([]);
    jobsOf(now).forEach((job) => Object.assign(job, { status: {} }));

    expect(namesOf(replacedMigrations(now).jobs)).toEqual(names);
  });

  test('is found without a record, as after kubectl apply, but not that of another chart', () => {
    const now = deployed(version('1'), version('2'));
    const others = manifestsOf((chart) => migration(chart, { before: [aWebApp(chart, {}, 'blog')] }, 'other'));
    jobsOf(now).forEach((job) => Object.assign(job, { status: {} }));

    expect(replacedMigrations({ ...beside(now, ...others), own: [] }).jobs).toEqual([jobsOf(now)[0]]);
  });

  test('is active while a pod is, also if its Job has ended or was deleted', () => {
    const now = deployed(version('1'), version('2'));
    const [old, current] = jobsOf(now).map((job) => podOf(job, { migrate: RUNNING }));
    const ofDeleted = { ...current, metadata: { ...current.metadata, ownerReferences: [{ uid: 'deleted' }] } };
    const ended = { ...old, status: { phase: 'Failed' } };

    expect(replacedMigrations(beside(now, old, current, ofDeleted, ended)).pods).toEqual([old, ofDeleted]);
  });

  test.each<[string, object, { [container: string]: object } | undefined, number | undefined]>([
    ['is deleted before its first pod', {}, undefined, undefined],
    ['is deleted while it waits for a server', {}, { 'await-servers': RUNNING }, undefined],
    ['is deleted while it waits for its image', {}, { 'await-servers': exited(0), 'migrate': WAITING }, undefined],
    ['is failed between two attempts', { failed: 2 }, undefined, 0],
    ['is failed while its next pod starts', { failed: 2 }, { migrate: WAITING }, 0],
    ['keeps a first attempt that is running', {}, { migrate: RUNNING }, 0],
    ['keeps a later attempt that is running', { failed: 2 }, { migrate: RUNNING }, 2],
    ['counts an uncounted failure', { uncountedTerminatedPods: { failed: ['a'] } }, { migrate: RUNNING }, 1],
    ['may record its success', { failed: 1 }, { 'migrate': exited(0), 'record-migration': RUNNING }, 1],
    ['remains if it has just succeeded', { failed: 1, succeeded: 1 }, undefined, 1],
  ])('%s', (_, status, states, limit) => {
    const job = { ...jobsOf(deployed(version('1')))[0], status };

    expect(lastAttemptOf(job, new ObjectSet(states ? [podOf(job, states)] : []))).toBe(limit);
  });
});

test('a rollback doesn\'t wait for a migration that has only waited for its servers', () => {
  const job = { ...jobsOf(deployed(version('1')))[0], status: {} };
  const pods = [WAITING, RUNNING].map((migrate) => podOf(job, { 'await-servers': exited(0), migrate }));

  expect(pods.map((pod) => hasStarted(job, new ObjectSet([pod])))).toEqual([false, true]);
});

describe('a migration holds back', () => {
  const held = (build: Build, ...done: string[]): string[][] => {
    const { objects, jobs } = heldBack(manifestsOf(build), (job) => done.includes(withoutDigest(job.metadata.name)));
    return [objects, jobs].map(namesOf);
  };

  test('the workloads that wait for it, with their autoscalers, until it is done', () => {
    const build: Build = (chart) => {
      const api = aWebApp(chart, { autoscaling: { maxReplicas: 5 } });
      aWorker(chart);
      migration(chart, { before: [api, aScheduledJob(chart)] });
    };

    expect(held(build)).toEqual([['CronJob report', 'Deployment api', 'HorizontalPodAutoscaler api'], ['Job migrate']]);
    expect(held(build, 'migrate')).toEqual([[], []]);
  });

  test.each<[string, string, string[], string[], boolean]>([
    ['nothing once its key exists', 'own', [], [], true],
    ['them with the key of another version', 'other', [], [], false],
    ['them while a quota counts its pod', 'own', ['ResourceQuota'], [], false],
    ['them if a quota may count its pod', 'own', [], ['ResourceQuota'], false],
  ])('%s', (_, key, kinds, unread, isOpen) => {
    const [job] = jobsOf(deployed(version('1')));
    const metadata = { name: 'migrate-done', namespace: 'shop' };
    const data = { [key === 'own' ? job.metadata.name : key]: 'now' };
    const live = ['ConfigMap', ...kinds].map((kind) => ({ apiVersion: 'v1', kind, metadata, data }));

    expect(hasMadeWay(job, { now: 0, namespaces: ['shop'], logs: {}, live, unread })).toBe(isOpen);
  });

  test('no app whose old pods have to stop first', () => {
    expect(held((chart) => migration(chart, { before: [aWorker(chart, { rollout: Rollout.recreate() })] })))
      .toEqual([[], []]);
  });

  test('later migrations, each until its turn', () => {
    const build: Build = (chart) => {
      const api = aWebApp(chart);
      migration(chart, { before: [migration(chart, { before: [api] }, 'data')] });
      migration(chart, { after: [api], before: [aWorker(chart)] }, 'contract');
    };

    expect([held(build), held(build, 'migrate'), held(build, 'migrate', 'data')]).toEqual([
      [['Deployment api', 'Deployment mailer', 'Job contract', 'Job data'], ['Job migrate']],
      [['Deployment api', 'Deployment mailer', 'Job contract'], ['Job data']],
      [['Deployment mailer'], ['Job contract']],
    ]);
  });
});
