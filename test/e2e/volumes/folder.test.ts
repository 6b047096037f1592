// @engines postgresql-18
// @needs s3 build
// @set-up deploy/set-up.ts
// @level round
import { Size } from 'cdk8s';
import { AppSecret, EnvFrom, FolderBackup, PersistentFolder, Volume } from '../../../lib';
import { Build, print, web, worker } from '../deploy/project';
import { waitFor } from '../helpers/cluster';
import { STORE_SECRET, backupStore, deleteObjects, getObject, listObjects } from '../helpers/object-store';
import { BackedUpProject, DESCRIBE, ODD_FILES, PREFIX } from './stage';

const [project, copy] = [new BackedUpProject('files'), new BackedUpProject('files-copy')];
const [WEB, FOLDER] = ['deployment/web', '/srv/uploads'];

const release = (backup?: object): Build => (chart) => {
  const folder = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(1) });
  const envFrom = [EnvFrom.secret(AppSecret.existing('settings', ['SECRET_KEY']))];
  web(chart, { volumes: { [FOLDER]: Volume.claim(folder) }, envFrom, security: { user: 12345 } });
  worker(chart, { volumes: { [FOLDER]: Volume.claim(folder) }, security: { user: 12345 } });
  new FolderBackup(chart, 'uploads-backup', {
    folder, backup: backup && { store: backupStore(PREFIX), passphrase: STORE_SECRET, ...backup },
  });
};
const files = (of = project) => of.python(WEB, DESCRIBE, FOLDER);
const secretKey = () => project.python(WEB, 'import os; print(os.environ["SECRET_KEY"], end="")');
let original: string;

beforeAll(async () => {
  await project.createNamespace();
  await project.run(['secrets', 'set', 'SECRET_KEY'], 'Set SECRET_KEY', 0, 'first-key');
  const began = Date.now();
  await project.synth(release()).succeeds();
  print(`the first deploy with a folder and its backup took ${((Date.now() - began) / 1000).toFixed(0)} s`);
  await Promise.all([project.firstBackup('uploads'), project.firstBackup('shop-secrets')]);
  await project.python(WEB, ODD_FILES, FOLDER);
  original = await files();
});

afterAll(async () => {
  await Promise.all([project.remove(), copy.remove()]);
  await deleteObjects(PREFIX);
});

test('a backup is encrypted, listed and restored by the drill', async () => {
  await project.run(['backups', 'uploads', '--now'], /uploads: 9 files[^]*The backup of uploads has succeeded/);
  await project.run(['backups', 'uploads', '--drill'], /restored and verified 9 files/);
  await project.run(['backups', 'uploads'], /20(\.\d)? MiB/);
  await project.run(['status', 'uploads'], /uploads .* done .*\d+s ago +\d+s ago/);

  const objects = await Promise.all((await listObjects(PREFIX)).map(({ key }) => getObject(key)));
  expect(objects.filter((body) => body.includes('plain.txt') || body.includes('first-key'))).toEqual([]);
});

test('an unreadable file fails a backup, and the next success ends the failure of status', async () => {
  await project.python(WEB, `import os; os.close(os.open('${FOLDER}/locked', os.O_CREAT, 0))`);
  await project.run(['backups', 'uploads', '--now'], /locked: permission denied[^]*uploads has failed/, 1);
  await project.python(WEB, `import os; os.remove('${FOLDER}/locked')`);

  await project.run(['backups', 'uploads', '--now'], 'has succeeded');

  await project.run(['status', 'uploads'], /uploads .* done/);
});

test('a deleted file returns from the backup, and a changed one only with --replace', async () => {
  await project.python(WEB, `import os; os.remove('${FOLDER}/[a]*'); open('${FOLDER}/-rf', 'w').write('changed')`);
  const restore = (path: string, flags = '') =>
    project.shell(`cli dump uploads --at '0s ago' --path='${path}' | cli load uploads ${flags}`);

  expect(restore('[a]*')).toEqual({ status: 0, output: expect.stringContaining('Loaded 1 files') });
  expect(restore('-rf')).toEqual({ status: 2, output: expect.stringContaining('add --replace') });
  expect(restore('.', '--replace')).toEqual({ status: 0, output: expect.stringContaining('1 have replaced') });
  expect(await files()).toEqual(original);
});

