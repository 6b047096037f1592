// @engines postgresql-18
// @needs s3 build
// @set-up deploy/set-up.ts
// Compares the backup and the restore of a folder with bare restic, in one pod with the limits of the backup Job.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Size } from 'cdk8s';
import { FolderBackup, PersistentFolder, Volume } from '../../lib';
import { print, worker } from '../../test/e2e/deploy/project';
import { apply, kubectl } from '../../test/e2e/helpers/cluster';
import { deleteObjects } from '../../test/e2e/helpers/object-store';
import { BackedUpProject, PREFIX } from '../../test/e2e/volumes/stage';

const MEASURE = readFileSync(join(__dirname, 'volumes.py'), 'utf8');
const HOUR_MS = 3600_000;

afterAll(() => deleteObjects(PREFIX), HOUR_MS);

test.each([
  ['small', 100_000, 2000, 'compare'],
  ['large', 8, 256 << 20, 'compare'],
  ['million', 1_000_000, 200, 'alone'],
])('%s files', async (name, count, bytes, mode) => {
  const project = new BackedUpProject(name);
  try {
    await project.createNamespace();
    await project.synth((chart) => {
      const folder = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(10) });
      worker(chart, { volumes: { '/srv': Volume.claim(folder) } });
      new FolderBackup(chart, 'uploads-backup', { folder });
    }).succeeds();
    await project.firstBackup('uploads');
    const [{ spec: { jobTemplate: { spec: { template } } } }] =
      await project.list('cronjobs', 'app.kubernetes.io/component=backup');
    template.spec.containers[0].command = ['sleep', '9999'];
    const pod = { apiVersion: 'v1', kind: 'Pod', ...template, metadata: { ...template.metadata, name: 'bench' } };
    await apply(JSON.stringify(pod), '-n', project.namespace);
    await project.kubectl('wait', 'pod/bench', '--for=condition=Ready');

    const command = ['python3', '-c', MEASURE, String(count), String(bytes), mode];
    const output = await kubectl(['-n', project.namespace, 'exec', 'bench', '--', ...command],
      { seconds: HOUR_MS / 1000 });

    output.trim().split('\n').forEach((line) => print(`${count} files of ${bytes} bytes: ${line}`));
    expect(output).toContain('restore');
  } finally {
    await project.kubectl('delete', 'pod', 'bench', '--force', '--ignore-not-found');
    await project.remove();
  }
}, HOUR_MS);
