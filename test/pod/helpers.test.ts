import { Chart, Size } from 'cdk8s';
import { AppSecret, FileSource, HelperContainer, Port, Probe, StatelessWebAppProps, Variable, Volume } from '../../lib';
import { objectOf, objectsOf } from '../declared';
import { VERIFYING, HOME, aChart, aDatabase, aWebApp } from '../given';
import { brokenReferences } from '../../lib/replicated/references';

const IMAGE = 'ghcr.io/acme/helper:2.0.0';
const html = Volume.scratch(Size.mebibytes(32));

function built(props: Partial<StatelessWebAppProps>): any[] {
  const chart = aChart();
  aWebApp(chart, props).connectTo(aDatabase(chart), { env: { PGHOST: 'host' }, proxy: false });
  return objectsOf(chart);
}

function podOf(props: Partial<StatelessWebAppProps>): any {
  return built(props).find(({ kind, metadata }) => kind === 'Deployment' && metadata.name === 'api').spec.template.spec;
}

describe('init containers', () => {
  const init: HelperContainer[] = [
    { name: 'migrate', command: ['app', 'migrate'] },
    { name: 'fetch', image: IMAGE, args: ['--to=/out'], volumes: { '/out': html }, env: { MODE: 'fetch' } },
  ];
  const pod = podOf({ init, env: { LEVEL: 'info' }, volumes: { '/srv/html': html }, files: { '/etc/app.ini': FileSource.text('a') } });
  const [migrate, fetch] = pod.initContainers;

  test('run in the given order', () => {
    expect(pod.initContainers.map(({ name, restartPolicy }: any) => [name, restartPolicy])).toEqual([['migrate', undefined], ['fetch', undefined]]);
  });

  test('have the variables and volumes of the app if they use its image', () => {
    expect(migrate.image).toBe('ghcr.io/acme/api:1.4.2');
    expect(migrate.env).toEqual(pod.containers[0].env);
    expect(migrate.volumeMounts).toEqual(pod.containers[0].volumeMounts);
  });

  test('have only their own variables and volumes if they use another image', () => {
    expect(fetch).toMatchObject({ image: IMAGE, args: ['--to=/out'], env: [{ name: 'MODE', value: 'fetch' }, HOME] });
    expect(fetch.volumeMounts).toEqual([{ name: 'at-srv-html', mountPath: '/out' }, { name: 'tmp', mountPath: '/tmp' }]);
  });

  test('have the variables and volumes of the app with sharesAll', () => {
    const [check] = podOf({ init: [{ name: 'check', image: IMAGE, sharesAll: true, env: { PGCONNECT_TIMEOUT: '5' } }] }).initContainers;
    expect(check.env.map(({ name }: any) => name)).toEqual([...VERIFYING, 'PGCONNECT_TIMEOUT', 'PGHOST', 'SERVICE_BINDING_ROOT', 'HOME']);
    expect(check.volumeMounts.map(({ mountPath }: any) => mountPath)).toEqual(['/bindings/orders', '/etc/server-ca/orders-generated-ca', '/tmp']);
  });

  test('have the security context of the app, and small resource limits unless they run its image', () => {
    for (const container of pod.initContainers) {
      expect(container.securityContext).toEqual(pod.containers[0].securityContext);
      const memory = container.image === pod.containers[0].image ? '256Mi' : '64Mi';
      expect(container.resources.limits).toEqual({ 'cpu': '500m', 'memory': memory, 'ephemeral-storage': '256Mi' });
    }
  });

  test('refer only to existing objects', () => {
    expect(brokenReferences(built({ init, volumes: { '/srv/html': html } }))).toEqual([]);
  });
});

describe('sidecars', () => {
  const key = AppSecret.existing('proxy', ['cookie']);
  const pod = podOf({
    init: [{ name: 'migrate' }],
    sidecars: [{
      name: 'proxy', image: IMAGE, ports: [Port.http('proxy', 4180)], startup: Probe.http('/ping'), readiness: Probe.http('/ready'),
      variables: { COOKIE: Variable.secret(key, 'cookie') },
    }],
  });

  test('are restartable init containers, which start first', () => {
    expect(pod.initContainers.map(({ name, restartPolicy }: any) => [name, restartPolicy])).toEqual([['proxy', 'Always'], ['migrate', undefined]]);
  });

  test('have their own ports, probes and variables', () => {
    expect(pod.initContainers[0]).toMatchObject({
      ports: [{ name: 'proxy', containerPort: 4180, protocol: 'TCP' }], startupProbe: { httpGet: { path: '/ping', port: 'proxy' } },
      readinessProbe: { httpGet: { path: '/ready', port: 'proxy' } },
      env: [{ name: 'COOKIE', valueFrom: { secretKeyRef: { name: 'proxy', key: 'cookie' } } }, HOME],
    });
  });
});

