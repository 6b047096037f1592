// A container that keeps restarting is ready between its ends.
import { Health } from '../../../lib';
import { statusOf } from '../../../lib/cli/progress/diagnosis';
import { aDatabase, aStatefulApp, aWorker } from '../../given';
import { CRASH, ago, diagnosisOf, running, unready } from './failing-app';

const sidecars = [{ name: 'sync', image: 'acme/sync:1' }];
const LIVE = running({ health: Health.http('/', '/live'), sidecars }, (app, chart) =>
  [app.connectTo(aDatabase(chart), { proxy: true }), aWorker(chart), aStatefulApp(chart)])
  .filter(({ kind }) => /^(Pod|Deployment|StatefulSet|ReplicaSet|NetworkPolicy)$/.test(kind));

/** A `server` must stay up, a `program` may end by design, and a `part` of a database restarts in a failover. */
const PLACES = [
  { title: 'a web app', role: 'server', name: 'app' },
  { title: 'a stateful app', role: 'server', name: 'queue' },
  { title: 'a worker', role: 'program', name: 'mailer' },
  { title: 'a sidecar', role: 'program', name: 'app', sidecar: 'sync' },
  { title: 'a proxy', role: 'program', name: 'app', sidecar: 'proxy-orders-primary' },
  { title: 'a foreign Deployment', role: 'program', name: 'mailer', kind: 'Deployment' },
  { title: 'a foreign DaemonSet', role: 'program', name: 'queue', kind: 'DaemonSet' },
  { title: 'a bare pod', role: 'program', name: 'mailer', kind: 'Pod' },
  { title: 'a member', role: 'part', name: 'orders' },
  { title: 'a controller', role: 'part', name: 'orders-controller' },
];
/** Each has the roles for which it is a fault. */
const ENDS = {
  error: { exitCode: 1, faultOf: /server|program/ },
  memory: { exitCode: 137, reason: 'OOMKilled', faultOf: /server|program/ },
  memoryOfChild: { exitCode: 0, reason: 'OOMKilled', faultOf: /server|program/ },
  probe: { exitCode: 0, isKilled: true, faultOf: /server|program/ },
  success: { exitCode: 0, faultOf: /server/ },
  node: { exitCode: 255, reason: 'Unknown', faultOf: /^$/ },
};
/** Without `up`, the container is between two runs. */
const MOMENTS = [
  { restarts: 1, ran: 20, up: 10, ofFault: 'open', otherwise: 'open' },
  { restarts: 1, ran: 20, up: 30, ofFault: 'done', otherwise: 'done' },
  { restarts: 1, ran: 130, up: 15, ofFault: 'done', otherwise: 'done' },
  { restarts: 2, ran: 130, up: 15, ofFault: 'open', otherwise: 'note' },
  { restarts: 6, ran: 2, up: 20, ofFault: 'open', otherwise: 'done' },
  { restarts: 6, ran: 130, ofFault: 'open', otherwise: 'open' },
  { restarts: 6, ran: 130, up: 160, ofFault: 'open', otherwise: 'note' },
  { restarts: 60, ran: 130, up: 200, ofFault: 'done', otherwise: 'done' },
  { restarts: 6, ran: 700, up: 15, ofFault: 'note', otherwise: 'note' },
  { restarts: 6, ran: 90_000, up: 15, ofFault: 'done', otherwise: 'done' },
];

function outcomeOf({ name, sidecar, kind }: any, end: any, moment: any): string {
  const { restarts, ran, up, failover, replaced, isUnready } = moment;
  const live = LIVE.map((object) => ({ ...object, metadata: { ...object.metadata }, status: { ...object.status } }));
  const [workload, pod, member] =
    [name, `${name}-0`, 'orders-0'].map((uid) => live.find(({ metadata }) => metadata.uid === uid));
  const ended = (up ?? 0) + 10;
  const status = {
    name: sidecar ?? pod.spec.containers[0].name,
    ready: up !== undefined,
    restartCount: restarts,
    state: up === undefined ? { waiting: {} } : { running: { startedAt: ago(up) } },
    lastState: { terminated: { ...end, startedAt: ago(ended + ran), finishedAt: ago(ended) } },
  };
  pod.status[sidecar ? 'initContainerStatuses' : 'containerStatuses'] = [status];
  member.status.conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: ago(failover ?? 900) }];
  if (replaced) {
    member.metadata.creationTimestamp = ago(replaced);
    member.status = { phase: 'Pending' };
  }
  if (isUnready) {
    pod.status.conditions = [];
  }
  if (end.isKilled) {
    live.push({
      apiVersion: 'v1', kind: 'Event', metadata: { name: 'kill' }, reason: 'Killing', message: 'failed liveness probe',
      involvedObject: { uid: pod.metadata.uid, fieldPath: `{${status.name}}` }, lastTimestamp: ago(ended),
    });
  }
  const checked = kind === 'Pod' ? pod : workload;
  if (kind) {
    Object.assign(checked, { kind }).metadata.labels = {};
  }
  const { state, constructs } =
    statusOf({ now: Date.parse(ago(0)), namespaces: ['shop'], declared: [checked], live, unread: [], logs: {} });
  const hasNote = constructs[0]?.diagnoses.some(({ cause }) => ['restarts', 'out-of-memory'].includes(cause));
  return state !== 'done' ? 'open' : hasNote ? 'note' : 'done';
}

