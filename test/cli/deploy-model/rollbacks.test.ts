import { app, deploy, live, mockWorld, plain, running, shop } from './given';
import { IMAGES } from './items';

test.each<[string, string, (name: string) => object[]]>([
  ['a selector', 'another server', (name) =>
    plain('v1', 'Service', { spec: { selector: { name }, ports: [{ port: 1 }] } })],
  ['an alias', 'another server', (externalName) =>
    plain('v1', 'Service', { spec: { type: 'ExternalName', externalName } })],
  ['a host', 'another server', (name) => plain('v1', 'ConfigMap', { data: { url: `jdbc:postgresql://${name}/shop` } })],
  ['a user', 'and rolled back', (name) =>
    plain('v1', 'ConfigMap', { data: { url: `mysql://${name}@db/shop?o=${name}` } })],
])('a failure after a change of %s: %s', async (_, message, pointingAt) => {
  const servers = ['a', 'b'].flatMap((name) => app(name, { type: 'volume' }));
  await deploy(shop(app('api'), servers, pointingAt('a')));

  await deploy(shop(app('api', { fault: 'crash' }), servers, pointingAt('b')), 1, message);
});

describe('a failure after a worker has got other settings', () => {
  const url = (host: string) => `postgres://${host}/shop`;
  const other = (host: string) => url(host === 'a' ? 'b' : 'a');
  const env = (values: object) => ({ env: Object.entries(values).map(([name, value]) => ({ name, value })) });
  const sources = ['a', 'b'].flatMap((name) => [
    { ...app(name, { type: 'ConfigMap' })[0], data: { URL: url(name) } },
    { ...app(name, { type: 'Secret' })[0], data: { URL: btoa(url(name)) } },
  ]);

  test.each<[string, string, (name: string) => object]>([
    ['a ConfigMap', 'another server', (name) => ({ envFrom: [{ configMapRef: { name } }] })],
    ['a Secret', 'another server', (name) =>
      ({ env: [{ name: 'A', valueFrom: { secretKeyRef: { name, key: 'URL' } } }] })],
    ['a file', 'another server', () => ({ volumeMounts: [{ name: 'files', mountPath: '/files' }] })],
    ['swapped variables', 'another server', (name) => env({ URL: url(name), OLD: other(name) })],
    ['swapped arguments', 'another server', (name) => ({ args: ['--to', url(name), `--from=${other(name)}`] })],
    ['a renamed variable', 'another server', (name) => env({ [name]: url(name) })],
    ['a server for a file', 'another server', (name) => env({ URL: name === 'a' ? 'sqlite:///db' : url(name) })],
    ['any scheme', 'another server', (name) => env({ URL: `clickhouse://${name}/shop` })],
    ['a host as an option', 'another server', (name) => env({ URL: `postgresql:///shop?ssl=1&host=/run/${name}` })],
    ['a database as an option', 'another server', (name) => env({ URL: `jdbc:sqlserver://db;databaseName=${name}` })],
    ['an @ in an option', 'another server', (name) => env({ URL: `jdbc:sqlserver://${name};password=a@b` })],
    ['an @ in the next value', 'another server', (name) => env({ URL: `["redis://${name}","a@b"]` })],
    ['an @ in a password', 'another server', (name) => env({ URL: url(`me:a@b;c=d@${name}`) })],
    ['another option', 'and rolled back', (name) => env({ URL: `${url('a')}?application_name=${name}` })],
    ['a website', 'and rolled back', (name) => env({ URL: `https://${name}` })],
    ['an overridden key', 'and rolled back', (name) =>
      ({ envFrom: [{ secretRef: { name } }], ...env({ URL: url('a') }) })],
    ['a second server', 'and rolled back', (name) => env({ a: url('a'), [name]: url(name) })],
  ])('%s: %s', async (_, message, fieldsFor) => {
    const [first, second] = ['a', 'b'].map((name) => {
      const [worker] = app('worker');
      worker.spec.template.spec.volumes = [{ name: 'files', configMap: { name } }];
      Object.assign(worker.spec.template.spec.containers[0], fieldsFor(name));
      return [worker, ...sources];
    });
    await deploy(shop(app('api'), first));

    await deploy(shop(app('api', { fault: 'crash' }), second), 1, message);
  });

  test.each([
    ['a', 'and rolled back'], ['b', 'another server'],
  ])('another name, and the server %s: %s', async (host, message) => {
    const [first, second] = [app('worker'), app('renamed')];
    Object.assign(first[0].spec.template.spec.containers[0], env({ URL: url('a') }));
    Object.assign(second[0].spec.template.spec.containers[0], env({ URL: url(host) }));
    await deploy(shop(app('api'), first));

    await deploy(shop(app('api', { fault: 'crash' }), second), 1, message);
  });
});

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
  ])('%j of a %s is rolled back, unless that was set manually before', async (fields, kind, apiVersion, first) => {
    await deploy(shop(app('api'), plain(apiVersion, kind, { spec: first })));
    const next = shop(app('api', { fault: 'crash' }), plain(apiVersion, kind, { spec: { ...first, ...fields } }));
    await deploy(next, 1, 'and rolled back');
    Object.assign(live(`${kind}/one/plain`).spec, fields);

    await deploy(next, 1, `as before in spec.${Object.keys(fields)}`);
  });
});

