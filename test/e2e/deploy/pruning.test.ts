// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { join } from 'node:path';
import { ApiObject, App, Chart } from 'cdk8s';
import { Expose, FileSource, Peer } from '../../../lib';
import { RECALL_MANAGER } from '../../../lib/analysis/updates';
import { apply, waitFor } from '../helpers/cluster';
import { Build, NO_PROGRAM, inProject, print, web, worker } from './project';

/** The default of `rollout.revisions`, the current version, and the one that the next deploy deletes. */
const MAX_VERSIONS = 5 + 2;

test.concurrent('twenty changes leave a bounded number of ConfigMaps, and each revision can start', () => inProject('twenty', async (project) => {
  for (let version = 0; version <= 20; version += 1) {
    await project.synth((chart) => worker(chart, { files: { '/etc/version': FileSource.text(`${version}`) } })).succeeds();
  }

  const versions = await project.list('configmaps', 'cdk8s-patterns/versioned');
  print(`${versions.length} ConfigMaps remain after twenty changes`);
  expect(versions.length).toBeLessThanOrEqual(MAX_VERSIONS);
  await project.kubectl('delete', 'pods', '--all');
  await project.succeeds();
  for (const { metadata } of await project.list('replicasets')) {
    await project.kubectl('rollout', 'undo', 'deployment/worker', `--to-revision=${metadata.annotations['deployment.kubernetes.io/revision']}`);
    await project.kubectl('rollout', 'status', 'deployment/worker', '--timeout=100s');
  }
}));

test.concurrent('an autoscaler takes over without a scale-down, returns in a rollback, and is pruned', () => inProject('scaler', async (project) => {
  const scaled = { autoscaling: { minReplicas: 3, maxReplicas: 4 }, expose: Expose.nodePort({ peer: Peer.cidrs(['10.0.0.0/8']) }) };
  await project.synth((chart) => web(chart, { replicas: 2 })).succeeds();
  const pods = await project.names('pods');

  await project.synth((chart) => web(chart, scaled)).succeeds();
  await waitFor('three pods', 120, async () => (await project.list('deployments'))[0].status.availableReplicas >= 3);
  expect(await project.names('pods')).toEqual(expect.arrayContaining(pods));

  await project.synth((chart) => web(chart, { replicas: 2, expose: scaled.expose, ...NO_PROGRAM })).fails('Failed, and rolled back.');
  expect(await project.names('hpa')).toEqual(['web']);

  const refusal = await project.synth((chart) => web(chart, { replicas: 2 })).fails('Nothing was changed');
  await project.succeeds(.../accept them with (.*)/.exec(refusal)![1].split(' '));
  expect([await project.names('hpa'), await project.names('services')]).toEqual([[], ['web']]);
}));

test.concurrent('charts and apps prune only their own objects', () => inProject('charts', (project) => inProject('far', async (far) => {
  const charts = (inFront: string[], inFar: string[], props = {}): Build => (chart) => {
    const [front, other] = [project, far].map(({ namespace }, i) => new Chart(App.of(chart), ['front', 'far'][i], { namespace }));
    worker(chart, props);
    inFront.forEach((id) => worker(front, {}, id));
    inFar.forEach((id) => worker(other, id === 'e' ? props : {}, id));
  };
  const running = async () => [await project.names('deployments'), await far.names('deployments')].join(' | ');
  await project.synth(charts(['a', 'b'], ['c', 'd'])).succeeds();
  await project.synth((chart) => worker(chart, { replicas: 2 }), 'second')
    .expect(['deploy'], 2, 'was deployed with the chart shop');
  await project.synth((chart) => worker(chart, {}, 'second'), 'second').succeeds();

  await project.synth(charts(['a'], ['c'])).succeeds(join(project.dist, 'front.k8s.yaml'));
  expect(await running()).toBe('a,second,worker | c,d');
  await project.synth(charts(['a'], ['c', 'e'], NO_PROGRAM)).fails('Failed, and rolled back.');
  expect(await running()).toBe('a,second,worker | c,d');
  await project.synth(charts(['a'], ['c'])).succeeds();
  expect(await running()).toBe('a,second,worker | c');

  await project.synth(worker, 'renamed').succeeds('--take-over');
  await project.succeeds();
})));

