import { execFileSync, spawn } from 'child_process';
import { once } from 'events';
import { chmodSync, existsSync, readFileSync, statSync } from 'fs';
import { dirname, join } from 'path';
import { ClusterReader, Kubectl } from '../../lib/cli/cluster';
import { withRetries } from '../../lib/cli/releases/retries';
import { Waiting } from '../../lib/cli/system';
import { folderWith } from './invoke';

jest.unmock('../../lib/cli/cluster/api/proxy');

/** As a proxy, it answers each path from a file, with the first answers that it hasn't given yet. */
const KUBECTL = `#!${process.execPath}
const fs = require('fs');
process.chdir(__dirname);
const socket = process.argv.find((word) => word.startsWith('--unix-socket='))?.split('=')[1];
if (!socket || fs.existsSync('remote')) {
  console.log(socket ? 'Starting to serve' : '{"items":[{"kind":"Pod"}]}');
  process.exit();
}
fs.writeFileSync('proxy', JSON.stringify({ pid: process.pid, socket, args: process.argv.slice(2) }));
const answers = JSON.parse(fs.readFileSync('answers', 'utf8'));
require('http').createServer(({ url }, response) => {
  fs.appendFileSync('requests', url + '\\n');
  console.error('enter the code ABCD');
  const all = answers[url] ?? [[404, { kind: 'Status', reason: 'NotFound', message: 'it is gone' }]];
  const [code, body] = all.length > 1 ? all.shift() : all[0];
  response.writeHead(code).end(typeof body === 'string' ? body : JSON.stringify(body));
}).listen(socket, () => console.log('Starting to serve'));`;

const PODS = '/api/v1/namespaces/shop/pods?';
const SECRET = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'keys' } };
const listOf = (...names: string[]) => [200, { items: names.map((name) => ({ metadata: { name } })) }];
const refusal = (plural: string) => [403,
  { kind: 'Status', reason: 'Forbidden', message: `${plural} is forbidden: no` }];
const resource = (kind: string, scope = 'Namespaced') =>
  ({ resource: `${kind.toLowerCase()}s`, scope, verbs: ['get', 'list'], responseKind: { kind } });

const proxyIn = (folder: string) => JSON.parse(readFileSync(join(folder, 'proxy'), 'utf8'));
afterEach(() => jest.restoreAllMocks());

function standIn(answers: object, files = {}): string {
  const folder = folderWith({ kubectl: KUBECTL, answers, ...files });
  chmodSync(join(folder, 'kubectl'), 0o755);
  return folder;
}

async function aCluster(answers: object, files = {}, options: object = { context: 'live' }) {
  const [folder, warn] = [standIn(answers, files), jest.fn()];
  jest.replaceProperty(process, 'env', { ...process.env, KUBECTL: join(folder, 'kubectl') });
  const kubectl = new Kubectl(options, warn);
  const cluster = await ClusterReader.ofBuiltIn(kubectl);
  const requests = () => readFileSync(join(folder, 'requests'), 'utf8').trim().split('\n');
  return { kubectl, cluster, folder, warn, requests };
}

