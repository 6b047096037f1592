// @engines postgresql-18
// @needs readme
// @set-up deploy/set-up.ts
import { Duration, Size } from 'cdk8s';
import { Migration, PersistentFolder, StorageClass, Volume } from '../../../lib';
import { NAMESPACE, apply, kubectl, tryKubectl, waitFor } from '../helpers/cluster';
import { Build, Project, UNUSED, print, web, worker } from './project';

const project = new Project(`${NAMESPACE}-folder`);
const NAME = project.namespace;
const FILE = `/srv/uploads/${NAME}`;
const OLDER_IMAGE = 'docker.io/library/python:3.13.9-alpine3.22';
const NEWER_IMAGE = 'docker.io/library/python:3.13.18-alpine3.24';
const QUICK_STOP = { shutdownTimeout: Duration.seconds(1) };
/** Like a disk of a cloud, it isn't tied to a node, so only the affinity keeps the pods together. */
const VOLUME = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: NAME },
  spec: {
    storageClassName: NAME, accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, hostPath: { path: '/tmp' },
  },
};

const release = (image: string, ofWeb = {}): Build => (chart) => {
  const storageClass = StorageClass.existing(NAME);
  const uploads = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(1), storageClass });
  const program = { image, volumes: { '/srv/uploads': Volume.claim(uploads) } };
  const before = [web(chart, { ...program, replicas: 2, ...ofWeb }), worker(chart, program)];
  const command = ['sh', '-c', `echo migrated > ${FILE}`];
  new Migration(chart, 'migrate', { ...program, command, lifecycle: QUICK_STOP, before }).connectTo(UNUSED);
};

const runningPods = async () => (await project.list('pods'))
  .filter(({ metadata, status }) => status.phase === 'Running' && !metadata.deletionTimestamp);
const nodesOf = (pods: any[]) => [...new Set(pods.map(({ spec }) => spec.nodeName))];
const images = async () =>
  (await project.list('deployments')).map(({ spec }) => spec.template.spec.containers[0].image);

beforeAll(async () => {
  await apply(JSON.stringify(VOLUME));
  await project.synth(release(OLDER_IMAGE)).succeeds();
});

afterAll(async () => {
  await project.remove();
  await tryKubectl(['delete', 'persistentvolume', NAME, '--wait=false']);
});

test('the web app, the worker, the migration and run share the folder on one node', async () => {
  await project.expect(['run', 'web', '-n', NAME, '--', 'cat', FILE], 0, /^migrated$/m);

  expect(await runningPods()).toHaveLength(3);
  expect(nodesOf(await project.list('pods'))).toHaveLength(1);
});

test('a new image that crashes is rolled back, also in the worker', async () => {
  await project.synth(release(NEWER_IMAGE, { command: ['sh', '-c', 'exit 3'] })).fails('Failed, and rolled back.');

  expect(await images()).toEqual([OLDER_IMAGE, OLDER_IMAGE]);
});

test('a rolling update stays on the node', async () => {
  const before = nodesOf(await runningPods());

  await project.synth(release(NEWER_IMAGE)).succeeds();

  expect([await images(), nodesOf(await runningPods())]).toEqual([[NEWER_IMAGE, NEWER_IMAGE], before]);
});

test('a drain moves all pods to one other node', async () => {
  const [node] = nodesOf(await runningPods());
  const began = Date.now();
  try {
    await kubectl(['drain', node, '--pod-selector=folder.cdk8s-patterns/uploads', '--delete-emptydir-data']);
    await waitFor('three pods', 400, async () => (await runningPods()).length === 3);
  } finally {
    await kubectl(['uncordon', node]);
  }

  print(`the pods of a folder ran again ${((Date.now() - began) / 1000).toFixed(0)} s after the start of a drain`);
  expect(nodesOf(await runningPods())).toEqual([expect.not.stringMatching(node)]);
});
