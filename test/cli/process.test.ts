import { run } from '../../lib/cli/system';

const sh = (script: string, options = {}) => run('/bin/sh', ['-c', script], options);
afterEach(() => jest.restoreAllMocks());

test('a command has the variables of this process, or only those that it is given', async () => {
  jest.replaceProperty(process, 'env', { ...process.env, OWN: 'a' });

  expect((await sh('echo "$OWN,$GIVEN"')).stdout).toBe('a,\n');
  expect((await sh('echo "$OWN,$GIVEN"', { env: { GIVEN: 'b' } })).stdout).toBe(',b\n');
});

test('a command that leaves its input unread has its own exit code and output', async () => {
  expect(await sh('echo no >&2; exit 3', { input: 'x'.repeat(1 << 20) }))
    .toEqual({ code: 3, stdout: '', stderr: 'no\n' });
});

test.each([true, false])('an exit code is a result, and a missing program an error (local: %s)', async (isLocal) => {
  expect(await sh('echo no >&2; exit 3', { isLocal })).toMatchObject({ code: 3, stdout: '', stderr: 'no\n' });
  await expect(run('/missing', [], { isLocal })).rejects.toMatchObject({ code: 'ENOENT' });
});

test('a signal ends a command, and throws its reason', async () => {
  const stop = new AbortController();
  const result = sh('echo began >&2; sleep 60', { signal: stop.signal, onPause: () => stop.abort(new Error('stop')) });

  await expect(result).rejects.toThrow('stop');
});