describe('the proxy', () => {
  test('has the pinned context, passes on only reads, and listens in a private folder', async () => {
    const { socket, args } = proxyIn((await aCluster({})).folder);

    expect(args).toEqual(expect.arrayContaining(['--context=live', '--reject-methods=POST,PUT,PATCH,DELETE']));
    expect(statSync(dirname(socket)).mode % 0o1000).toBe(0o700);
  });

  test('returns the fields in the order of kubectl, on which the digests of a deploy depend', async () => {
    const pod = { spec: { containers: [{ name: 'a', env: [{ valueFrom: { name: 'b', key: 'c' } }] }] }, metadata: {} };
    const { cluster } = await aCluster({ [PODS]: [[200, { items: [pod] }]] });

    expect(JSON.stringify(await cluster.list(['Pod'], 'shop'))).toBe('[{"apiVersion":"v1","kind":"Pod","metadata":{},'
      + '"spec":{"containers":[{"env":[{"valueFrom":{"key":"c","name":"b"}}],"name":"a"}]}}]');
  });

  test('shows the message of a credential plugin once', async () => {
    const { cluster, warn } = await aCluster({});

    await cluster.list(['Pod'], 'shop');
    await cluster.list(['Pod'], 'shop');

    await new Waiting(10).until('the message', 10, async () => warn.mock.calls.length > 0);
    expect(warn.mock.calls).toEqual([['enter the code ABCD']]);
  });

  test('starts again after a signal has ended it', async () => {
    const { cluster, folder } = await aCluster({ [PODS]: [listOf('a')] });
    await cluster.list(['Pod'], 'shop');

    process.kill(proxyIn(folder).pid, 'SIGINT');

    expect(await Promise.all([1, 2].map(() => cluster.list(['Pod'], 'shop'))))
      .toMatchObject([{ length: 1 }, { length: 1 }]);
  });

  test('of the current context serves that context by its name, and keeps it after a restart', async () => {
    const { kubectl, cluster, folder } = await aCluster({ [PODS]: [listOf('a')] }, {}, {});
    const early = kubectl.proxy();

    kubectl.nameCurrentContext('live');
    kubectl.use('live');
    process.kill(proxyIn(folder).pid, 'SIGINT');

    expect(await cluster.list(['Pod'], 'shop')).toHaveLength(1);
    expect([kubectl.proxy() === early, proxyIn(folder).args[0]]).toEqual([true, '--context=live']);
  });

  test('ends with a command that is killed, and leaves no socket', async () => {
    const folder = standIn({});
    const source = join(__dirname, '../../lib/cli/cluster/api/proxy.ts');
    const program = `const { ApiProxy } = require(${JSON.stringify(source)});
      new ApiProxy({ command: () => [process.argv[1]], env: process.env, onMessage() {} })
        .isServing().then(console.log);
      setInterval(() => {}, 1000);`;
    const command = spawn(process.execPath, ['-r', 'ts-node/register', '-e', program, join(folder, 'kubectl')]);
    expect(`${await once(command.stdout, 'data')}`).toContain('true');
    const { pid, socket } = proxyIn(folder);

    command.kill('SIGKILL');

    const isRunning = () => new RegExp(`^ *${pid} [^Z]`, 'm').test(`${execFileSync('ps', ['-Ao', 'pid=,stat='])}`);
    await new Waiting(20).until('its end', 20, async () => !isRunning());
    expect(existsSync(dirname(socket))).toBe(false);
  });

  test('is replaced by calls of kubectl on a read-only file system', async () => {
    const fs = jest.requireActual('fs');
    const real = fs.mkdtempSync;
    jest.spyOn(fs, 'mkdtempSync').mockImplementationOnce(real).mockImplementationOnce(() => {
      throw new Error('EROFS');
    });

    expect(await (await aCluster({})).cluster.list(['Pod'], 'shop')).toEqual([{ kind: 'Pod' }]);
  });

  test('is replaced by calls of kubectl if its socket is on another machine', async () => {
    const { cluster } = await aCluster({}, { remote: '' });

    expect(await cluster.list(['Pod'], 'shop')).toEqual([{ kind: 'Pod' }]);
  });
});