describe('a failure after an image has reached a claim', () => {
  test.each([[false, 'and rolled back'], [true, 'may have converted']])(
    'in a renamed workload, as a new one (%s): %s', async (converts, message) => {
      const [claim, workload] = app('db', { type: 'volume', converts });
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
    const next = shop(app('api'), policy('old', 'Ingress'), app('new', { fault: 'crash' }), added);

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

describe('an image is new to its claim', () => {
  test('on a block device', async () => {
    const [first, second] = [false, true].map((converts) => app('db', { type: 'volume', converts }));
    const device = { volumeMounts: undefined, volumeDevices: [{ name: 'data', devicePath: '/dev/data' }] };
    [first, second].forEach(([, { spec }]) => Object.assign(spec.template.spec.containers[0], device));
    await deploy(shop(app('api'), first));

    await deploy(shop(app('api', { fault: 'crash' }), second), 1, /not rolled back.*may have converted/s);
  });

  test.each([
    [false, 'may have converted'], [true, 'and rolled back'],
  ])('after a pause, unless that lasts: %s', async (lasts, message) => {
    const [claim, { spec: { template } }] = app('db', { type: 'volume' });
    template.spec.restartPolicy = 'Never';
    const cron = (suspend: boolean) =>
      plain('batch/v1', 'CronJob', { spec: { suspend, schedule: '* * * * *', jobTemplate: { spec: { template } } } });
    await deploy(shop(app('api'), [claim], cron(true)));
    mockWorld.meanwhile = (call) =>
      call === 'apply 1'
      && Object.assign(live('CronJob/one/plain'), { status: { lastScheduleTime: '2001-09-09T01:46:00Z' } });

    await deploy(shop(app('api', { fault: 'crash' }), [claim], cron(lasts)), 1, message);
  });
});

describe('a Service switches its server', () => {
  const service = (selector?: object) => plain('v1', 'Service', { spec: { selector, ports: [{ port: 1 }] } });
  const servers = (active: string) => ['a', 'b'].flatMap((name) => {
    const objects = app(name, { type: 'volume' });
    objects[1].spec.template.metadata.labels.active = `${name === active}`;
    return objects;
  });

  test.each([
    ['from manual endpoints', undefined, { name: 'a' }, 'a'],
    ['to a proxy', { name: 'a' }, { name: 'api' }, 'a'],
    ['by the labels of pods', { active: 'true' }, { active: 'true' }, 'b'],
  ])('%s', async (_, before, after, active) => {
    await deploy(shop(app('api'), servers('a'), service(before)));

    await deploy(shop(app('api', { fault: 'crash' }), servers(active), service(after)), 1, 'another server');
  });
});

test.each(['mount', 'volume', 'schedule'])('an image that its %s kept from writing may convert', async (obstacle) => {
  const [[claim, writer], [, reader]] = [1, 2].map(() => app('db', { type: 'volume' }));
  const { template, template: { spec: pod } } = reader.spec;
  pod.containers[0].volumeMounts[0].readOnly = obstacle === 'mount';
  pod.volumes[0].persistentVolumeClaim.readOnly = obstacle === 'volume';
  const jobTemplate = { spec: { template: { ...template, spec: { ...pod, restartPolicy: 'Never' } } } };
  const cron = plain('batch/v1', 'CronJob', { spec: { schedule: '0 0 1 1 *', jobTemplate } });
  await deploy(shop(app('api'), [claim], obstacle === 'schedule' ? cron : [reader]));

  await deploy(shop(app('api', { fault: 'crash' }), [claim, writer]), 1, /not rolled back.*may have converted/s);
});
