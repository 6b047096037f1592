import { Duration } from 'cdk8s';
import { Health, Rollout } from '../../lib';
import { aChart, aWorker, objectOf } from '../given';

test.each([
  ['no probe', {}, 20],
  ['no probe, and other options of the rollout', { rollout: Rollout.rolling({ maxSurge: 2 }) }, 20],
  ['a readiness probe', { health: Health.exec(['check'], ['ready']) }, 5],
  ['its own minReady', { rollout: Rollout.rolling({ minReady: Duration.seconds(3) }) }, 3],
])('the rollout of a worker with %s waits for a crash of each new pod', (_, props, seconds) => {
  expect(objectOf(aWorker(aChart(), props), 'Deployment', 'mailer').spec.minReadySeconds).toBe(seconds);
});
