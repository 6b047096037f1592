import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { App, Chart, Size, YamlOutputType } from 'cdk8s';
import {
  AppConfig, Expose, FileSource, Health, IngressController, PatternApp, Peer, Port, StatelessWebAppProps, Tls,
  TlsCertificate, Volume,
} from '../../lib';
import { aChart, aLenientChart, aDatabase, aMigration, aScheduledJob, aWebApp, aWorker, objectsOf, warningsOf } from '../given';

type Props = Partial<StatelessWebAppProps>;

/** The ids of the warnings of a chart. */
function idsOf(build: (chart: Chart) => unknown, chart = aLenientChart()): string[] {
  build(chart);
  return warningsOf(() => objectsOf(chart)).map((line) => /acknowledge\('([\w-]+)'/.exec(line)![1]);
}

const scratch = () => Volume.scratch(Size.mebibytes(8));
const [IMAGE, LISTENS, HEAP] = ['image-needs-settings', 'listens-elsewhere', 'heap-above-memory-limit'];

describe('a valid web app that can\'t work as intended', () => {
  test('gets a warning with what a well-known image needs', () => {
    expect(warningsOf(() => objectsOf(aWebApp(aLenientChart(), { image: 'nginx:1.27', port: 80 })))).toEqual([
      expect.stringContaining('nginx:1.27 doesn\'t respond to the default probes /readyz and /healthz, so its pods never become ready: set health'),
      expect.stringContaining('writes to /var/cache/nginx and /var/run, but the root file system is read-only: mount a Volume.scratch() there, or use StaticSite'),
    ]);
  });

  test.each<[Props, string[]]>([
    [{ image: 'public.ecr.aws/docker/library/httpd:2.4' }, [IMAGE, IMAGE]],
    [{ image: 'nginxinc/nginx-unprivileged:1.27' }, [IMAGE]],
    [{ image: 'docker.io/library/php:8.4-apache', health: Health.single('/') }, [IMAGE]],
    [{ image: 'wordpress:6-fpm', health: Health.tcp() }, ['image-volume-not-persistent']],
    [{ image: 'adminer:5' }, []],
    [{ image: 'nginx:1.27', health: Health.single('/'), volumes: { '/var/cache': scratch(), '/run': scratch() } }, []],
    [{ image: 'nginx:1.27', files: { '/etc/nginx/nginx.conf': FileSource.text('') } }, []],
    [{ image: 'ghcr.io/acme/nginx:1.27' }, []],
    [{ image: 'nginx:1.27', files: { '/usr/share/nginx/html/index.html': FileSource.text('') } }, [IMAGE, IMAGE]],
    [{ image: 'nginx:1.27', files: { '/etc/nginx/conf.d/default.conf': FileSource.text('') } }, [IMAGE]],
    [{ sidecars: [{ name: 'proxy', image: 'nginx:1.27' }] }, [IMAGE]],
    [{ sidecars: [{ name: 'proxy', image: 'nginx:1.27', volumes: { '/var/cache': scratch(), '/run': scratch() } }] }, []],
    ...[
      'gunicorn -b 0.0.0.0:8000', 'puma -b tcp://0.0.0.0:3000', 'php -S localhost:8080', 'python manage.py runserver 0.0.0.0:8000',
      'java -Xmx64m -Dserver.port=9000', 'dotnet a.dll --urls http://+:5000', 'uvicorn a:app --port 8080', 'python3 -m flask --app a run',
    ].map((line): [Props, string[]] => [{ command: line.split(' ') }, [LISTENS]]),
    ...['gunicorn -b :8080', 'uwsgi -b 32768', 'python manage.py runserver 0:8080', 'uvicorn a:app --host 0.0.0.0 --port 8080']
      .map((line): [Props, string[]] => [{ command: line.split(' ') }, []]),
    [{ command: ['api', 'migrate', '&&', 'api', 'serve'] }, ['command-without-shell']],
    [{ command: ['api'], args: ['--bind=0.0.0.0:$PORT'] }, ['command-without-shell']],
    [{ command: ['/start.sh', '$PORT'] }, []],
    [{ env: { PORT: '3000' } }, [LISTENS]],
    [{ env: { ASPNETCORE_URLS: 'http://+:5000' } }, [LISTENS]],
    [{ env: { LISTEN_ADDR: '127.0.0.1:8080' } }, [LISTENS]],
    [{ args: ['--port', '9000'] }, [LISTENS]],
    [{ args: ['--bind=localhost'] }, [LISTENS]],
    [{ command: ['uvicorn', 'a:app', '--host', '127.0.0.1'] }, [LISTENS]],
    [{ command: ['gunicorn', '-b', '127.0.0.1:8080'] }, [LISTENS]],
    [{ env: { HOST: 'localhost' } }, [LISTENS]],
    [{ env: { HOST: 'shop.example.com:443' }, args: ['--host', '0.0.0.0'] }, []],
    [{ command: ['sh', '-c', 'migrate && exec serve --port 9000'] }, [LISTENS]],
    [{ command: ['sh', '-c', 'wait-for --port 5432; serve --port "$PORT"'] }, []],
    [{ command: ['sh', '-c', 'exec java -Xmx4g -jar app.jar'] }, [HEAP]],
    [{ env: { PORT: '8080', LISTEN: ':8080', BIND: '[::]:8080', BIND_ADDRESS: '0.0.0.0', SMTP_PORT: '25' } }, []],
    [{ env: { HTTP_PORT: '9090' }, ports: [Port.http('admin', 9090)] }, []],
    [{ env: { LISTEN: '127.0.0.1:3000' }, sidecars: [{ name: 'proxy', image: 'proxy:1', ports: [Port.http('proxy', 4180)] }] }, []],
    [{ env: { JAVA_TOOL_OPTIONS: '-Xms64m -Xmx1G' } }, [HEAP]],
    [{ command: ['node', '--max-old-space-size=4096', 'a.js'] }, [HEAP]],
    [{ env: { GOMEMLIMIT: '1GiB' } }, [HEAP]],
    [{ init: [{ name: 'a', command: ['java', '-Xmx512m'] }] }, [HEAP]],
    [{ env: { JAVA_OPTS: '-Xmx192m', GOMEMLIMIT: '200000000' } }, []],
    [{ command: ['/my scripts/run.sh'] }, []],
  ])('%j has the warnings %j', (props, ids) => {
    expect(idsOf((chart) => aWebApp(chart, props))).toEqual(ids);
  });

  test.each(['./api serve --all', 'npm start', 'node server.js'])('the command %j in one string is an error', (command) => {
    expect(() => aWebApp(aLenientChart(), { command: [command] })).toThrow('no shell splits a command');
  });

  test('is checked with its shared variables', () => {
    expect(idsOf((chart) => aWebApp(chart, { config: [new AppConfig(chart, 'shared', { env: { PORT: '1' } })] }))).toEqual([LISTENS]);
  });
});

describe('a variable that names a Service of the app', () => {
  test.each<{ [name: string]: string }>([
    { API_URL: 'http://api/v1' }, { API_HOST: 'api.shop.svc.cluster.local' }, { UPSTREAM_ADDR: 'api.shop:80' },
  ])('causes a warning without a connection: %j', (env) => {
    expect(idsOf((chart) => [aWorker(chart, { env }), aWebApp(chart)])).toEqual(['undeclared-connection']);
    expect(idsOf((chart) => aWorker(chart, { env }).connectTo(aWebApp(chart)))).toEqual([]);
    expect(idsOf((chart) => [aWorker(chart, { env }).networkPolicy.allowTo(Peer.pods({}), [8080]), aWebApp(chart)])).toEqual([]);
    expect(idsOf((chart) => aWebApp(chart, { env }))).toEqual([]);
  });

  test('needs a connection to that Service', () => {
    const env = { PGHOST: 'orders-primary' };

    expect(idsOf((chart) => [aDatabase(chart), aWorker(chart, { env }).connectTo(aWebApp(chart))])).toEqual(['undeclared-connection']);
    expect(idsOf((chart) => aWorker(chart, { env }).connectTo(aDatabase(chart)))).toEqual([]);
  });
});

describe('a certificate of cert-manager as a single file', () => {
  const filesOf = (chart: Chart) => {
    const { secret } = new TlsCertificate(chart, 'tls', { issuer: 'ca', dnsNames: ['api'] });
    return { files: { '/etc/tls.crt': FileSource.secret(secret, 'tls.crt') } };
  };

  test('causes a warning for pods that outlive it', () => {
    expect(idsOf((chart) => aWebApp(chart, filesOf(chart)))).toEqual(['certificate-not-renewed']);
    expect(idsOf((chart) => aScheduledJob(chart, filesOf(chart)))).toEqual([]);
  });
});

describe('a migration with the image of its app', () => {
  test.each([['1.4.1', ['migration-of-other-version']], ['1.4.2', []], ['1.4.2-migrate', []]])('in the version %s has the warnings %j', (tag, ids) => {
    expect(idsOf((chart) => aMigration(chart, { image: `ghcr.io/acme/api:${tag}`, before: [aWebApp(chart)] })
      .networkPolicy.allowTo(Peer.internet(), [5432]))).toEqual(ids);
  });
});

describe('requests without TLS for a host with a certificate', () => {
  const [host, tls] = ['shop.example.com', Tls.fromSecret('shop')];
  const unknown = IngressController.of('kong', Peer.pods({ app: 'kong' }, 'kong'));

  test('cause a warning if another Ingress of the host has none', () => {
    const ingress = { host, controller: IngressController.traefik() };
    const expose = Expose.several([Expose.ingress({ ...ingress, tls }), Expose.ingress({ ...ingress, tls: Tls.none(), path: '/a', name: 'a' })]);

    expect(idsOf((chart) => aWebApp(chart, { expose }))).toEqual(['plain-http-served']);
  });

  test.each([[{}, ['plain-http-served']], [{ 'konghq.com/protocols': 'https' }, []]])('with Kong and %j cause %j', (annotations, ids) => {
    expect(idsOf((chart) => aWebApp(chart, { expose: Expose.ingress({ host, tls, controller: unknown, annotations }) }))).toEqual(ids);
  });
});

describe('an Ingress that its controller doesn\'t serve as written', () => {
  const host = 'shop.example.com';

  test.each([['server-snippet', ['controller-setting-required']], ['limit-rps', []]])('has for %s of ingress-nginx the warnings %j', (key, ids) => {
    const annotations = { [`nginx.ingress.kubernetes.io/${key}`]: '1' };
    const expose = Expose.ingress({ host, tls: Tls.fromSecret('shop'), controller: IngressController.nginx(), annotations });

    expect(idsOf((chart) => aWebApp(chart, { expose }))).toEqual(ids);
  });

  test.each([
    [['/', '/api/docs'], ['/api'], ['path-shadowed']], [['/a/b', '/'], ['/api'], ['path-shadowed']],
    [['/a', '/b'], ['/'], []], [['/a/b', '/api'], ['/apis'], []],
  ])('has for %j and %j in a group of an ALB the warnings %j', (first, second, ids) => {
    const shared = { host, tls: Tls.fromController(), controller: IngressController.awsAlb({ cidrs: ['10.0.0.0/24'], group: 'shop' }) };
    for (const apps of [[first, second], [second, first]]) {
      expect(idsOf((chart) => apps.map(([path, ...additionalPaths], i) =>
        aWebApp(chart, { expose: Expose.ingress({ ...shared, path, additionalPaths }) }, `app-${i}`)))).toEqual(['missing-readiness-gate', ...ids]);
    }
  });
});

describe('a plain App', () => {
  const twice = (chart: Chart) => [aWorker(chart), aWorker(new Chart(App.of(chart), 'other', { namespace: 'other' }))];

  test('fails if it would overwrite an object', () => {
    const chart = aLenientChart('shop', new App({ yamlOutputType: YamlOutputType.FILE_PER_RESOURCE }));

    expect(() => idsOf(twice, chart)).toThrow('to the same file, so one of them is lost');
  });

  test.each([
    [App, YamlOutputType.FOLDER_PER_CHART_FILE_PER_RESOURCE],
    [App, YamlOutputType.FILE_PER_CHART],
    [PatternApp, YamlOutputType.FILE_PER_RESOURCE],
  ])('accepts equal names in other files: %#', (Type, yamlOutputType) => {
    expect(idsOf(twice, aChart('shop', new Type({ yamlOutputType })))).toEqual([]);
  });

  test('in a Helm chart, fails for a {{ that isn\'t meant for Helm', () => {
    const folder = mkdtempSync(join(tmpdir(), 'helm-'));
    const outdir = join(folder, 'templates');
    mkdirSync(outdir);
    writeFileSync(join(folder, 'Chart.yaml'), '');
    const idsWith = (FORMAT: string) =>
      idsOf((chart) => aWorker(chart, { env: { FORMAT } }), aLenientChart('shop', new App({ outdir })));

    expect(() => idsWith('{{ .Name }}')).toThrow('Helm evaluates the {{');
    expect(idsWith('{{ .Values.name }}')).toEqual([]);
    rmSync(folder, { recursive: true });
  });
});
