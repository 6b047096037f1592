import { app, deploy, live, mockWorld, plain, running, shop } from './given';
import { IMAGES } from './items';

test.each([
  [1, 'and rolled back'], [2, 'may have converted'],
])('a CronJob without Jobs, last run on day %i: %s', async (day, message) => {
  const [first, second] = [false, true].map((converts) => {
    const [claim, { spec: { template } }] = app('data', { type: 'volume', converts });
    template.spec.restartPolicy = 'Never';
    return [claim, ...plain('batch/v1', 'CronJob',
      { spec: { schedule: '@daily', jobTemplate: { spec: { template } } } })];
  });
  const ranOn = (one: number) =>
    Object.assign(live('CronJob/one/plain'), { status: { lastScheduleTime: `2001-09-0${one}T00:00:00Z` } });
  await deploy(shop(app('api'), first));
  ranOn(1);
  mockWorld.meanwhile = (call) => call === 'apply 1' && ranOn(day);

  await deploy(shop(app('api', { fault: 'crash' }), second), 1, message);
});

describe('a failed version that sets', () => {
  const [{ spec: { replicas: _, ...spec } }] = app('plain');
  const jobTemplate = { spec: { template: { spec: { ...spec.template.spec, restartPolicy: 'Never' } } } };

  test.each<[object, string, string, object]>([
    [{ sessionAffinity: 'ClientIP' }, 'Service', 'v1', { ports: [{ port: 1 }] }],
    [{ suspend: true }, 'CronJob', 'batch/v1', { schedule: '@daily', jobTemplate }],
    [{ replicas: 5 }, 'Deployment', 'apps/v1', spec],
  ])('%j of a %s is rolled back, to any manual setting', async (fields, kind, apiVersion, first) => {
    await deploy(shop(app('api'), plain(apiVersion, kind, { spec: first })));
    const next = shop(app('api', { fault: 'crash' }), plain(apiVersion, kind, { spec: { ...first, ...fields } }));
    await deploy(next, 1, 'and rolled back');
    expect(live(`${kind}/one/plain`).spec).toEqual(first);
    Object.assign(live(`${kind}/one/plain`).spec, fields);

    await deploy(next, 1, 'and rolled back');
    expect(live(`${kind}/one/plain`).spec).toMatchObject(fields);
  });
});

describe('a failure after an image has reached a claim', () => {
  test.each([[false, 'and rolled back'], [true, 'may have converted']])(
    'in a renamed workload, as a new one (%s): %s', async (converts, message) => {
      const [claim, workload] = app('db', { type: 'volume', converts, fault: 'crash' });
      const renamed = { ...workload, metadata: app('next')[0].metadata };
      await deploy(shop(app('api'), app('db', { type: 'volume' })));

      await deploy(shop(app('api', { fault: 'crash' }), [claim, renamed]), 1, message);
    });

  test('from a sidecar is not rolled back', async () => {
    const [first, second] = [false, true].map((converts) => app('db', { type: 'volume', converts }));
    [first, second].forEach(([, { spec }]) => spec.template.spec.containers.push({ name: 'side', image: IMAGES[1] }));
    await deploy(shop(app('api'), first));

    await deploy(shop(app('api', { fault: 'crash' }), second), 1, 'may have converted');
  });
});

describe('a rollback deletes a new', () => {
  const policy = (name: string, direction: string, matchLabels = {}) => plain('networking.k8s.io/v1', 'NetworkPolicy',
    { metadata: { name, namespace: 'one' }, spec: { podSelector: { matchLabels }, policyTypes: [direction] } });

  test.each([
    ['quota', 'first', plain('v1', 'ResourceQuota', { spec: { hard: { pods: '9' } } })],
    ['LimitRange', 'first', plain('v1', 'LimitRange', { spec: { limits: [] } })],
    ['policy that isolates an app', 'first', policy('new', 'Egress')],
    ['policy that isolates no further', 'last', policy('new', 'Ingress')],
    ['policy of a new app', 'last', policy('new', 'Egress', { name: 'new' })],
  ])('%s %s', async (_, when, added) => {
    await deploy(shop(app('api'), policy('old', 'Ingress')));
    const next = shop(app('api', { fault: 'crash' }), policy('old', 'Ingress'), app('new', { fault: 'crash' }), added);

    await deploy(next, 1, 'and rolled back', '--allow=traffic-denied');
    expect(mockWorld.calls.indexOf('delete') < mockWorld.calls.lastIndexOf('apply')).toBe(when === 'first');
    expect(await running()).toBe('api,old');
  });
});

test('an init container may convert a claim that no other container mounts', async () => {
  const [first, second] = IMAGES.map((image) => {
    const objects = app('db', { type: 'volume' });
    const pod = objects[1].spec.template.spec;
    pod.initContainers = [{ ...pod.containers[0], name: 'migrate', image }];
    delete pod.containers[0].volumeMounts;
    return objects;
  });
  await deploy(shop(app('api'), first));

  await deploy(shop(app('api', { fault: 'crash' }), second), 1, 'may have converted');
});
