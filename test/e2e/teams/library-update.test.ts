// @engines postgresql-18
// @needs s3
// @set-up deploy/set-up.ts
// @level round
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RELEASES } from '../../released/release';
import { NAMESPACE, exec, get } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob } from '../helpers/object-store';
import { inRelease } from '../helpers/previous-version';
import { scenario } from '../helpers/scenario';

const [folder, prefix] = [mkdtempSync(join(tmpdir(), 'update-')), newPrefix()];
const sql = (query: string) => exec('service/orders-primary', ['psql', '-Atc', query, 'orders']);
let rows = 0;

function synth(tree: string, name: string): void {
  const program = `const { Chart, Size } = require('cdk8s'), lib = require('./lib');
    const app = new lib.PatternApp({ outdir: '${join(folder, name)}' });
    lib.PatternDefaults.of(app).set({ separatePrograms: true });
    new lib.ReplicatedDatabase(new Chart(app, 'shop', { namespace: '${NAMESPACE}' }), 'orders', {
      engine: lib.DatabaseEngine.postgresql({ version: lib.PostgresVersion.V18 }),
      storage: { size: Size.gibibytes(10) }, resources: { cpu: '200m' },
      backup: { store: require('./test/e2e/helpers/object-store').backupStore('${prefix}') },
    });
    lib.PatternDefaults.of(app).acknowledge('unencrypted-backup', 'it has test data');
    app.synth();`;
  execFileSync('node', ['-r', 'ts-node/register/transpile-only', '-e', program], { cwd: tree });
}

/** Deploys the chart's two files as the manual does, and checks that the rows of all earlier steps remain. */
async function deploy(name: string): Promise<void> {
  const files = ['shop', 'zz-shop-programs'].map((file) => join(folder, name, `${file}.k8s.yaml`));
  await runDocumented([`npx --no-install cdk8s-patterns deploy ${files.join(' ')}`]);
  await firstBackup();
  await sql('create table if not exists steps (n int); insert into steps values (1)');
  expect(Number(await sql('select count(*) from steps'))).toBe(++rows);
}

describe('a database with backups of the last release', () => {
  beforeAll(async () => {
    inRelease(RELEASES[RELEASES.length - 1], (tree) => synth(tree, 'before'));
    synth(join(__dirname, '../../..'), 'now');
    await installStoreSecret();
    await deploy('before');
  });
  afterAll(() => deleteObjects(prefix).finally(() => rmSync(folder, { recursive: true })));

  scenario('continues its archive after the update, from which the earlier backup is restored', async () => {
    await deploy('now');

    expect(await runBackupJob('operations', 'drill')).toContain('drill succeeded');
    expect((await get('configmap/orders-status')).data).toMatchObject({ 'counted-members': '3/3' });
  });

  scenario('backs up after a revert', async () => {
    await deploy('before');

    expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
  });
});
