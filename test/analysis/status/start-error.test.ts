import { Health } from '../../../lib';
import { CRASH, ago, diagnosisOf, running, unready } from './failing-app';

const APP = running({ health: Health.http('/', '/live') });
const MESSAGES = {
  runtime: 'failed to create containerd task: failed to start shim: can\'t find shim for sandbox 88ce: not found',
  command: 'exec: "serve": executable file not found',
};
const EARLIER = ['Failed to pull image "app"', 'Error: ErrImagePull', 'Error: secret "keys" not found'];
const STATES = { waits: CRASH.state, runs: { running: { startedAt: ago(1) } } };

test.each([
  ['runtime', 1, 1, 'waits', 'waiting'],
  ['runtime', 1, 9, 'waits', 'waiting'],
  ['runtime', 2, 1, 'waits', 'waiting'],
  ['runtime', 3, 2, 'waits', 'failed'],
  ['runtime', 1, 2, 'runs', 'waiting'],
  ['runtime', 3, 3, 'runs', 'waiting'],
  ['command', 1, 0, 'waits', 'failed'],
  ['command', 1, 1, 'runs', 'waiting'],
] as const)('the %s has failed %d times in %d restarts, and it %s: %s', (cause, count, restartCount, now, state) => {
  const message = MESSAGES[cause];
  const terminated = { reason: 'StartError', exitCode: 128, message, finishedAt: ago(12) };
  const event = {
    apiVersion: 'v1', kind: 'Event', metadata: { name: 'e' }, involvedObject: { uid: 'app-0', fieldPath: '{app}' },
    reason: 'Failed', message: `Error: ${message}`, count, lastTimestamp: ago(12),
  };
  const earlier = EARLIER.map((text) => ({ ...event, metadata: { name: text }, message: text, count: 5 }));
  const live = unready(APP, { state: STATES[now], lastState: { terminated }, restartCount });

  expect(diagnosisOf([...live, ...earlier, event]).state).toBe(state);
});
