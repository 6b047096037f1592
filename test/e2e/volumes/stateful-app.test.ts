// @engines postgresql-18
// @needs s3 build
// @set-up deploy/set-up.ts
// @level round
import { Duration, Size } from 'cdk8s';
import { Health, StatefulApp, Volume } from '../../../lib';
import { PYTHON } from '../../analysis/status/cases';
import type { Build } from '../deploy/project';
import { kubectl, waitFor } from '../helpers/cluster';
import { backupStore, deleteObjects } from '../helpers/object-store';
import { BackedUpProject, DESCRIBE, ODD_FILES, PREFIX } from './stage';

const project = new BackedUpProject('members');
const MEMBERS = ['queue-0', 'queue-1'];

const release: Build = (chart) => new StatefulApp(chart, 'queue', {
  image: PYTHON,
  command: ['sleep', '9999'],
  members: 2,
  health: Health.exec(['test', '-d', '/data']),
  lifecycle: { shutdownTimeout: Duration.seconds(1) },
  volumes: {
    '/data': Volume.perPod(Size.gibibytes(1)),
    '/log': Volume.perPod(Size.gibibytes(1), { name: 'log' }),
  },
  backup: { store: backupStore(PREFIX), before: ['sh', '-c', 'echo "$HOSTNAME" > /log/flushed'] },
});
const files = (member: string) => project.python(member, DESCRIBE, '/data');
const isReady = (member: string) => waitFor(member, 180, async () => (await project.list('pods'))
  .some(({ metadata, status }) => metadata.name === member && !metadata.deletionTimestamp
    && status.containerStatuses?.[0].ready));

beforeAll(async () => {
  await project.createNamespace();
  await project.synth(release).succeeds();
  await project.firstBackup('queue');
  await Promise.all(MEMBERS.map((member) => project.python(member, ODD_FILES, '/data')));
});

afterAll(async () => {
  await project.remove();
  await deleteObjects(PREFIX);
});

test('each member is backed up after its hook', async () => {
  await project.run(['backups', 'queue', '--now'], /queue-0 has succeeded[^]*queue-1 has succeeded/);
  await project.run(['backups', 'queue', '--drill'], /of data-queue-0[^]*The drill of queue has succeeded/);

  expect(project.shell('cli dump log-queue-1 --at "0s ago" 2> /dev/null | tar -xO flushed').output).toBe('queue-1\n');
  await project.run(['status', 'queue'], /queue .* done .*\d+s ago +\d+s ago/);
});

test('a member that has lost its volume starts with its own files', async () => {
  const [first, second] = await Promise.all(MEMBERS.map(files));
  await project.kubectl('delete', 'jobs', '--all');
  await project.kubectl('delete', 'pvc', 'data-queue-1', 'log-queue-1', '--wait=false');
  await project.kubectl('delete', 'pod', 'queue-1');
  await isReady('queue-1');

  expect(first).not.toEqual(second);
  expect(await files('queue-1')).toEqual(second);
});

test('a backup runs while no pod mounts the volume', async () => {
  await project.kubectl('scale', 'statefulset', 'queue', '--replicas=0');
  await waitFor('the end of the members', 60, async () =>
    (await project.list('pods', 'app.kubernetes.io/component=stateful')).length === 0);
  await kubectl(['-n', project.namespace, 'patch', 'configmap', 'queue-backup-config', '--type=merge', '-p',
    JSON.stringify({ data: { 'config.json': await withoutHooks() } })]);

  await project.run(['backups', 'queue', '--now'], /queue-0 has succeeded[^]*queue-1 has succeeded/);
});

async function withoutHooks(): Promise<string> {
  const { data } = JSON.parse(await project.kubectl('get', 'configmap', 'queue-backup-config', '-o', 'json'));
  return JSON.stringify({ ...JSON.parse(data['config.json']), hooks: {} });
}
