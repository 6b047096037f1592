import { chmodSync, readFileSync } from 'fs';
import { join } from 'path';
import { statusOf } from '../../lib/cli/progress/diagnosis';
import { InputError } from '../../lib/cli';
import { redrawOn } from '../../lib/cli/terminal/redraw';
import { waitForResult } from '../../lib/cli/progress/wait';
import { readRecording } from '../analysis/status/recording';
import { folderWith, invoke } from './invoke';

const [FAILED] = readRecording('read-only');
const [WAITING, DONE] = [readRecording('slow-start').at(-2)!, readRecording('slow-start').at(-1)!];
const forbidden = (plural: string) => `Error from server (Forbidden): ${plural} is forbidden: User "a" cannot list resource\n`;

/** Runs the command with a kubectl that returns a recording. */
async function status(snapshot: any, args: string[] = [], errors = '') {
  const folder = folderWith({
    'kubectl': '#!/bin/sh\ncd "$(dirname "$0")"\n[ "$1" != --context=a ] || shift\n'
      + 'echo "$@" >> calls\ncat "$1"\n[ "$1" != get ] || { cat errors >&2; [ ! -s errors ]; }\n',
    'api-resources': 'pods po v1 true Pod\nsecrets v1 true Secret\nconfigmaps cm v1 true ConfigMap\n'
      + 'pods metrics.k8s.io/v1beta1 true PodMetrics\n',
    'config': { contexts: [{ name: 'a', context: { namespace: snapshot.namespaces[0] } }] },
    'get': { items: snapshot.live }, 'logs': Object.values(snapshot.logs).join(''), errors,
    'dist.json': [...snapshot.declared, { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } }],
  });
  chmodSync(join(folder, 'kubectl'), 0o755);
  const before = process.env.KUBECTL ?? '';
  process.env.KUBECTL = join(folder, 'kubectl');
  const result = await invoke('status', ...args.map((word) => word === 'dist' ? join(folder, 'dist.json') : word));
  process.env.KUBECTL = before;
  return { ...result, calls: readFileSync(join(folder, 'calls'), 'utf8') };
}

describe('status', () => {
  test('prints the evidence and the prop, and only reads', async () => {
    const { code, stdout, calls } = await status(FAILED, ['dist']);

    expect(code).toBe(1);
    expect(stdout).toMatch(/app +web +failed +0\/1 .*\| OSError.*a guess.*\n +volumes: \{ '\/var\/cache\/shop'.*not checked: Secret a/s);
    // the second `get` reads the metrics, beside the other calls
    expect(calls.match(/^\S+/gm)!.sort()).toEqual(['api-resources', 'config', 'get', 'get', 'logs', 'logs']);
    expect(calls).not.toMatch(/secret/i);
  });

  test('reads no log with --no-logs', async () => expect((await status(FAILED, ['--no-logs'])).calls).not.toMatch(/^logs/m));

  test('prints JSON, and warns of a kind that it may not list', async () => {
    const { code, stdout, stderr } = await status(DONE, ['--format=json'], forbidden('configmaps'));

    expect([code, JSON.parse(stdout).state, stderr]).toEqual([0, 'done', expect.stringContaining('may not list ConfigMap')]);
  });

  test.each([
    [DONE, forbidden('pods'), 'ClusterRole view'], [DONE, 'Unable to connect to the server', 'Unable to connect'], [{ ...DONE, live: [] }, '', 'has no workloads'],
  ])('has no result without the pods (%#)', async (snapshot, errors, message) => {
    expect(await status(snapshot, [], errors)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
  });
});

describe('a wait', () => {
  test.each<[string, any[], string]>([
    ['ends when all is done', [WAITING, WAITING, DONE, FAILED], 'done'],
    ['ends at a failure that two readings have', [WAITING, FAILED, FAILED, DONE], 'failed'],
    ['continues after a failure in one reading', [FAILED, WAITING, DONE], 'done'],
    ['continues after an error of the API server', [WAITING, new InputError('refused'), DONE], 'done'],
    ['ends at its timeout', [], 'waiting'],
  ])('%s', async (_, snapshots, state) => {
    const read = async () => {
      const snapshot = snapshots.shift() ?? WAITING;
      if (snapshot instanceof InputError) throw snapshot;
      return { snapshot, status: statusOf(snapshot) };
    };
    const warn = jest.fn();

    expect((await waitForResult({ read }, snapshots.length > 0 ? 60 : 0.2, { warn, print: warn }, 1)).status.state).toBe(state);
    expect(new Set(warn.mock.calls.flat()).size).toBe(warn.mock.calls.length);
  });

  test('replaces its lines on a terminal, within the screen', () => {
    const write = jest.fn();
    const redraw = redrawOn({ write, rows: 3, columns: 4 });
    [['abcdef', 'b', 'c'], []].forEach(redraw);

    expect(write.mock.calls.flat()).toEqual(['abc\nb\n', '\x1b[2F\x1b[J']);
  });
});
