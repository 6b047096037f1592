// @engines postgresql-18
// @needs readme postgresql-17
// @set-up readme/set-up.ts
import { ChildProcess, execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { blocksOf } from '../../markdown';
import { find, kubectl, list, waitFor } from '../helpers/cluster';
import { print } from '../helpers/scenario';
import { shell, typeIn } from './user-shell';

const ROOT = join(__dirname, '../../..');
const NAMESPACE = 'news';
const [install, deploy, open, remove] = blocksOf('docs/how-to/install.md', 'Your first app', 'sh');
const [code] = blocksOf('docs/how-to/install.md', 'Your first app', 'ts');
const [shown] = blocksOf('docs/how-to/install.md', 'Your first app', 'text');
// the guide's commands, with the names of this app
const [scale, fail] = ['Add two members', 'Delete the primary']
  .map((heading) => blocksOf('docs/guide/failover.md', heading, 'sh')[0]
    .replace('bin/development deploy', 'npx tsx main.ts && npx --no-install cdk8s-patterns deploy dist')
    .replace(/bin\/development kubectl/g, `kubectl -n ${NAMESPACE}`)
    .replace('bin/development', `npx --no-install cdk8s-patterns -n ${NAMESPACE}`)
    .replace('instance=database', 'instance=feeds'));
const address = /http:\/\/localhost:\d+/.exec(open)![0];

const temporary = mkdtempSync(join(tmpdir(), 'readme-'));
const [checkout, project] = [join(temporary, 'checkout'), join(temporary, 'news')];
const type = (commands: string, folder = project): Promise<string> => typeIn(folder, commands);

const members = () => list('pods', 'app.kubernetes.io/component=database', '-n', NAMESPACE);
const primary = async () => (await members()).find(({ metadata }) => metadata.labels?.role === 'primary')?.metadata.name;

describe('the first app, by the code and the commands of its page, on one node', () => {
  let cordoned: string[] = [];
  let isOwn = false;
  let forwarding: ChildProcess | undefined;
  let password: string;

  /** Calls the API of Miniflux as the administrator. */
  async function categories(body?: object): Promise<any> {
    const headers = { authorization: `Basic ${btoa(`admin:${password}`)}` };
    const signal = AbortSignal.timeout(5000);
    const response = await fetch(`${address}/v1/categories`, { headers, signal, ...body && { method: 'POST', body: JSON.stringify(body) } });
    if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
    return response.json();
  }

  async function forward(): Promise<void> {
    forwarding = spawn('env', shell(open, project), { detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
    let output = '';
    forwarding.stdout!.on('data', (text) => output += text);
    await waitFor('the forwarded port', 30, async () => output.includes('Forwarding from'));
    [password] = output.split('\n');
  }

  beforeAll(async () => {
    if (await find(`namespace/${NAMESPACE}`)) throw new Error(`the namespace ${NAMESPACE} exists, and this test would delete it`);
    isOwn = true;
    const nodes = (await list('nodes')).filter(({ spec }) => !spec.unschedulable && !spec.taints?.length);
    cordoned = nodes.slice(1).map(({ metadata }) => metadata.name);
    for (const node of cordoned) await kubectl(['cordon', node]);
    const files = execFileSync('git', ['ls-files', '-z'], { cwd: ROOT, encoding: 'utf8' }).split('\0').filter(Boolean);
    files.forEach((file) => cpSync(join(ROOT, file), join(checkout, file)));
    // in place of `npm ci`
    symlinkSync(join(ROOT, 'node_modules'), join(checkout, 'node_modules'));
  });

  afterAll(async () => {
    if (forwarding?.exitCode === null) process.kill(-forwarding.pid!);
    for (const node of cordoned) await kubectl(['uncordon', node]);
    if (isOwn) await kubectl(['delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false']);
    rmSync(temporary, { recursive: true });
  });

  test('shows its page, and the administrator can sign in', async () => {
    await type(install, checkout);
    writeFileSync(join(project, 'main.ts'), code);
    const started = Date.now();
    const printed = (await type(deploy)).split('\n');
    // the first line names the cluster
    expect(printed).toEqual(expect.arrayContaining(shown.split('\n').slice(1)));
    expect(await list('pods', 'app.kubernetes.io/instance=web', '-n', NAMESPACE)).toMatchObject([{ status: { containerStatuses: [{ restartCount: 0 }] } }]);
    await forward();

    expect(await (await fetch(address)).text()).toContain('<title>Sign In - Miniflux</title>');
    print(0, `from the synthesis to the sign-in page: ${((Date.now() - started) / 1000).toFixed(0)} s`);
    expect(await categories({ title: 'before the failover' })).toMatchObject({ title: 'before the failover' });
  });

  test('gets three members by the steps of the guide, and keeps its data when the primary is deleted', async () => {
    writeFileSync(join(project, 'main.ts'), code.replace('  storage:', '  members: 3,\n$&'));
    process.kill(-forwarding!.pid!);
    forwarding = undefined;
    await type(scale);
    await forward();
    const before = await primary();

    await type(fail);

    const nodes = (await members()).map(({ spec }) => spec.nodeName);
    expect(before).toMatch(/^feeds-\d$/);
    expect(nodes).toEqual(Array(3).fill(nodes[0]));
    await waitFor('another primary', 60, async () => ![before, undefined].includes(await primary()));
    await waitFor('a write', 60, () => categories({ title: `after the failover ${Date.now()}` }));
    expect(await categories()).toContainEqual(expect.objectContaining({ title: 'before the failover' }));
    print(0, `${before} was deleted, and ${await primary()} is the primary`);
  });

  test('is removed by the last step', async () => {
    const started = Date.now();
    await type(remove);

    expect(await find(`namespace/${NAMESPACE}`)).toBeUndefined();
    print(0, `removed in ${((Date.now() - started) / 1000).toFixed(0)} s`);
  });
});
