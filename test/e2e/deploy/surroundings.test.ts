// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiObject } from 'cdk8s';
import { ScheduledJob, Volume } from '../../../lib';
import { PYTHON } from '../../analysis/status/cases';
import { waitFor } from '../helpers/cluster';
import { Build, inProject, shows, worker } from './project';

test.concurrent('a kuberc doesn\'t change what is deleted', () => inProject('kuberc', async (project) => {
  const KUBERC = join(project.folder, 'kuberc');
  const defaults = [{ command: 'delete', options: [{ name: 'interactive', default: 'true' }] }];
  writeFileSync(KUBERC, JSON.stringify({ apiVersion: 'kubectl.config.k8s.io/v1beta1', kind: 'Preference', defaults }));
  await project.synth((chart) => [worker(chart), worker(chart, {}, 'old')]).succeeds();

  expect(await project.synth(worker).start(['deploy'], { KUBERC }).ended).toMatchObject({ code: 0 });
  expect(await project.names('deployments')).toEqual(['worker']);
}));

test.concurrent('fields of another manager are reported, or taken', () => inProject('fields', async (project) => {
  await project.kubectl('create', 'namespace', project.namespace);
  await project.synth((chart) => worker(chart, { env: { OLD: '1', A: '1' } }))
    .kubectl('create', '--field-manager=helm', '-f', project.dist);
  project.synth((chart) => worker(chart, { env: { A: '2' } }));

  await project.expect(['deploy', '--server-side'], 2, /conflict.*with --force-conflicts/);
  expect(await project.succeeds('--server-side', '--force-conflicts'))
    .toContain('set containers[worker].env[OLD], which');
}));

test.concurrent('marking restarts no pod', () => inProject('marks', async (project) => {
  await project.kubectl('create', 'namespace', project.namespace);
  await project.synth(worker).kubectl('apply', '-f', project.dist);

  await project.succeeds();
  await project.kubectl('apply', '-f', project.dist);

  expect(await project.names('replicasets')).toHaveLength(1);
  await project.expect(['deploy'], 0, 'Up to date');
}));

test.concurrent('an object can use the new field of its definition', () => inProject('field', async (project) => {
  const group = `${project.namespace}.example.com`;
  const withField = (field: string): Build => (chart) => {
    const openAPIV3Schema = { type: 'object', properties: { a: { type: 'string' }, [field]: { type: 'string' } } };
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
    new ApiObject(chart, 'kind', {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `things.${group}` },
      spec: { group, scope: 'Namespaced', names: { kind: 'Thing', plural: 'things' }, versions },
    });
    new ApiObject(chart, 'thing', { apiVersion: `${group}/v1`, kind: 'Thing', [field]: 'set' });
  };
  try {
    await project.synth(withField('a')).succeeds();
    await project.synth(withField('b')).succeeds();

    expect(await project.list(`things.${group}`)).toMatchObject([{ b: 'set' }]);
  } finally {
    await project.kubectl('delete', `crd/things.${group}`, '--ignore-not-found');
  }
}));

test.concurrent('the run of a renamed schedule finishes', () => inProject('schedule', async (project) => {
  const command = ['sh', '-c', 'until [ -e /tmp/end ]; do sleep 1; done; sleep 2'];
  const props = { image: PYTHON, command, schedule: '0 0 1 7 *' };
  const named = (id: string): Build => (chart) => [worker(chart), new ScheduledJob(chart, id, props)];
  await project.synth(named('old')).succeeds();
  await project.kubectl('create', 'job', 'run', '--from=cronjob/old');
  await project.kubectl('wait', 'job/run', '--for=jsonpath={.status.ready}=1', '--timeout=100s');

  await project.synth(named('new')).succeeds();

  expect(await project.names('cronjobs')).toEqual(['new']);
  await project.kubectl('exec', 'job/run', '--', 'touch', '/tmp/end');
  await project.kubectl('wait', 'job/run', '--for=condition=Complete', '--timeout=100s');
}));

test.concurrent('old crashes don\'t fail the change that ends them', () => inProject('mend', async (project) => {
  const command = ['sh', '-c', 'grep yes /settings/works && exec sleep 9999'];
  await project.kubectl('create', 'namespace', project.namespace);
  // a ConfigMap of the chart would replace the pod
  await project.kubectl('create', 'configmap', 'a', '--from-literal=works=no');
  await project.synth((chart) => worker(chart, { command, volumes: { '/settings': Volume.configMap('a') } }))
    .fails('exited with code 1');
  await waitFor('a long back-off', 300, async () =>
    (await project.list('pods'))[0].status.containerStatuses[0].restartCount > 3);

  const running = project.start(['deploy']);
  await shows(running, 'the next attempt decides');
  await project.kubectl('patch', 'configmap/a', '--patch={"data":{"works":"yes"}}');
  // makes the kubelet refresh the volume
  await project.kubectl('annotate', 'pods', '--all', 'refresh=1');

  expect(await running.ended).toMatchObject({ code: 0 });
}));
