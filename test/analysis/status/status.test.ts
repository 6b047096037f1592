import { Snapshot, statusOf } from '../../../lib/cli/progress/diagnosis';
import { warningsOf } from '../../given';
import { FAULTS, WAITS, manifestsOf } from './cases';
import { readRecording } from './recording';

const MINUTE = 60_000;
const last = (name: string): any => readRecording(name).at(-1);
const appOf = (snapshot: Snapshot) => statusOf(snapshot).constructs.find(({ name }) => name === 'app')!;
const one = (objects: any[], kind: string, name = '') => objects.find((object) => object.kind === kind && object.metadata.name.startsWith(name));
const memberOf = (snapshot: any) => one(snapshot.live, 'Pod', 'app-0');

describe.each(Object.entries(FAULTS))('the recorded fault %s', (name, { build, cause, prop, paste, waits }) => {
  test(`names ${prop}, with and without the manifests`, () => {
    for (const snapshot of [last(name), { ...last(name), declared: undefined, since: undefined }]) {
      const { state, diagnoses: [first] } = appOf(snapshot);

      expect([state, first.cause]).toEqual([waits ? 'waiting' : 'failed', cause]);
      expect(first.solutions!.find((solution) => solution.prop)).toMatchObject({ prop, ...paste && { code: paste } });
    }
    warningsOf(() => expect(manifestsOf(build, 'shop', paste)).not.toEqual([]));
  });

  test('has the same state without logs', () => {
    expect(appOf({ ...last(name), logs: {} }).state).toBe(waits ? 'waiting' : 'failed');
  });
});

test.each(Object.keys(WAITS))('the recorded wait %s is waiting until it is done', (name) => {
  const states = readRecording(name).map((snapshot) => statusOf(snapshot).state);
  const ofNamespace = readRecording(name).map((snapshot) => statusOf({ ...snapshot, declared: undefined, since: undefined }).state);

  expect(states.join()).toMatch(/^(waiting,)+done$/);
  expect(ofNamespace).toEqual(states);
});

test('a member shows the progress of its restore until it restarts or is ready', () => {
  const snapshot = last('cpu');
  const member = memberOf(snapshot);
  const restoring = () => appOf(snapshot).diagnoses.slice(0, 1).filter(({ cause }) => cause === 'restoring');
  snapshot.live = snapshot.live.filter((object: any) => object === member || !/^app-\d$/.test(object.metadata.name));
  one(snapshot.live, 'StatefulSet').metadata.annotations['cdk8s-patterns/why'] = 'no primary';
  member.metadata.annotations = { 'cdk8s-patterns/restore-progress': 'replaying WAL', 'cdk8s-patterns/restore-progress-at': '2026-01-02T00:00:00Z' };
  const running = { startedAt: '2026-01-01T00:00:00Z' };
  member.spec.nodeName = 'node-1';
  member.status = { phase: 'Running', conditions: [], containerStatuses: [{ name: member.spec.containers[0].name, state: { running } }] };

  expect(restoring()).toMatchObject([{ state: 'waiting', message: 'the backup is being restored: replaying WAL' }]);
  running.startedAt = '2026-01-03T00:00:00Z';
  expect(restoring()).toEqual([]);
  running.startedAt = '2026-01-01T00:00:00Z';
  member.status.conditions.push({ type: 'Ready', status: 'True' });
  expect(restoring()).toEqual([]);
});

describe('a failure is only a wait', () => {
  const event = (snapshot: any, reason: string) => snapshot.live.push({
    apiVersion: 'v1', kind: 'Event', metadata: { name: reason }, involvedObject: memberOf(snapshot).metadata, reason, message: reason,
  });

  test.each<[string, string, (snapshot: any) => unknown]>([
    ['while Cluster Autoscaler adds a node', 'cpu', (snapshot) => event(snapshot, 'TriggeredScaleUp')],
    ['while Karpenter adds a node', 'cpu', (snapshot) => event(snapshot, 'Nominated')],
    ['during a preemption', 'cpu', (snapshot) => memberOf(snapshot).status.nominatedNodeName = 'node-1'],
    ['if the pod has an old revision', 'cpu', ({ live }) => one(live, 'StatefulSet').status.updateRevision = 'next'],
    ['before the new generation is observed', 'memory', ({ live }) => one(live, 'Deployment').metadata.generation += 1],
    ['if the mend isn\'t applied yet', 'memory', ({ declared }) => one(declared, 'Deployment').spec.template.spec.containers[0].image = 'a:2'],
    ['if the Events are of an earlier pod of the name', 'no-probe-path', ({ live }) => one(live, 'Pod').metadata.uid = 'new'],
    ['until a quota rejects the pod again', 'quota', (snapshot) => snapshot.since = snapshot.now + MINUTE],
    ['if a certificate will create the Secret', 'no-secret', ({ live, namespaces: [namespace] }) =>
      live.push({ apiVersion: 'cert-manager.io/v1', kind: 'Certificate', metadata: { name: 'a', namespace }, spec: { secretName: 'mail' } })],
    ['if the NetworkPolicy has changed since the crash', 'not-connected', ({ live, now }) =>
      Object.assign(one(live, 'NetworkPolicy', 'app').metadata, { generation: 2, managedFields: [{ time: new Date(now).toISOString() }] })],
    ['if a server is in a namespace that can\'t be read', 'no-variable', ({ live }) => one(live, 'NetworkPolicy').spec.egress.push({
      to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'data' } }, podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'db' } } }],
    })],
  ])('%s', (_, name, change) => {
    const snapshot = last(name);
    change(snapshot);

    expect(appOf(snapshot).state).toBe('waiting');
  });
});

