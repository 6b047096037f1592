import timers from 'timers/promises';
import { aChart, aDatabase, aKeyValueStore, objectsOf } from '../../given';
import { folderWith, invoke } from '../invoke';
import { SimulatedCluster } from './simulated-cluster';

let mockCluster: SimulatedCluster;
jest.mock('../../../lib/cli/system/process', () => ({ run: (_: string, args: string[], { input }: any) => mockCluster.run(args, input) }));

const manifests = folderWith({ 'shop.json': { apiVersion: 'v1', kind: 'List', items: objectsOf(aDatabase(aChart())) } });
const ONE = '--scenario=delete-primary';

beforeEach(() => {
  jest.useFakeTimers();
  // the fake timers don't include this module
  jest.spyOn(timers, 'setTimeout').mockImplementation((ms, _, { signal } = {}) => new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const stop = () => [clearTimeout(timer), reject(signal!.reason)];
    const timer = setTimeout(() => resolve(signal?.removeEventListener('abort', stop)), ms);
    signal?.addEventListener('abort', stop);
  }));
  mockCluster = new SimulatedCluster();
});
afterEach(() => jest.useRealTimers());

async function prove(changes: Partial<SimulatedCluster>, ...args: string[]) {
  Object.assign(mockCluster, changes);
  const result = invoke('prove', manifests, '--context=simulated', '--namespace=test', '--storage-class=disk', '--rate=5', ...args);
  await jest.runAllTimersAsync();
  return result;
}

const callsOf = (verbs: RegExp) => mockCluster.calls.filter((call) => verbs.test(call));

describe('prove reports its verdict, and deletes its namespace and only its own volumes', () => {
  const send = (signal: NodeJS.Signals) => () => process.emit(signal, signal);

  test.each<[string, Partial<SimulatedCluster>, string[], number, RegExp]>([
    ['when all scenarios pass', {}, [], 0, /^PASSED[^]*(\n[a-z-]+ +passed +4\.2 s .*){6}/],
    ['when an acknowledged write is lost', { lost: [7] }, [ONE, '--repeat=2'], 1, /primary +FAILED.*\n.*passed[^]*1 acknowledged rows are lost.*: 7/],
    ['when writes pause for too long', {}, [ONE, '--max-pause=3s'], 1, /writes paused for 4.2 s, more than 3 s/],
    ['when the instance doesn\'t recover', { pauseMs: Infinity }, [], 1, /force-delete-all +not completed[^]*recovery: .*no primary/],
    ['at the time limit', { pauseMs: Infinity }, ['--timeout=1m'], 2, /^INCONCLUSIVE[^]*stopped by --timeout after 1m/],
    ['after SIGINT', { onFault: send('SIGINT') }, [], 2, /stopped by SIGINT/],
    ['after SIGTERM', { onFault: send('SIGTERM') }, ['--scenario=freeze-primary'], 2, /stopped by SIGTERM/],
    ['when an object is rejected', { rejects: /"kind":"Pod"/ }, [], 2, /kubectl create failed: denied <b>\|\\u001b/],
    ['when a fault can\'t be caused', { rejects: /^delete pod / }, [], 2, /^INCONCLUSIVE/],
    ['when the load is lost', { onFault: () => mockCluster.rejects = /^exec/ }, [], 2, /^INCONCLUSIVE/],
    ['when nothing can be read back', { rejects: /load.py read/ }, ['--format=markdown'], 2, /^### INCONCLUSIVE[^]*denied \\<b\\>\\\|/],
    ['as JSON', {}, [ONE, '--format=json'], 0, /"verdict": "passed"[^]*"pauseSeconds": 4.2/],
  ])('%s', async (_, changes, args, code, output) => {
    expect(await prove(changes, ...args)).toMatchObject({ code, stdout: expect.stringMatching(output) });
    expect(callsOf(/^delete namespace test/)).toHaveLength(1);
    expect(mockCluster.volumes.map(({ metadata }) => metadata.name)).toEqual(['of-the-original', 'of-a-previous-user']);
  });
});

describe('a store with asynchronous replication', () => {
  const store = folderWith({ 'shop.json': { apiVersion: 'v1', kind: 'List',
    items: objectsOf(aKeyValueStore(aChart(), {}, 'orders')) } });
  const numbers = (count: number) => [...Array(count).keys()];

  test.each<[string, number, number]>([
    ['delete-primary', 1, 1], ['force-delete-primary', 15, 0], ['force-delete-primary', 16, 1],
  ])('may lose three seconds of writes, except in a switchover: %s with %d lost', async (scenario, lost, code) => {
    mockCluster.lost = numbers(lost);
    const result = invoke('prove', store, '--context=simulated', '--namespace=test', '--storage-class=disk', '--rate=5',
      `--scenario=${scenario}`);
    await jest.runAllTimersAsync();
    expect(await result).toMatchObject({ code, stdout: expect.stringContaining(`${lost} lost`) });
  });
});

describe('the clean-up', () => {
  test('keeps an existing namespace', async () => {
    expect((await prove({ content: ['serviceaccount/default', 'resourcequota/team'] }, ONE)).code).toBe(0);
    expect(callsOf(/^delete namespace|--all( |$)/)).toEqual([]);
    expect(callsOf(/^delete .*secret\/orders-system/)).toHaveLength(1);
  });

  test('fails the command if something remains', async () => {
    expect(await prove({ rejects: /^patch/ }, ONE)).toMatchObject({ code: 2, stdout: expect.stringContaining('The clean-up is incomplete') });
  });
});

describe('prove changes nothing', () => {
  test.each<[string, Partial<SimulatedCluster>]>([
    ['the namespace \'test\' isn\'t empty, it has widget.acme.io/a', { content: ['widget.acme.io/a'] }],
    ['kubectl get failed', { content: [], rejects: /^get .*Widget/ }],
    ['retains its volumes, and you may not patch', { rejects: /^auth/ }],
    ['could bind the existing PersistentVolume old', { volumes: [{ metadata: { name: 'old' }, spec: { storageClassName: 'disk' } }] }],
  ])('%s', async (error, changes) => {
    expect(await prove(changes)).toMatchObject({ code: 2, stderr: expect.stringContaining(error) });
    expect(callsOf(/^(create|delete|patch|exec)/)).toEqual([]);
  });

  test('if another run takes the namespace first', async () => {
    expect((await prove({ content: [], rejects: /prove-lock/ })).code).toBe(2);
    expect(callsOf(/^(delete|patch|exec)/)).toEqual([]);
  });
});
