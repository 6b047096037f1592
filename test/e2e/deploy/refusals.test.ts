// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { writeFileSync } from 'node:fs';
import { AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { ApiObject, JsonPatch } from 'cdk8s';
import { RandomSecret } from '../../../lib';
import { NAMESPACE, find, kubectl } from '../helpers/cluster';
import { Build, Project, inProject, worker } from './project';

const project = new Project(NAMESPACE);
const changed: Build = (chart) => worker(chart, { env: { VERSION: '2' } });
const beside = (apiVersion: string, kind: string, fields: object): Build => (chart) =>
  [changed(chart), new ApiObject(chart, 'raw', { apiVersion, kind, metadata: { name: 'raw' }, ...fields })];
const patched = (path: string, value: unknown): Build => (chart) => ApiObject.of(worker(chart)).addJsonPatch(JsonPatch.add(path, value));
const state = () => kubectl(['get', 'deployments,secrets,configmaps,serviceaccounts,networkpolicies', '-o', 'jsonpath={..metadata.resourceVersion}']);

async function kubeconfig(change: (config: any) => unknown): Promise<string> {
  const config = JSON.parse(await kubectl(['config', 'view', '--minify', '--flatten', '--output=json']));
  change(config);
  writeFileSync(join(project.folder, 'kubeconfig'), JSON.stringify(config), { mode: 0o600 });
  return '--kubeconfig=kubeconfig';
}

async function userWith(name: string, role: string): Promise<string> {
  await kubectl(['create', 'rolebinding', name, `--clusterrole=${role}`, `--user=${name}`]);
  return kubeconfig(({ users }) => users[0].user.as = name);
}

beforeAll(() => project.synth((chart) => [worker(chart), worker(chart, {}, 'old')]).succeeds());
afterAll(() => project.remove());

describe('nothing changes', () => {
  let before: string;
  beforeEach(async () => before = await state());
  afterEach(async () => expect(await state()).toBe(before));

  test('in a dry run', () => project.synth(changed).expect(['deploy', '--dry-run'], 0, /~ Deployment \S+worker.*- Deployment \S+old/s));

  test.each<[string, Build, number, RegExp]>([
    ['a value that diff rejects', patched('/spec/replicas', -1), 1, /invalid-update/],
    ['an unknown field', patched('/spec/replica', 1), 2, /nothing was changed[^{]*unknown field "spec.replica"/],
    ['a value that only the server rejects', beside('v1', 'LimitRange', { spec: { limits: [{ type: 'No!' }] } }), 2, /nothing was changed.*"raw" is invalid/],
    ['an unknown kind', beside('example.com/v1', 'Thing', {}), 2, /the cluster has no kind Thing.example.com/],
    ['a hook', patched('/metadata/annotations', { 'helm.sh/hook': 'pre-upgrade' }), 2, /is ordered by Helm or Argo CD/],
  ])('for %s', (_, build, code, message) => project.synth(build).expect(['deploy'], code, message));

  test.each<[string, Build, RegExp]>([
    ['view', changed, /cannot get resource "secrets"/],
    ['edit', (chart) => [changed(chart), new RandomSecret(chart, 'key', { keys: ['key'] })], /cannot get resource "roles"/],
    ['admin', beside('v1', 'ResourceQuota', {}), /nothing was changed.*cannot create resource "resourcequotas"/],
  ])('for a user whose role %s lacks a right', async (role, build, message) => {
    await project.synth(build).expect(['deploy', await userWith(`${role}-user`, role)], 2, message);
  });

  test('for an unreachable cluster', async () => {
    const server = createServer((socket) => socket.resume().end('no TLS\n'));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const option = await kubeconfig(({ clusters }) => clusters[0].cluster.server = `https://127.0.0.1:${(server.address() as AddressInfo).port}`);

    await project.synth(changed).expect(['deploy', option], 2,
      /using the context.*\nerror: the cluster can't be read: .*TLS/).finally(() => server.close());
  });
});

test('neither a dry run nor an unknown field creates the namespace', () => inProject('none', async (other) => {
  await other.synth(worker).expect(['deploy', '--dry-run'], 0, 'will be created');
  await other.synth(patched('/spec/replica', 1)).expect(['deploy'], 2, 'nothing was changed');

  expect(await find(`namespace/${other.namespace}`)).toBeUndefined();
}));

test('the administrator of a namespace can deploy a new Role with its binding, and prune', async () => {
  await project.synth((chart) => [changed(chart), new RandomSecret(chart, 'key', { keys: ['key'] })]).succeeds(await userWith('owner', 'admin'));

  expect(await project.names('deployments')).toEqual(['worker']);
});