test('a backup that is killed needs no person', async () => {
  await project.kubectl('exec', WEB, '--', 'sh', '-c', `head -c 500000000 /dev/urandom > ${FOLDER}/more.bin`);
  await project.kubectl('create', 'job', 'killed', '--from=cronjob/uploads-backup');
  const locks = () => listObjects(`${PREFIX}/${project.namespace}/uploads/uploads/locks/`);
  await waitFor('a lock', 60, async () => (await locks()).length > 0);
  await project.kubectl('exec', 'job/killed', '--', 'python3', '-c', 'import os; os.kill(-1, 9)').catch(() => '');
  await project.python(WEB, `import os; os.remove('${FOLDER}/more.bin')`);

  await project.kubectl('wait', 'job/killed', '--for=condition=Complete', '--timeout=120s');

  expect(await locks()).toHaveLength(1);
  expect(await project.results('uploads')).not.toHaveProperty(['backup.failure']);
});

test('a copy of the stage waits, says why, and writes nothing', async () => {
  const snapshots = () => listObjects(`${PREFIX}/${project.namespace}/uploads/uploads/snapshots/`);
  const before = await snapshots();
  await copy.createNamespace();
  await copy.run(['secrets', 'set', 'SECRET_KEY'], 'Set SECRET_KEY', 0, 'other-key');

  copy.synth(release({ path: `${project.namespace}/uploads` }));
  await copy.expect(['deploy', '--timeout=20s'], 1, /Still waiting/);
  await waitFor('the end of the observation', 150, async () =>
    /is in use by another cluster/.test((await copy.results('uploads'))['volumes.wait']?.message));

  expect([await copy.names('deployments'), await snapshots()]).toEqual([expect.not.arrayContaining(['web']), before]);
  await copy.loseNamespace();
});

test('one deploy brings back the files and the last Secrets after the loss of the namespace', async () => {
  await project.run(['secrets', 'set', 'SECRET_KEY'], 'Backed up the Secret settings.', 0, 'last-key');
  await project.loseNamespace();
  await project.createNamespace();
  const began = Date.now();

  expect(await project.succeeds()).toContain('Restored SECRET_KEY in the Secret settings');

  print(`the deploy after the loss of the namespace took ${((Date.now() - began) / 1000).toFixed(0)} s`);
  expect([await files(), await secretKey()]).toEqual([original, 'last-key']);
  await Promise.all([project.firstBackup('uploads'), project.firstBackup('shop-secrets')]);
});

test('a Secret returns as of an earlier time', async () => {
  const listing = await project.run(['backups', 'shop-secrets', '--format=json'], '"backups"');
  const at = JSON.parse(listing.slice(listing.indexOf('{'))).backups[0].finished;

  await project.run(['secrets', 'restore', `--at=${at}`], 'add --replace', 2);
  await project.run(['secrets', 'restore', `--at=${at}`, '--replace'], 'Restarted.');

  await waitFor('the earlier key', 30, async () => await secretKey() === 'first-key');
});

test('without autoRecover, the app of an emptied volume waits, and says why', async () => {
  await project.synth(release({ autoRecover: false })).succeeds();
  await project.kubectl('scale', 'deployment', 'web', 'worker', '--replicas=0');
  await project.kubectl('delete', 'jobs', '--all');
  await project.kubectl('delete', 'pvc', 'uploads');
  await project.kubectl('apply', '-f', project.dist);

  await waitFor('the reason in the log', 120, async () =>
    /set backup.autoRecover/.test(await project.kubectl('logs', WEB, '-c', 'await-files').catch(() => '')));
  await project.run(['status', 'uploads'], /the volume uploads is empty/, 1);

  await project.synth(release()).succeeds();
  expect(await files()).toEqual(original);
});
