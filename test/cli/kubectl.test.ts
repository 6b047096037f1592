import { chmodSync, writeFileSync } from 'fs';
import { join } from 'path';
import * as fc from 'fast-check';
import { ClusterReader, Kubectl } from '../../lib/cli';
import { messagesIn } from '../../lib/cli/cluster/kubectl-messages';
import { folderWith } from './invoke';

const FORBIDDEN = 'Error from server (Forbidden): pods is forbidden';
const before = process.env;
afterEach(() => process.env = before);

function aKubectl(script: string, env = {}, kuberc = '') {
  const folder = folderWith({ kubectl: `#!/bin/sh\ncd "$(dirname "$0")"\n${script}\n`, kuberc });
  chmodSync(join(folder, 'kubectl'), 0o755);
  process.env = { ...before, KUBECTL: join(folder, 'kubectl'), KUBERC: join(folder, 'kuberc'), ...env };
  const warn = jest.fn(() => writeFileSync(join(folder, 'shown'), ''));
  return { kubectl: new Kubectl({}, warn), warn };
}

describe('a message of a credential plugin', () => {
  test('is shown while the plugin waits, and only once', async () => {
    const { kubectl, warn } = aKubectl('echo "enter the code ABCD" >&2; until [ -e shown ]; do sleep 0.1; done');

    await kubectl.run(['get']);
    await kubectl.run(['get']);

    expect(warn.mock.calls).toEqual([['enter the code ABCD']]);
  });

  test('is never taken for the answer of the server', async () => {
    const ofPlugin = fc.subarray(['error: the token has expired', 'ERROR: (Conflict)', 'open https://example.com/a']);
    const answer = fc.constantFrom([FORBIDDEN, `${FORBIDDEN} too`], ['error: You must be logged in'], []);

    await fc.assert(fc.property(ofPlugin, answer, (others, errors) => {
      const stderr = [...others, 'E0101 00:00:00 memcache.go', 'Warning: old', ...errors, ''].join('\n');
      expect(messagesIn(stderr, errors.length > 0)).toEqual({ others, errors, warnings: ['Warning: old'] });
    }), { seed: 1 });
  });
});

test.each([true, false])('no message has the patch of a Secret (failed: %s)', (hasFailed) => {
  const stderr = 'Error from server: error when applying patch:\n{"data":{"a":"hidden"}}\nto:\nfor: "STDIN": denied\n';

  expect(messagesIn(stderr, hasFailed)).toEqual({ errors: hasFailed ? ['denied'] : [], warnings: [], others: [] });
});

test.each([
  ['defaults: [{ command: delete }]', 'off\n'],
  ['defaults: [{ command: delete }]\ncredentialPluginPolicy: DenyAll', '{"credentialPluginPolicy":"DenyAll"}'],
])('of the kuberc %j, kubectl gets %j', async (kuberc, expected) => {
  const { kubectl } = aKubectl('cat "$KUBERC" 2> /dev/null || echo "$KUBERC"', {}, kuberc);

  expect(await kubectl.run(['delete'])).toBe(expected);
});

test('in a pod, kubectl gets no flag that would turn its ServiceAccount off', async () => {
  const script = '[ "$1" != config ] || { echo "error: current-context must exist" >&2; exit 1; }; echo "$@"';
  const { kubectl } = aKubectl(script, { KUBERNETES_SERVICE_HOST: 'unused.invalid', POD_NAMESPACE: 'ci' });

  expect([await kubectl.pin(), await kubectl.defaultNamespace()]).toEqual([undefined, 'ci']);
  expect(await kubectl.run(['get'])).toBe('get\n');
});

test('a call ends at its time limit, also if a plugin keeps its streams open', async () => {
  await expect(aKubectl('sleep 3; true').kubectl.run(['get'], { seconds: 0.1 })).rejects.toThrow('no response');
});

test('a call has its answer at the time limit, if a browser for the login keeps its streams open', async () => {
  const { kubectl } = aKubectl('(sleep 5; echo late) & echo answer');

  await expect(kubectl.run(['get'], { seconds: 2 })).resolves.toBe('answer\n');
});

test('without a proxy, a log is passed on while kubectl still reads it', async () => {
  const { kubectl, warn } = aKubectl('echo first; for _ in 1 2 3 4 5; do [ -e shown ] && exit; sleep 1; done; exit 1');
  const cluster = await ClusterReader.ofBuiltIn(kubectl);

  for await (const chunk of cluster.logStream('shop', 'web-0', { container: 'web', follow: false })) {
    (warn as jest.Mock)(`${chunk}`);
  }

  expect(warn.mock.calls).toEqual([['first\n']]);
});
