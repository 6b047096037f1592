// @engines mysql-9.7
// @needs frameworks
import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { NAMESPACE, apply, get, run, waitFor } from '../helpers/cluster';
import { restore, rollout, settled } from '../helpers/engine';
import { print, scenario, scenarioIf } from '../helpers/scenario';
import { waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { synth } from './blog-under-test';
import { asOwner, asSuperuser, asUser } from './members';

const PYTHON = process.env.E2E_DJANGO_PYTHON ?? 'python3';

/** Each has a database of its name, and a command that fails unless it is installed on this machine. */
const FRAMEWORKS = [
  { name: 'django', command: `${PYTHON} django_site.py`, installed: `${PYTHON} -c "import django, MySQLdb"` },
  { name: 'flyway', command: 'java Migrate.java', installed: 'javap org.flywaydb.core.Flyway', keyless: 'audit' },
  { name: 'laravel', command: 'php laravel.php', installed: 'php -r "require \'Illuminate/Database/autoload.php\';"', keyless: 'role_user' },
  { name: 'rails', command: 'ruby rails.rb', installed: 'ruby -r active_record -r mysql2 -e 0', keyless: 'authors_books' },
];

/** Runs a command with the login of the database's owner. Each gets a port-forward of its own, because a reset connection ends it. */
async function asFramework(name: string, command: string): Promise<string> {
  const password = Buffer.from((await get(`secret/posts-db-${name}`)).data!.password, 'base64').toString();
  const forward = spawn(process.env.KUBECTL ?? 'kubectl', ['-n', NAMESPACE, 'port-forward', 'service/posts-primary', ':3306']);
  try {
    let output = '';
    forward.stdout.on('data', (chunk) => { output += chunk; });
    const port = await waitFor('the port-forward', 60, async () => /127\.0\.0\.1:(\d+)/.exec(output)?.[1]);
    const script = `cd "$0" && DB_PORT=${port} DB_NAME=${name} DB_USER=${name} DB_PASSWORD=$(cat) ${command}`;
    const { code, stdout, stderr } = await run('sh', ['-c', script, join(__dirname, 'frameworks')], { input: password, seconds: 300 });
    if (code !== 0) throw new Error(`${command}: ${stdout}${stderr}`);
    return stdout.trim();
  } finally {
    forward.kill();
  }
}

describe('with the default settings', () => {
  beforeAll(async () => {
    await apply(synth({ databases: FRAMEWORKS.map(({ name }) => ({ name })) }));
    await rollout('posts-controller');
    await waitFor('the last database', 240, async () => await asUser('posts-db-rails', 'select 1') === '1');
  });

  afterAll(async () => {
    await restore();
    await asSuperuser((await settled()).primary.metadata.name, FRAMEWORKS.map(({ name }) => `drop database ${name}`).join(';'));
  });

  for (const { name, command, installed, keyless } of FRAMEWORKS) {
    scenarioIf(spawnSync('sh', ['-c', installed]).status === 0, 'it isn\'t installed', `${name} migrates and writes as the owner`, async () => {
      await asFramework(name, `${command} migrate`);
      const began = Date.now();
      if (keyless) await waitFor(`a key of ${keyless}`, 120, async () => await asUser(`posts-db-${name}`, `select my_row_id from ${keyless}`) === '');
      const waited = keyless ? `; ${keyless} was writable after ${((Date.now() - began) / 1000).toFixed(0)} s` : '';
      const result = await asFramework(name, `${command} use`);
      print(54, result + waited);
      expect(result).toMatch(/^2 \w+ with/m);
    });
  }

  scenario('a table with rows that loses its key is reported, and isn\'t changed', async () => {
    await asOwner('create table filled (id int primary key) select 1 id; alter table filled drop primary key');
    await waitForReason('without a primary key', '`blog`.`filled`');
    expect(await asOwner('show create table filled; drop table filled')).not.toContain('my_row_id');
    await waitForNoReason();
  });
});