test.concurrent.each([[[]], [['--server-side']]])('a plain apply with %j works before and after, and a rollback returns to it', (flags) =>
  inProject(`plain-${flags.length}`, async (project) => {
    const version = (VERSION: string, props = {}): Build => (chart) => worker(chart, { env: { VERSION }, ...props });
    await project.synth(version('0', NO_PROGRAM)).fails('no earlier version was running', ...flags);
    await project.synth(version('1')).succeeds(...flags);
    expect(await project.kubectl('diff', '-f', project.dist, ...flags)).toBe('');
    await project.synth(version('2')).kubectl('apply', '-f', project.dist, ...flags);
    await project.kubectl('rollout', 'status', 'deployment/worker', '--timeout=100s');

    await project.synth(version('3', NO_PROGRAM)).fails('Failed, and rolled back.', ...flags);
    expect(await project.synth(version('2')).kubectl('diff', '-f', project.dist, ...flags)).toBe('');

    await project.synth(version('4')).succeeds(...flags);
    await project.kubectl('rollout', 'restart', 'deployment/worker');
    // a rollback returns only to a version that was healthy
    await project.kubectl('rollout', 'status', 'deployment/worker', '--timeout=100s');
    await project.synth(version('5', NO_PROGRAM)).fails('Failed, and rolled back.', ...flags);
  }));

test.concurrent('a server-side deploy takes replicas back from a controller that has recalled members', () => inProject('recall', async (project) => {
  await project.synth((chart) => worker(chart, { replicas: 1 })).succeeds('--server-side');
  await project.kubectl('patch', 'deployment/worker', '--subresource=scale', `--field-manager=${RECALL_MANAGER}`,
    '--type=merge', '--patch={"spec":{"replicas":2}}');
  await expect(project.kubectl('apply', '-f', project.dist, '--server-side')).rejects.toThrow(RECALL_MANAGER);

  await project.succeeds('--server-side');

  expect(await project.list('deployments')).toMatchObject([{ spec: { replicas: 1 } }]);
}));

test.concurrent('a definition is applied before its objects, and neither is pruned', () => inProject('kinds', async (project) => {
  const group = `${project.namespace}.example.com`;
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const spec = { group, scope: 'Cluster', names: { kind: 'Thing', plural: 'things' }, versions };
  project.synth((chart) => [
    worker(chart),
    new ApiObject(chart, 'thing', { apiVersion: `${group}/v1`, kind: 'Thing', metadata: { name: 'thing' } }),
    new ApiObject(chart, 'kind', { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: `things.${group}` }, spec }),
    new ApiObject(chart, 'namespace', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: project.namespace } }),
    new ApiObject(chart, 'secret', { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'secret' }, stringData: { key: 'value' } }),
  ]);
  try {
    await project.succeeds();
    await project.expect(['deploy'], 0, 'Up to date');

    expect((await project.synth(worker).succeeds('--allow=data-removed')).match(/remains because/g)).toHaveLength(4);

    await project.kubectl('get', `things.${group}/thing`, 'secret/secret');
    await project.expect(['deploy'], 0, 'Up to date');
  } finally {
    await project.kubectl('delete', `crd/things.${group}`, '--ignore-not-found');
  }
}));

test.concurrent('a workload that an admission policy rewrites is deployed and rolled back', () => inProject('policy', async (project) => {
  const { namespace: name } = project;
  const common = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name } };
  const matchConstraints = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
    resourceRules: [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['deployments'] }],
  };
  const mutations = [{ patchType: 'JSONPatch', jsonPatch: { expression: '[JSONPatch{op: "add", path: "/spec/revisionHistoryLimit", value: 2}]' } }];
  await apply(JSON.stringify({ ...common, kind: 'MutatingAdmissionPolicy', spec: { matchConstraints, mutations, reinvocationPolicy: 'Never' } }));
  await apply(JSON.stringify({ ...common, kind: 'MutatingAdmissionPolicyBinding', spec: { policyName: name } }));
  try {
    await project.synth(worker).succeeds();
    await project.synth((chart) => worker(chart, NO_PROGRAM)).fails('Failed, and rolled back.');

    expect(await project.list('deployments')).toMatchObject([{ spec: { revisionHistoryLimit: 2 } }]);
  } finally {
    await project.kubectl('delete', 'mutatingadmissionpolicybinding,mutatingadmissionpolicy', name);
  }
}));
