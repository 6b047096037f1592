import { networkInterfaces } from 'os';
import { LocalNginx } from './local-nginx';

const withNginx = process.env.NGINX_PROGRAM === undefined ? describe.skip : describe;
const withIpv6 = Object.values(networkInterfaces()).flat().some((one) => one?.address === '::1') ? test : test.skip;
const LARGE = 'let a;'.repeat(100_000);
const FILES = {
  'index.html': 'home', '404.html': 'missing', 'about.html': 'about', 'docs/index.html': 'docs', 'docs/docs/index.html': 'nested', 'a b/index.html': 'space',
  'images/a.png': 'png', 'assets/app.js': LARGE, 'assets/.env': 'hidden', '.git/config': 'hidden', 'feed': 'feed', 'a.apk': 'apk', 'a.xml': 'xml', 'a.vtt': 'vtt',
  '.well-known/apple-app-site-association': '{}',
};

jest.setTimeout(60_000);
afterAll(() => LocalNginx.stopAll());

withNginx('a browser with a cached page', () => {
  let first: LocalNginx;
  let etag: string;
  beforeAll(async () => {
    first = await LocalNginx.start({ singlePage: true }, FILES);
    etag = (await first.get('/')).headers.etag!;
  });

  test('gets 304 from each pod of the same revision', async () => {
    const second = await LocalNginx.start({ singlePage: true }, FILES, 'site-5d8f7c9b6d-zz9zz');
    for (const tag of [etag, `W/${etag}`, `"other", ${etag}`]) {
      expect(await second.get('/a/route', { 'if-none-match': tag })).toMatchObject({ status: 304, headers: { etag, 'cache-control': 'no-cache' } });
    }
  });

  test('gets the page of a new revision whose file has the same time and size', async () => {
    const next = await LocalNginx.start({}, { 'index.html': 'HOME' }, 'site-77c4d5f9b8-x2k4q');
    for (const headers of [
      { 'if-none-match': etag }, { 'if-none-match': '"1-4"' }, { 'if-modified-since': new Date(1000).toUTCString() }, { 'if-range': etag, 'range': 'bytes=2-' },
    ]) {
      expect(await next.get('/', headers)).toMatchObject({ status: 200, body: 'HOME' });
    }
    expect((await next.get('/', { 'if-match': etag })).status).toBe(412);
    expect((await next.get('/')).headers).not.toHaveProperty('last-modified');
  });

  test('gets the new page if the host name has no revision', async () => {
    const [before, after] = [await LocalNginx.start({}, FILES, 'laptop'), await LocalNginx.start({}, { 'index.html': 'HOME' }, 'laptop')];
    const headers = { 'if-none-match': (await before.get('/')).headers.etag };
    expect([(await before.get('/', headers)).status, (await after.get('/', headers)).status]).toEqual([304, 200]);
  });

  test('gets a file that has changed in a running pod', async () => {
    const { headers } = await first.get('/about.html');
    first.write('about.html', 'about us');
    expect((await first.get('/about.html', { 'if-none-match': headers.etag })).body).toBe('about us');
  });

  test('can resume a download', async () => {
    for (const header of ['if-range', 'if-match']) {
      expect(await first.get('/', { [header]: etag, range: 'bytes=2-' })).toMatchObject({ status: 206, body: 'me' });
    }
  });
});