describe('files of a sidecar', () => {
  const app = (text: string) => aWebApp(aChart(), {
    files: { '/etc/api/api.ini': FileSource.text('a = 1') },
    sidecars: [{
      name: 'proxy', image: IMAGE,
      files: { '/etc/proxy/proxy.conf': FileSource.text(text), '/etc/proxy/key.pem': FileSource.secret(AppSecret.existing('proxy', ['key.pem']), 'key.pem') },
    }],
  });
  const template = (text: string) => objectOf(app(text), 'Deployment', 'api').spec.template;

  test('are mounted only in the sidecar', () => {
    const { initContainers: [proxy], containers: [api], volumes } = template('listen 4180').spec;
    expect(proxy.volumeMounts).toEqual(expect.arrayContaining([
      { name: 'config-api-proxy-files', mountPath: '/etc/proxy/proxy.conf', subPath: 'etc_proxy_proxy.conf', readOnly: true },
      { name: 'secret-proxy', mountPath: '/etc/proxy/key.pem', subPath: 'key.pem', readOnly: true },
    ]));
    expect(api.volumeMounts.map(({ mountPath }: any) => mountPath)).toEqual(['/etc/api/api.ini', '/tmp']);
    expect(volumes).toContainEqual({ name: 'config-api-proxy-files', configMap: { name: expect.stringMatching(/^api-proxy-files-d[0-9a-f]{9}$/), items: [{ key: 'etc_proxy_proxy.conf', path: 'etc_proxy_proxy.conf' }] } });
    expect(objectOf(app('listen 4180'), 'ConfigMap', 'api-proxy-files').data).toEqual({ 'etc_proxy_proxy.conf': 'listen 4180' });
  });

  test('replace the pods when they change', () => {
    const [one, other] = ['listen 4180', 'listen 4181'].map((text) => template(text).metadata.annotations);
    expect(one).not.toEqual(other);
    expect(one).toEqual(template('listen 4180').metadata.annotations);
  });
});

describe('sidecar image without a digest', () => {
  test('adds a linter exemption, also if the app\'s image has a digest', () => {
    const image = `ghcr.io/acme/api@sha256:${'a'.repeat(64)}`;
    const skips = (props: Partial<StatelessWebAppProps>) => JSON.stringify(objectOf(aWebApp(aChart(), { image, ...props }), 'Deployment', 'api').metadata.annotations);
    expect(skips({})).not.toContain('CKV_K8S_43');
    expect(skips({ sidecars: [{ name: 'proxy', image: IMAGE }] })).toContain('CKV_K8S_43');
  });
});

const app = (props: Partial<StatelessWebAppProps>) => (chart: Chart) => aWebApp(chart, props);

describe('invalid init containers and sidecars', () => {
  test.each<[string, (chart: Chart) => unknown, string]>([
    ['the name of the app\'s container', app({ init: [{ name: 'api' }] }), '[shop/api] two containers are called \'api\': give one of them another name'],
    ['the port of the app', app({ sidecars: [{ name: 'proxy', ports: [Port.http('proxy', 8080)] }] }), '[shop/api] port 8080 is given twice: give each port another number'],
    ['a readiness probe of an init container', app({ init: [{ name: 'migrate', readiness: Probe.exec(['true']) }] }),
      '[shop/api] init[0] has readiness, but an init container exits before the main container starts: leave it out, or make the container a sidecar'],
    ['a probe of the app\'s port', app({ sidecars: [{ name: 'proxy', readiness: Probe.http('/', { port: 8080 }) }] }),
      '[shop/api] the sidecar \'proxy\': readiness probe needs a port, but the container has none: add one to its ports, or use Probe.exec()'],
    ['a secret', app({ init: [{ name: 'migrate', env: { DB_PASSWORD: 'hunter2' } }] }),
      '[shop/api] init[0].env: DB_PASSWORD looks like a secret, and would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets'],
    ['two volumes with the same path', app({ volumes: { '/data': Volume.scratch(Size.mebibytes(1)) }, init: [{ name: 'prepare', image: IMAGE, volumes: { '/data': Volume.scratch(Size.mebibytes(1)) } }] }),
      '[shop/api] init[0].volumes: /data differs from the volume that another container mounts at this path: use the same Volume, or another path'],
    ['a secret in a file', app({ sidecars: [{ name: 'proxy', files: { '/etc/proxy/key': FileSource.text('-----BEGIN RSA PRIVATE KEY-----\nMIIEow\n-----END RSA PRIVATE KEY-----\n') } }] }),
      '[shop/api] sidecars[0].files: /etc/proxy/key has credentials in it, which would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets'],
    ['a file with the path of a volume', app({ sidecars: [{ name: 'proxy', files: { '/data': FileSource.text('a') }, volumes: { '/data': Volume.scratch(Size.mebibytes(1)) } }] }),
      '[shop/api] sidecars[0] has a volume and a file at \'/data\': give one of them another path'],
    ['the tag latest', app({ sidecars: [{ name: 'proxy', image: 'proxy:latest' }] }),
      '[shop/api] sidecars[0].image must not use the tag \'latest\', which can point to a different image at any time, got \'proxy:latest\': name a version or a digest'],
  ])('%s is rejected', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });
});