test.each(PLACES)('the restarts of $title are judged by their end, their length and the moment', (place) => {
  const wrong = Object.entries(ENDS).flatMap(([way, end]) => MOMENTS.flatMap((moment) => {
    const usual = end.faultOf.test(place.role) ? moment.ofFault : moment.otherwise;
    const wanted = usual === 'done' && way.startsWith('memory') ? 'note' : usual;
    const found = outcomeOf(place, end, moment);
    return found === wanted ? [] : [{ way, moment, wanted, found }];
  }));

  expect(wrong).toEqual([]);
});

test('an app that has crashed in a failover of its database causes no long wait', () => {
  expect(outcomeOf(PLACES[0], ENDS.error, { restarts: 4, ran: 300, up: 15, failover: 20 })).toBe('note');
  expect(outcomeOf(PLACES[0], ENDS.error, { restarts: 4, ran: 2, up: 15, failover: 20 })).toBe('done');
  expect(outcomeOf(PLACES[0], ENDS.error, { restarts: 4, ran: 1, up: 15, failover: 28 })).toBe('done');
  expect(outcomeOf(PLACES[0], ENDS.error, { restarts: 2, ran: 300, up: 15, replaced: 30 })).toBe('note');
});

test.each([
  ['Liveness probe failed: statuscode: 404', 2, 'waiting'],
  ['Liveness probe failed: statuscode: 404', 60, 'done'],
  ['Liveness probe failed: statuscode: 503', 2, 'done'],
  ['Liveness probe failed: context deadline exceeded', 2, 'done'],
  ['Liveness probe failed: sh: 1: curl: not found', 2, 'waiting'],
  ['Liveness probe failed: bash: line 1: /health.sh: No such file or directory', 2, 'waiting'],
  ['Liveness probe failed: sh: 1: /health.sh: Permission denied', 2, 'waiting'],
  ['Liveness probe failed: cat: /tmp/beat: No such file or directory', 2, 'done'],
  ['Liveness probe failed: curl: (22) The requested URL returned error: 404', 2, 'waiting'],
  ['Liveness probe failed: curl: (22) The requested URL returned error: 429', 2, 'done'],
  ['Liveness probe failed: wget: server returned error: HTTP/1.1 401 Unauthorized', 2, 'waiting'],
  ['Liveness probe failed: ERROR 404: Not Found.', 2, 'waiting'],
  ['Liveness probe failed: Get "/login": stopped after 10 redirects', 2, 'waiting'],
  ['Liveness probe errored: executable file not found', 2, 'done'],
  ['Readiness probe failed: statuscode: 401', 1, 'waiting'],
  ['Readiness probe failed: statuscode: 404', 2, 'done'],
  ['Readiness probe failed: statuscode: 503', 1, 'done'],
  ['Container app failed liveness probe', 20, 'waiting'],
  ['Container app failed liveness probe', 100, 'done'],
])('a container that has run for 100 s and been ready for 2 s, with "%s" %d s ago, is %s', (message, age, state) => {
  expect(stateAfter([[message, age]])).toBe(state);
});

test.each([
  [110, 2, 'waiting'], [110, 110, 'done'], [500, 2, 'done'],
])('a container that was killed %d s ago, and refused that probe %d s ago, is %s', (killed, refused, state) => {
  const lastState = { terminated: { exitCode: 143, startedAt: ago(300), finishedAt: ago(101) } };

  expect(stateAfter(
    [['Container app failed liveness probe', killed], ['Liveness probe failed: connection refused', refused]],
    ({ status }) => Object.assign(status.containerStatuses[0], { restartCount: 1, lastState }),
  )).toBe(state);
});

test.each([[5, 'done'], [1, 'waiting']])('a request that passed 2 s ago, and got 404 %d s ago, is %s', (age, state) => {
  expect(stateAfter(
    [['Liveness probe failed: statuscode: 404', age]],
    ({ spec: { containers: [main] } }) => main.livenessProbe.httpGet = main.readinessProbe.httpGet,
  )).toBe(state);
});

/** Returns the state of an app that has been ready for 2 s. Each Event is a message and its age. */
function stateAfter(events: [string, number][], change?: (pod: any) => unknown): string {
  const original = LIVE.find(({ metadata }) => metadata.uid === 'app-0');
  const pod = JSON.parse(JSON.stringify(original));
  pod.status.conditions[0].lastTransitionTime = ago(2);
  change?.(pod);
  const reported = events.map(([message, age], i) => ({
    apiVersion: 'v1', kind: 'Event', metadata: { name: `e${i}` }, involvedObject: { uid: 'app-0', fieldPath: '{app}' },
    reason: message.startsWith('Container') ? 'Killing' : 'Unhealthy', message, lastTimestamp: ago(age),
  }));
  return diagnosisOf([...LIVE.filter((one) => one !== original), pod, ...reported])?.state ?? 'done';
}

test('a note doesn\'t make a pod done that isn\'t ready', () => {
  const moment = { restarts: 1, ran: 700, up: 15, isUnready: true };

  expect(outcomeOf({ name: 'mailer', kind: 'Pod' }, ENDS.memory, moment)).toBe('open');
});

test.each([[137, 'ContainerStatusUnknown'], [255, 'Unknown']])('the end %d, %s blames no prop', (exitCode, reason) => {
  const lastState = { terminated: { ...CRASH.lastState.terminated, exitCode, reason } };
  const { state, solutions = [] } = diagnosisOf(unready(LIVE, { ...CRASH, lastState }));

  expect([state, solutions]).toEqual(['waiting', []]);
});
