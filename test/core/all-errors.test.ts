import { Chart, Duration } from 'cdk8s';
import { Account, Expose, Health, IngressController, Metrics, PatternDefaults, RandomSecret, Rollout, StaticSite, Tls } from '../../lib';
import { aChart, aMigration, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker } from '../given';

type Create = (chart: Chart, props: any) => unknown;

const GROUPS = { security: { user: -1 }, scheduling: { zones: [1] }, imagePull: { policy: 'x' } };
const CONTAINER = { ...GROUPS, name: 'A', image: 'api:latest', resources: { cpu: 'x' }, metadata: { labels: 1 } };
const PROGRAM = {
  ...CONTAINER, command: [], env: { 1: 'a' }, config: [1], volumes: { data: 1 }, dns: 1, lifecycle: { postStart: [] }, account: Account.aws('x'),
};
const SERVER = { ...PROGRAM, health: Health.http('ready', '/live'), metrics: Metrics.prometheus({ path: 'x' }), maxUnavailable: 0 };
const DEPLOYMENT = { ...SERVER, replicas: -1, rollout: Rollout.rolling({ maxSurge: -1 }), adopt: { podLabels: {} } };
const JOB = { ...PROGRAM, init: [{ name: 'A' }], deadline: Duration.seconds(0), retries: -1, keepFor: 1 };

function errorsOf(create: Create, props: object): string[] {
  try {
    create(aChart(), props);
    return [];
  } catch (error) {
    return (error as Error).message.split('\n').sort();
  }
}

describe('errors of independent props are reported together', () => {
  test.each<[string, Create, object]>([
    ['StatelessWebApp', aWebApp, { ...DEPLOYMENT, port: 0, expose: Expose.ingress({ host: 'x', controller: IngressController.traefik(), tls: Tls.fromSecret('api') }) }],
    ['Worker', aWorker, { ...DEPLOYMENT, health: 1, metrics: 1, ports: 1, singleton: 1 }],
    ['StatefulApp', aStatefulApp, { ...SERVER, members: 0, quorum: 1, podManagementPolicy: 'x', updateStrategy: 1, whenDeleted: 1, whenScaled: 1 }],
    ['OneOffJob', aOneOffJob, JOB],
    ['ScheduledJob', aScheduledJob, { ...JOB, schedule: 'daily', timeZone: 'Mars', concurrencyPolicy: 'x', suspend: 1, startingDeadline: 1 }],
    ['Migration', aMigration, { ...JOB, before: [1], after: 1, ordering: 1, toolsImage: 'python' }],
    ['StaticSite', (chart, props) => new StaticSite(chart, 'site', { image: 'site:1', ...props }),
      { ...CONTAINER, folder: 'x', singlePage: 1, notFoundPage: 'x', cacheForever: ['/'], headers: 1, redirects: 1, files: 1, replicas: -1 }],
    ['RandomSecret', (chart, props) => new RandomSecret(chart, 'session', { keys: ['a'], ...props }),
      { name: 'A', keys: [], length: 1, image: 'python', imagePullPolicy: 'x', resources: { cpu: 'x' } }],
    ['PatternDefaults', (chart, props) => PatternDefaults.of(chart).set(props), { ...GROUPS, stage: 'x', labels: {}, ordering: 1 }],
  ])('%s', (_, create, invalid) => {
    const separately = Object.entries(invalid).map(([prop, value]) => errorsOf(create, { [prop]: value }));
    separately.forEach((errors) => expect(errors).toHaveLength(1));
    expect(errorsOf(create, invalid)).toEqual(separately.flat().sort());
  });

  test('an invalid prop causes no errors in the props that use it', () => {
    expect(errorsOf(aWebApp, { name: 'A', image: 'api', init: [{ name: 'wait' }], autoscaling: { maxReplicas: 3 } })).toHaveLength(2);
  });
});