withNginx.each(['', '/docs', '/v1.0/app'])('a site with the base path %j', (base) => {
  let site: LocalNginx;
  beforeAll(async () => {
    site = await LocalNginx.start({
      basePath: `${base}/`, notFoundPage: '/404.html', cleanUrls: true, accessLog: true, cacheForever: ['/assets/', '/assets/', '/old', '/feed'],
      redirects: { '/old': '/new', '/query': '/new?from=old', '/part': 'https://example.com/a#b?c', '/both': 'https://example.com/?a=b#c' },
      contentTypes: { '/feed': 'application/atom+xml', '.apk': 'application/vnd.android.package-archive', '.xml': 'application/xml' },
      pathHeaders: {
        '/images/': { 'Cache-Control': 'max-age=60', 'Access-Control-Allow-Origin': '*' },
        '/images/a.png': { 'access-control-allow-origin': 'https://a.example.com', 'referrer-policy': 'no-referrer' },
      },
    }, FILES);
  });
  const moved = (location: string) => ({ status: 301, headers: { location } });
  const typed = (type: string) => ({ status: 200, headers: { 'content-type': expect.stringContaining(type) } });
  const missing = { status: 404, body: 'missing', headers: { 'cache-control': 'no-cache' } };

  test.each<[string, object]>([
    ['/', { body: 'home', ...typed('text/html') }],
    ['/about', { body: 'about', ...typed('text/html') }],
    ['/docs/', { body: 'docs' }],
    ['/docs/docs/', { body: 'nested' }],
    ['/a%20b/', { body: 'space' }],
    ['/a%20b', moved(`${base}/a%20b/`)],
    ['/docs?a=1', moved(`${base}/docs/?a=1`)],
    ['/old?id=1', moved(`${base}/new?id=1`)],
    ['/query?id=1', moved(`${base}/new?from=old&id=1`)],
    ['/query', moved(`${base}/new?from=old`)],
    ['/part?id=1', moved('https://example.com/a?id=1#b?c')],
    ['/both?id=1', moved('https://example.com/?a=b&id=1#c')],
    ...['/nothing', '/images/', '/.git/config', '/assets/.env', '/assets/old.js'].map((path): [string, object] => [path, missing]),
    ['/assets/app.js', { body: LARGE, headers: { 'cache-control': 'public, max-age=31536000, immutable' } }],
    ['/images/a.png', { headers: { 'cache-control': 'max-age=60', 'access-control-allow-origin': 'https://a.example.com', 'referrer-policy': 'no-referrer' } }],
    ['/feed', typed('application/atom+xml')],
    ['/a.apk', typed('application/vnd.android.package-archive')],
    ['/a.xml', typed('application/xml')],
    ['/a.vtt', typed('text/vtt')],
    ['/.well-known/apple-app-site-association', typed('application/json')],
  ])('answers %s, and a conditional request in the same way', async (path, expected) => {
    const answer = await site.get(`${base}${path}`);
    expect(answer).toMatchObject(expected);
    expect(answer.headers['x-content-type-options']).toBe('nosniff');
    expect(await site.get(`${base}${path}`, { 'if-none-match': '"other"' })).toEqual({ ...answer, headers: { ...answer.headers, date: expect.any(String) } });
  });

  test('has its probes at the root, and no files outside of the base path', async () => {
    expect([(await site.get('/readyz')).status, (await site.get('/about.html')).status]).toEqual([200, base === '' ? 200 : 404]);
    expect(await site.get(`${base || '/docs'}?a=1`)).toMatchObject(moved(`${base || '/docs'}/?a=1`));
  });

  test('compresses behind a load balancer, and accepts large cookies', async () => {
    const { headers } = await site.get(`${base}/assets/app.js`, { 'via': '1.1 google', 'accept-encoding': 'gzip', 'cookie': 'a'.repeat(20_000), 'if-none-match': '"a"' });
    expect(headers).toMatchObject({ 'content-encoding': 'gzip', 'vary': 'Accept-Encoding' });
    expect(headers).not.toHaveProperty('access-control-allow-origin');
  });

  test('logs each request once, and neither probes nor warnings', async () => {
    await site.get(`${base}/?logged`, { 'if-none-match': '"a"' });
    await site.get('/healthz');
    expect([site.accessLog.match(/logged|healthz/g), site.errorLog]).toEqual([['logged'], '']);
  });

  test('returns the page of a single-page application for routes, also for one that is a folder', async () => {
    const app = await LocalNginx.start({ basePath: `${base}/`, singlePage: true }, FILES);
    expect([(await app.get(`${base}/orders/1`)).body, (await app.get(`${base}/images/`)).body]).toEqual(['home', 'home']);
  });
});

withNginx('a site in a cluster with unknown IP families', () => {
  withIpv6('listens on IPv6 if the kernel has it', async () => {
    expect((await (await LocalNginx.start({}, FILES)).get('/', {}, '::1')).body).toBe('home');
  });

  test('starts if the kernel has no IPv6', async () => {
    const site = await LocalNginx.start({}, FILES, undefined, (text) => text.replace('ipv[6]', 'ipv[7]').replace('listen [::]', 'unsupported '));
    expect((await site.get('/')).body).toBe('home');
  });
});