describe('a running database', () => {
  const annotationsOf = ({ live }: any) => one(live, 'StatefulSet').metadata.annotations;
  const feedsOf = (snapshot: Snapshot) => statusOf(snapshot).constructs.find(({ name }) => name === 'feeds')!;
  const failure = (declared: string) => ({
    'cdk8s-patterns/applied': 'old/1', 'cdk8s-patterns/apply-failed': JSON.stringify({ declared, reason: 'SettingRejected', message: 'work_mem' }),
  });

  test('has one line with its pods, its primary and its last backup', () => {
    const snapshot = last('first-start');
    const metadata = { name: 'feeds-backup-status', namespace: snapshot.namespaces[0] };
    snapshot.live.push({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'backup.success': '{"at":86400}', 'drill.success': '{' } });

    expect(statusOf(snapshot).constructs.map(({ name }) => name)).toEqual(['admin', 'app', 'feeds']);
    expect(feedsOf(snapshot))
      .toMatchObject({ kind: 'database', pods: { ready: 1, wanted: 1 }, primary: 'feeds-0', lastBackup: '1970-01-02T00:00:00.000Z', lastDrill: undefined });
  });

  test.each<[string, string, (snapshot: any) => unknown]>([
    ['done', 'with an overdue backup', (snapshot) => annotationsOf(snapshot)['cdk8s-patterns/why'] = 'the backup is overdue'],
    ['waiting', 'until its controller confirms the apply', (snapshot) => annotationsOf(snapshot)['cdk8s-patterns/applied'] += '0'],
    ['waiting', 'while a member terminates', ({ live }) => one(live, 'Pod', 'feeds-0').metadata.deletionTimestamp = 'now'],
    ['waiting', 'without one of its Services', ({ live }) => live.splice(live.indexOf(one(live, 'Service', 'feeds-primary')), 1)],
    ['waiting', 'after the failure of an earlier apply', (snapshot) => Object.assign(annotationsOf(snapshot), failure('old'))],
    ['failed', 'if this apply has failed', (snapshot) => Object.assign(annotationsOf(snapshot), failure(annotationsOf(snapshot)['cdk8s-patterns/declared']))],
  ])('is %s %s', (state, _, change) => {
    const snapshot = last('first-start');
    change(snapshot);

    expect(feedsOf(snapshot).state).toBe(state);
  });
});

test('a failed migration names the apps that wait for it, and its log', () => {
  expect(appOf(last('migration')).diagnoses[0])
    .toMatchObject({ message: expect.stringContaining('blocks web'), evidence: expect.arrayContaining([expect.stringContaining('shop.log')]) });
});

test('a failed migration blocks no app that is complete', () => {
  const snapshot = last('migration');
  const web = one(snapshot.live, 'Deployment', 'web');
  Object.assign(web, { spec: { ...web.spec, replicas: 0 }, status: { observedGeneration: web.metadata.generation } });

  expect(appOf(snapshot).diagnoses[0].message).toMatch(/has failed$/);
});

test('a kind without a rule, and a Secret, are named as not checked', () => {
  const snapshot = last('no-key');
  const widget = { apiVersion: 'acme.io/v1', kind: 'Widget', metadata: { name: 'a', namespace: snapshot.namespaces[0] } };
  [snapshot.live, snapshot.declared].forEach((objects) => objects.push(widget));

  expect(statusOf(snapshot).notChecked).toEqual(['Secret given', 'Widget a']);
});

test.each([['search', 'done'], ['app', 'failed'], ['typo', 'waiting']])('the construct %s alone is %s', (name, state) => {
  expect(statusOf({ ...last('not-connected'), names: [name] })).toMatchObject({ state, constructs: [{ name }] });
});
