import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { FrozenCopy, keepLog, logOf } from '../e2e/runner/frozen-copy';
import { Run } from '../e2e/runner/plan';

jest.mock('node:child_process');
jest.mock('../e2e/helpers/cluster', () => ({ list: async () => [], discardNamespaces: jest.fn() }));
jest.mock('../e2e/helpers/cluster-program', () => ({ clusterHas: () => true }));
jest.mock('../e2e/helpers/faults', () => ({}));
jest.mock('../e2e/helpers/shared-app', () => ({}));
jest.mock('../e2e/helpers/policy', () => ({ removePolicy: () => Promise.reject(new Error('connection refused')) }));

const RUN: Run = { name: 'unit test', target: 'nats-2.15', file: 'x.test.ts', needs: ['s3'], level: 'round' };

const exitWith = (status: number) => jest.mocked(spawnSync).mockReturnValue({ status, stdout: '' } as any);

afterAll(() => rmSync(logOf(RUN), { force: true }));

describe('a round on a cluster', () => {
  test('gets the failure of a file although the cluster can\'t be repaired', async () => {
    const copy = await FrozenCopy.of([]);
    exitWith(1);

    expect((await copy.execute(RUN)).failed).toHaveLength(1);
    await expect(copy.prepare(RUN)).rejects.toThrow('connection refused');
    await copy.close();
  });

  test('ignores E2E_KEEP', async () => {
    const [copy, env] = [await FrozenCopy.of([]), jest.replaceProperty(process, 'env', { E2E_KEEP: '1' })];
    exitWith(1);

    await copy.execute(RUN).finally(() => env.restore());

    expect(jest.mocked(spawnSync).mock.lastCall![2]!.env).not.toHaveProperty('E2E_KEEP');
    await expect(copy.close()).rejects.toThrow('connection refused');
  });

  test('builds the needs in the copy in which the file runs', async () => {
    const [copy, { mock }] = [await FrozenCopy.of([]), exitWith(1).mockClear()];
    const log = jest.spyOn(console, 'log').mockImplementation();

    await copy.prepare(RUN);
    await copy.execute(RUN);

    expect(mock.calls[0][0]).toBe(`${mock.calls[1][2]!.cwd}/.ci/provide`);
    log.mockRestore();
    await expect(copy.close()).rejects.toThrow('connection refused');
  });

  test.each([
    [1, 'has failed', ['s3']],
    [3, 'isn\'t supported here', []],
  ])('takes the exit code %d of .ci/provide for "%s"', async (status, reason, failed) => {
    const [copy, log] = [await FrozenCopy.of([]), jest.spyOn(console, 'log').mockImplementation()];
    exitWith(status);

    expect([await copy.prepare(RUN), copy.needs.failed]).toEqual([false, failed]);
    expect(log).toHaveBeenCalledWith(expect.stringContaining(reason));
    log.mockRestore();
    await copy.close();
  });
});

test('the log of a failure outlasts a repetition', () => {
  mkdirSync(dirname(logOf(RUN)), { recursive: true });
  writeFileSync(logOf(RUN), 'failed');
  const kept = keepLog(RUN);
  writeFileSync(logOf(RUN), 'passed');

  expect(readFileSync(kept, 'utf8')).toBe('failed');
  rmSync(kept);
});