describe('a read through the proxy', () => {
  test('has the kind of each item, and lists pods after their owners', async () => {
    const deployments = '/apis/apps/v1/namespaces/shop/deployments?labelSelector=a%3Db';
    const { cluster, requests } = await aCluster({ [`${PODS}labelSelector=a%3Db`]: [listOf('a')],
      [deployments]: [listOf('b')] });

    expect(await cluster.list(['Pod', 'Job.batch', 'Deployment.apps'], 'shop', 'a=b')).toEqual([
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' } },
      { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'b' } },
    ]);
    expect(requests().map((path) => /(\w+)\?/.exec(path)![1])).toEqual(['deployments', 'jobs', 'pods']);
  });

  test('finds an object of a version that the cluster has dropped, in the preferred one', async () => {
    const versions = ['v2', 'v1'].map((version) => ({ version, resources: [resource('Widget')] }));
    const { kubectl, requests } = await aCluster({
      '/api': [[200, { items: [] }]],
      '/apis': [[200, { items: [{ metadata: { name: 'acme.io' }, versions }] }]],
    });
    const widgets = ['v1', 'v1beta1']
      .map((name) => ({ apiVersion: `acme.io/${name}`, kind: 'Widget', metadata: { name } }));

    await (await ClusterReader.open(kubectl)).find(widgets, 'shop');

    expect(requests().slice(2).sort())
      .toEqual(['/apis/acme.io/v1/namespaces/shop/widgets/v1', '/apis/acme.io/v2/namespaces/shop/widgets/v1beta1']);
  });

  test('discovers the preferred version of each kind, and its scope', async () => {
    const versions = [
      { version: 'v2', resources: [resource('Widget')] },
      { version: 'v1', resources: [resource('Widget'), resource('Gadget', 'Cluster')] },
    ];
    const { kubectl, requests } = await aCluster({
      '/api': [[200, { items: [{ metadata: {}, versions: [{ version: 'v1', resources: [resource('Pod')] }] }] }]],
      '/apis': [[200, { items: [{ metadata: { name: 'acme.io' }, versions }, { metadata: { name: 'down.io' } }] }]],
    });

    await (await ClusterReader.open(kubectl))
      .list(['Pod', 'Widget.acme.io', 'Gadget.acme.io', 'Other.acme.io'], 'shop');

    expect(requests().slice(2).sort())
      .toEqual([PODS, '/apis/acme.io/v1/gadgets?', '/apis/acme.io/v2/namespaces/shop/widgets?']);
  });

  test('distinguishes a missing object from a refusal', async () => {
    const { cluster } = await aCluster({ '/api/v1/namespaces/other/secrets/keys': [refusal('secrets')],
      [PODS]: [refusal('pods')] });

    expect(await cluster.find([SECRET], 'shop')).toEqual([]);
    await expect(cluster.find([SECRET], 'other'))
      .rejects.toThrow('Error from server (Forbidden): secrets is forbidden');
    const { refusals } = await cluster.listPermitted(['Pod', 'Secret'], { namespace: 'shop' });
    expect(refusals.map((one) => cluster.resourceRefusedBy(one))).toEqual(['Pod']);
  });

  test.each([
    [500, 'dial tcp: connection refused'], [404, '<html>no such cluster'], [403, '<html>blocked'], [502, ''],
  ])('takes no other answer for a missing object: %d %s', async (code, body) => {
    const { cluster } = await aCluster({ '/api/v1/namespaces/shop/secrets/keys': [[code, body]] });

    await expect(cluster.findPermitted([SECRET], 'shop')).rejects.toThrow(`can't be read: ${body || code}`);
  });

  test('is repeated by a deploy while the API server is down', async () => {
    const { cluster } = await aCluster({ [PODS]: [[500, 'connection refused'], listOf('a')] });

    expect(await withRetries(() => cluster.list(['Pod'], 'shop'), new AbortController().signal)).toHaveLength(1);
  });

  test('waits while the API server has too many requests', async () => {
    const { cluster } = await aCluster({ [PODS]: [[429, 'slow down'], listOf('a')] });

    expect(await cluster.list(['Pod'], 'shop')).toHaveLength(1);
  });

  test('returns a log, or why it is missing', async () => {
    const { cluster } = await aCluster({ '/api/v1/namespaces/shop/pods/a/log?container=web&tailLines=2': [[200,
      'ä\nb\n']] });

    expect(await cluster.log('shop', 'a', { container: 'web', tailLines: 2, sinceTime: undefined })).toBe('ä\nb\n');
    await expect(cluster.log('shop', 'b', { container: 'web' })).rejects.toThrow('(NotFound): it is gone');
  });
});
