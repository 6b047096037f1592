// @engines postgresql-18
// @needs traefik readme postgresql-17
// @set-up real/set-up.ts
import { readFileSync } from 'fs';
import { join } from 'path';
import { putCertificate } from '../helpers/certificates';
import { apply, exec, kubectl, list, waitFor } from '../helpers/cluster';
import { CLIENT } from '../helpers/load';
import { expectBlocked, reach } from '../helpers/reachability';
import { addressOf, up } from '../real/application';
import { print, scenario } from '../helpers/scenario';
import { SECRET, exposedApps, hostOf } from './exposed-apps';

const UP_SECONDS = 300;
const GRPC = { 'content-type': 'application/grpc' };
let ca: string;

interface Request {
  readonly url: string;
  readonly headers?: Record<string, string>;
  /** The size of the body. */
  readonly bytes?: number;
}

const https = (name: string, path = '/', headers?: Record<string, string>): Request => ({ url: `https://${hostOf(name)}${path}`, headers });
const http = (name: string, path = '/'): Request => ({ url: `http://${hostOf(name)}${path}` });
const movedTo = ({ url }: Request) => ({ status: 301, headers: { location: url } });
const echoed = (body: object) => ({ status: 200, body });

async function send(...requests: Request[]): Promise<any[]> {
  const output = await exec(CLIENT, ['node', '-e', readFileSync(join(__dirname, 'client.js'), 'utf8'), JSON.stringify({ address: 'traefik.traefik.svc', ca, requests })]);
  return JSON.parse(output).map((answer: any) => answer.body.startsWith('{') ? { ...answer, body: JSON.parse(answer.body) } : answer);
}

async function expectAnswers(what: string, rows: [Request, object][]): Promise<void> {
  expect(await send(...rows.map(([request]) => request))).toMatchObject(rows.map(([, expected]) => expected));
  print(90, `${what}: ${rows.length} responses as expected`);
}

describe('apps behind Traefik', () => {
  const several = (request: Request) => send(...Array(10).fill(request));

  beforeAll(async () => {
    jest.spyOn(console, 'warn').mockImplementation();
    ca = await putCertificate(SECRET, [hostOf('*')]);
    await apply(exposedApps('1'));
    await up(UP_SECONDS, 'echo', 'site');
    await waitFor('Traefik to use both pods', 90, async () => new Set((await several(https('shop'))).map(({ body }) => body.pod)).size === 2);
  });

  scenario('an Ingress redirects, rewrites, limits, and uses the protocol of each port', () => expectAnswers('Ingress', [
    [https('shop'), echoed({ url: '/', tls: false, httpVersion: '1.1' })],
    [http('shop'), { status: 404 }],
    [http('www', '/a?b=c'), movedTo(https('shop', '/a?b=c'))],
    [https('www', '/a?b=c'), movedTo(https('shop', '/a?b=c'))],
    [http('limits', '/api/a'), movedTo(https('limits', '/api/a'))],
    [{ ...https('limits', '/api/a'), bytes: 1000 }, echoed({ url: '/a' })],
    [{ ...https('limits', '/api/a'), bytes: 1025 }, { status: 413 }],
    [https('limits', '/api/slow'), { status: 504 }],
    [https('limits', '/api'), echoed({ url: '/' })],
    [https('limits', '/api-internal'), { status: 404 }],
    [https('secure'), echoed({ tls: true })],
    [https('wrong-name'), { status: 500 }],
    [https('rpc', '/shop.Orders/Get', GRPC), echoed({ httpVersion: '2.0' })],
  ]));

  scenario('routes of the Gateway API do the same', () => expectAnswers('Gateway API', [
    [https('route', '/api/a'), { ...echoed({ url: '/a', tenant: 'acme' }), headers: { 'strict-transport-security': 'max-age=60' } }],
    [https('route', '/apiary'), { status: 404 }],
    [http('route', '/api/a?b=c'), movedTo(https('route', '/api/a?b=c'))],
    [http('old', '/api/a'), movedTo(https('route', '/api/a'))],
    [https('old', '/api/a'), movedTo(https('route', '/api/a'))],
    [https('secure-route'), echoed({ tls: true })],
    [https('passthrough'), echoed({ tls: true })],
    [https('rpc-route', '/shop.Orders/Get', GRPC), echoed({ httpVersion: '2.0' })],
    [https('rpc-route', '/shop.Admin/Get', GRPC), { status: 404 }],
  ]));

  scenario('a session stays on its pod, and other pods can\'t bypass Traefik', async () => {
    const [{ headers, body: { pod } }] = await send(https('shop'));
    expect((await several(https('shop', '/', { cookie: headers['set-cookie'][0].split(';')[0] }))).map(({ body }) => body.pod)).toEqual(Array(10).fill(pod));
    const address = await addressOf('echo');
    expectBlocked(await reach(CLIENT, Object.fromEntries([8080, 8443, 9000].map((port) => [`echo:${port}`, `${address}:${port}`]))));
    print(90, '10 of 10 requests of a session on one pod; 3 ports blocked for other pods');
  });

  scenario('a site below a path is cached until its next release, which changes no route', async () => {
    const generations = async () => (await list('ingresses,httproutes,grpcroutes,tlsroutes,backendtlspolicies')).map(({ metadata }) => metadata.generation);
    const [[moved, page], before] = [await send(https('shop', '/docs'), https('shop', '/docs/')), await generations()];
    const statuses = async () => (await several(https('shop', '/docs/', { 'if-none-match': page.headers.etag }))).map(({ status }) => status);
    expect([moved.headers.location, page.body, await statuses()]).toEqual(['/docs/', expect.stringContaining('<html'), Array(10).fill(304)]);
    await apply(exposedApps('2'));
    await up(UP_SECONDS, 'site');
    expect([await statuses(), await generations()]).toEqual([Array(10).fill(200), before]);
    expect(await kubectl(['logs', '-l', 'app.kubernetes.io/instance=site'])).toContain('"GET /docs/ HTTP/1.1" 200');
    print(90, 'a cached page: 10 of 10 times 304 from two pods, and 200 after a release');
  });
});
