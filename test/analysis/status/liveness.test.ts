import { Duration } from 'cdk8s';
import { Health, Probe } from '../../../lib';
import { CRASH, ago, diagnosisOf, running, unready } from './failing-app';

const withLiveness = (liveness: Probe) =>
  running({ health: Health.of({ startup: Probe.tcp(), readiness: Probe.http('/'), liveness }) });
const APPS = {
  usual: running({ health: Health.http('/', '/live'), args: ['serve'] }),
  separate: withLiveness(Probe.exec(['check'])),
  slow: withLiveness(Probe.exec(['check'], { period: Duration.minutes(5) })),
};

test.each([
  ['separate', 100, 5, 'Startup', 1, 'waiting'],
  ['separate', 100, 30, 'Startup', 1, 'done'],
  ['separate', 100, 30, 'Startup', 25, 'waiting'],
  ['separate', 100, 80, 'Startup', 25, 'done'],
  ['separate', 100, 30, 'Liveness', 1, 'waiting'],
  ['separate', 100, 80, 'Liveness', 1, 'done'],
  ['separate', 9000, 5, 'Readiness', 25, 'done'],
  ['slow', 100, 5, 'Startup', 1, 'done'],
  ['usual', 100, 5, 'Startup', 25, 'done'],
] as const)('%s liveness, up %d s, ready %d s, %s failed %d times: %s', (app, up, ready, kind, count, state) => {
  const live = JSON.parse(JSON.stringify(APPS[app]));
  const { status } = live.find(({ metadata }: any) => metadata.uid === 'app-0');
  status.conditions[0].lastTransitionTime = ago(ready);
  status.containerStatuses[0].state.running.startedAt = ago(up);
  live.push({
    apiVersion: 'v1', kind: 'Event', metadata: { name: 'e' }, involvedObject: { uid: 'app-0', fieldPath: '{app}' },
    reason: 'Unhealthy', message: `${kind} probe failed: anything`, count, lastTimestamp: ago(ready),
  });

  expect(diagnosisOf(live)?.state ?? 'done').toBe(state);
});

test.each([
  [{ exitCode: 0, startedAt: ago(80) }, []],
  [{ exitCode: 137, startedAt: ago(80) }, []],
  [{ exitCode: 137 }, ['resources.memory']],
  [{ reason: 'StartError', message: 'exec: "/entrypoint.sh": permission denied' }, []],
  [{ reason: 'StartError', message: 'exec: "serve": executable file not found' }, ['command']],
])('the end %j blames a prop only if no probe or entry point explains it', (end, props) => {
  const lastState = { terminated: { ...CRASH.lastState.terminated, ...end } };

  expect(diagnosisOf(unready(APPS.usual, { ...CRASH, lastState })).solutions?.map(({ prop }) => prop)).toEqual(props);
});

test.each([
  ['', ['args']],
  ['Usage: server COMMAND', ['args']],
  ['A default config has been generated. Edit it and restart.', []],
])('a quick exit with 0 after the log %j blames %j', (log, props) => {
  const lastState = { terminated: { ...CRASH.lastState.terminated, exitCode: 0 } };
  const { solutions } = diagnosisOf(unready(APPS.usual, { ...CRASH, lastState }), { 'app/previous': log });

  expect(solutions?.map(({ prop }) => prop)).toEqual(props);
});
