import { Chart, Duration } from 'cdk8s';
import { ClusterProfile, FileSource, IngressController, IpFamily, StaticSite, StaticSiteProps } from '../../lib';
import { aChart, aMigration, aWebApp, objectOf, objectsOf } from '../given';
import { aChartOn, anIngress, warningsOf } from './exposure/given';
import { brokenReferences } from '../../lib/replicated/references';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';

expect.addSnapshotSerializer({ test: (value) => typeof value === 'string', serialize: (value) => value });

function aSite(chart: Chart, props: Partial<StaticSiteProps> = {}): StaticSite {
  return new StaticSite(chart, 'site', { image: 'ghcr.io/acme/site:1.4.2', ...props });
}

/** The lines of nginx.conf without indentation. */
function linesOf(props: Partial<StaticSiteProps> = {}): string[] {
  const { data } = objectOf(aSite(aChart(), props), 'ConfigMap', 'site-files');
  return data['etc_static-site_nginx.conf'].split('\n').map((line: string) => line.trim());
}

/** The content of a block as one line. */
function block(lines: string[], name: string): string | undefined {
  const at = lines.indexOf(`${name} {`);
  return at < 0 ? undefined : lines.slice(at + 1, lines.indexOf('}', at)).join(' ');
}

describe('StaticSite with only the required props', () => {
  const chart = aChart();
  const site = aSite(chart);
  const pod = objectOf(site, 'Deployment', 'site').spec.template.spec;

  test('runs nginx with a generated configuration and a read-only root file system', () => {
    expect(pod.containers[0].command).toEqual(['nginx', '-e', 'stderr', '-c', '/etc/static-site/nginx.conf', '-g', 'daemon off;']);
    expect(pod.containers[0].securityContext.readOnlyRootFilesystem).toBe(true);
    const written = linesOf().filter((line) => /^(pid|\w+_temp_path) /.test(line));
    expect(written).toHaveLength(6);
    expect(written.every((line) => line.includes(' /tmp/'))).toBe(true);
  });

  test('is ready if it has an index page, and alive if nginx responds', () => {
    expect([pod.containers[0].readinessProbe, pod.containers[0].livenessProbe].map(({ httpGet }) => httpGet.path)).toEqual(['/readyz', '/healthz']);
    expect(block(linesOf(), 'location = /readyz')).toContain('try_files /index.html =503;');
  });

  test('responds with 404 for missing files, and disables caching of pages', () => {
    const lines = linesOf();
    expect(block(lines, 'location /')).toBe('try_files $uri $uri/ =404;');
    expect(block(lines, 'map $uri $cache_of_path')).toBe('default no-cache;');
  });

  test('supports connections and migrations like any app', () => {
    aWebApp(chart).connectTo(site);
    const migration = aMigration(chart, { before: [site] });
    migration.connectTo(site);
    expect(objectOf(chart, 'ConfigMap', 'api-binding-site').data.uri).toBe('http://site.shop.svc');
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });

  test.each(KUBERNETES_MINORS)('is valid for the schema of Kubernetes %s', (minor) => {
    expect(objectsOf(aSite(aChart())).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
  });
});

describe('StaticSite with singlePage', () => {
  const lines = linesOf({ singlePage: true, cacheForever: ['/assets/', '/app.v1.js'] });

  test('returns the index page for unknown paths, except for missing assets', () => {
    expect(block(lines, 'location /')).toBe('try_files $uri $uri/ /index.html;');
    expect(block(lines, 'location ^~ /assets/')).toBe('try_files $uri =404;');
    expect(block(lines, 'location = /app.v1.js')).toBe('try_files $uri =404;');
  });

  test('caches assets permanently, except error responses', () => {
    expect(block(lines, 'map $uri $cache_of_path')).toBe([
      'default no-cache;', '"~^/assets/" "public, max-age=31536000, immutable";', '"~^/app\\.v1\\.js$" "public, max-age=31536000, immutable";',
    ].join(' '));
    expect(block(lines, 'map $status $cache_control')).toBe('default no-cache; 200 $cache_of_path; 206 $cache_of_path; 304 $cache_of_path;');
  });
});

describe('StaticSite headers', () => {
  // the empty header belongs to forwarded responses, which already have all others
  const sentBy = (props: Partial<StaticSiteProps>) => linesOf(props).filter((line) => line !== 'add_header X-Revalidation "";');
  const headers = (props: Partial<StaticSiteProps>) => sentBy(props).filter((line) => line.startsWith('add_header'));

  test('are on every response, because no location has its own add_header', () => {
    const lines = sentBy({ headers: { 'X-Frame-Options': 'DENY' }, singlePage: true, cacheForever: ['/assets/'], redirects: { '/old': '/new' } });
    const server = lines.indexOf('server {');
    const location = lines.findIndex((line) => line.startsWith('location'));
    lines.forEach((line, i) => expect(!line.startsWith('add_header') || (i > server && i < location && line.endsWith(' always;'))).toBe(true));
  });

  test('have secure defaults that can be replaced', () => {
    expect(headers({})).toEqual([
      'add_header ETag $etag always;',
      'add_header Last-Modified "" always;',
      'add_header Cache-Control $cache_control always;',
      'add_header X-Content-Type-Options "nosniff" always;',
      'add_header Referrer-Policy "strict-origin-when-cross-origin" always;',
      'add_header Content-Security-Policy "frame-ancestors \'self\'" always;',
    ]);
    expect(headers({ headers: { 'content-security-policy': 'default-src \'self\'; img-src \'self\' data:' } }).at(-1))
      .toBe('add_header content-security-policy "default-src \'self\'; img-src \'self\' data:" always;');
    expect(headers({ headers: { 'content-security-policy': 'default-src \'self\'' } })).toHaveLength(6);
  });

  test('escape quotes and backslashes', () => {
    expect(headers({ headers: { 'Report-To': '{ "group": "a\\b" }' } }).at(-1)).toBe('add_header Report-To "{ \\"group\\": \\"a\\\\b\\" }" always;');
  });
});

describe('StaticSite with all options', () => {
  const props: Partial<StaticSiteProps> = {
    folder: '/srv/site', notFoundPage: '/404.html', cacheForever: ['/assets/'], headers: { 'Content-Security-Policy': 'default-src \'self\'' },
    redirects: { '/old': '/new', '/blog/': 'https://blog.example.com/' }, files: { '/srv/site/robots.txt': FileSource.text('User-agent: *\n') },
  };

  test('renders this server block', () => {
    expect(linesOf(props).slice(linesOf(props).indexOf('server {')).join('\n')).toMatchSnapshot();
  });

  test('restarts nginx when the configuration changes', () => {
    const digest = (more: Partial<StaticSiteProps>) =>
      objectOf(aSite(aChart(), { ...props, ...more }), 'Deployment', 'site').spec.template.metadata.annotations['cdk8s-patterns/config'];
    expect(digest({ redirects: {} })).not.toBe(digest({}));
  });

  test('adds files to the same ConfigMap', () => {
    expect(Object.keys(objectOf(aSite(aChart(), props), 'ConfigMap', 'site-files').data)).toEqual(['etc_static-site_ipv6.conf', 'etc_static-site_nginx.conf', 'srv_site_robots.txt']);
  });
});

describe('StaticSite in its cluster', () => {
  test.each([[[IpFamily.IPV4], ['listen 8080']], [[IpFamily.IPV6], ['listen 8080', 'listen [::]:8080']]])('with %j has %j', (ipFamilies, listen) => {
    const { data } = objectOf(aSite(aChartOn(ClusterProfile.of({ ipFamilies }))), 'ConfigMap', 'site-files');
    expect(Object.values(data).join().match(/(listen|include) [^;]+/g)).toEqual(listen);
  });

  test('warns of an exposed path without basePath', () => {
    const expose = anIngress(IngressController.traefik(), { path: '/docs' });
    expect([undefined, '/docs/', '/'].map((basePath) => warningsOf(aSite(aChart(), { expose, basePath })))).toEqual([[expect.stringContaining('set basePath')], [], []]);
  });

  test('leaves the number of pods to others', () => {
    expect(objectOf(aSite(aChart(), { externalScaling: true }), 'Deployment', 'site').spec).not.toHaveProperty('replicas');
  });

  test('has sticky sessions', () => {
    expect(objectOf(aSite(aChart(), { sessionAffinityTimeout: Duration.minutes(5) }), 'Service', 'site').spec.sessionAffinity).toBe('ClientIP');
  });

  test('accepts a public key with a reason', () => {
    const files = { '/usr/share/nginx/html/config.json': FileSource.text('{ "apiKey": "pk-4f9d2c71b8e3" }') };
    expect(() => aSite(aChart(), { files })).toThrow('noSecrets');
    expect(() => objectsOf(aSite(aChart(), { files, noSecrets: { apiKey: 'identifies the project' } }))).not.toThrow();
  });
});

const PLAIN = 'must be a path of letters, digits, \'.\', \'_\', \'~\', \'@\', \'+\' and \'-\', got';

describe('StaticSite with invalid props', () => {
  test.each<[string, Partial<StaticSiteProps>, string]>([
    ['the root folder', { folder: '/' }, 'folder must be a path in a container such as \'/etc/app/app.ini\', without \':\' and without \'/\' at its end, got \'/\''],
    ['the folder of the bindings', { folder: '/bindings' }, 'folder is a reserved system path, got \'/bindings\': use another path'],
    ['nginx syntax in a path', { cacheForever: ['/assets/;}'] }, `cacheForever[0] ${PLAIN} '/assets/;}'`],
    ['permanent caching of all paths', { cacheForever: ['/'] },
      'cacheForever covers all paths, so browsers would never reload the pages: name folders such as \'/assets/\''],
    ['singlePage with notFoundPage', { singlePage: true, notFoundPage: '/404.html' },
      'singlePage and notFoundPage contradict each other: every path that isn\'t a file gives /index.html, so leave one of them out'],
    ['a folder as notFoundPage', { notFoundPage: '/errors/' }, 'notFoundPage must be a file such as \'/404.html\', got \'/errors/\''],
    ['a redirect to itself', { redirects: { '/a': '/a' } }, 'redirects: /a is part of a redirect loop, through \'/a\': correct one of them'],
    ['redirects in a cycle', { redirects: { '/a': '/b', '/b': '/c', '/c': '/a' } }, 'redirects: /a is part of a redirect loop, through \'/b\': correct one of them'],
    ['a redirect to a relative path', { redirects: { '/a': 'b' } }, 'redirects: /a must go to a path such as \'/new\' or to a URL such as \'https://example.com/new\', got \'b\''],
    ['a redirect to a javascript URL', { redirects: { '/a': 'javascript:alert(1)' } },
      'redirects: /a must go to a path such as \'/new\' or to a URL such as \'https://example.com/new\', got \'javascript:alert(1)\''],
    ['a redirect of a probe\'s path', { redirects: { '/readyz': '/a' } }, 'redirects: /readyz is reserved for probes: use another path'],
    ['a redirect to itself with a query', { redirects: { '/a': '/a?b' } }, 'redirects: /a is part of a redirect loop, through \'/a?b\': correct one of them'],
    ['nginx syntax in the base path', { basePath: '/a;' }, `basePath ${PLAIN} '/a;'`],
    ['another exposed path', { basePath: '/doc', expose: anIngress(IngressController.traefik(), { path: '/docs' }) },
      'expose: path \'/docs\' is outside of the basePath \'/doc\', so all requests would get status 404: use the same path for both'],
    ['an extension without a dot', { contentTypes: { apk: 'a/b' } }, 'contentTypes: a key must be a file such as \'/feed\' or an extension such as \'.apk\', got \'apk\''],
    ['an invalid media type', { contentTypes: { '/a': 'json' } }, 'contentTypes: /a must be a media type such as \'application/json\', got \'json\''],
    ['the header ETag for a path', { pathHeaders: { '/a': { ETag: 'a' } } }, 'pathHeaders: /a: ETag is set by nginx, got \'a\': leave it out'],
    ['the header Server', { headers: { Server: 'mine' } }, 'headers: Server is set by nginx, got \'mine\': leave it out'],
    ['the header Cache-Control', { headers: { 'Cache-Control': 'no-store' } }, 'headers: Cache-Control is set by nginx, got \'no-store\': leave it out, and use cacheForever'],
    ['a variable of nginx in a header', { headers: { 'X-Id': '$request_id' } },
      'headers: X-Id must have only printable ASCII characters, without \'$\', which begins a variable of nginx, got \'$request_id\''],
    ['a line break in a header', { headers: { 'X-Id': 'a\r\nb' } },
      'headers: X-Id must have only printable ASCII characters, without \'$\', which begins a variable of nginx, got \'a\\u000d\\nb\''],
    ['an empty header', { headers: { 'X-Id': ' ' } },
      'headers: X-Id must have only printable ASCII characters, without \'$\', which begins a variable of nginx, got \' \''],
    ['an invalid Content-Security-Policy', { headers: { 'Content-Security-Policy': '\'self\'' } },
      'headers: Content-Security-Policy must be directives such as "default-src \'self\'; frame-ancestors \'none\'", got \'\'self\'\''],
    ['a duplicate header', { headers: { 'X-Id': 'a', 'x-id': 'b' } }, 'headers: x-id is given twice: leave one of them out'],
  ])('%s is rejected', (_, props, error) => {
    expect(() => aSite(aChart(), props)).toThrow(new Error(`[shop/site] ${error}`));
  });
});
