// @engines mysql-9.7
// @needs main
// @set-up updates/set-up.ts
import { App, Chart, Size } from 'cdk8s';
import { DatabaseEngine, ReplicatedDatabase } from '../../../lib';
import { NAMESPACE, apply, exec, get, kubectl, waitFor } from '../helpers/cluster';
import { MYSQL_IMAGE, MYSQL_VERSION } from '../engines/images';
import { newApp } from '../helpers/new-app';
import { scenarioWhere } from '../helpers/scenario';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';

/** The user, its host, and the Secret and key of its password. */
const ACCOUNTS = [
  ['root', 'localhost', 'posts-system', 'superuser'],
  ...['actor', 'replication', 'provisioner'].map((user) => [user, '%', 'posts-system', user]),
  ['posts', '%', 'posts-db-posts', 'password'],
];

async function runAs([user, , secret, key]: string[], sql: string): Promise<string> {
  const password = Buffer.from((await get(`secret/${secret}`)).data![key], 'base64').toString();
  const client = ['mysql', '--no-defaults', '--socket=/run/mysqld/mysqld.sock', '--ssl-mode=REQUIRED', '-NB', `--user=${user}`];
  return (await exec('posts-0', ['env', `MYSQL_PWD=${password}`, ...client, '-e', sql], { container: 'mysql' })).trim();
}

const allLogIn = async () => (await Promise.all(ACCOUNTS.map((account) => runAs(account, 'select 1')))).every((row) => row === '1');

scenarioWhere(process.env.E2E_ENGINE === 'mysql', 'it needs MySQL', 'the passwords that a dump brings along are replaced, without a restart', async () => {
  jest.spyOn(console, 'warn').mockImplementation();
  const chart = new Chart(newApp(), 'blog', { namespace: NAMESPACE });
  const engine = DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE });
  new ReplicatedDatabase(chart, 'posts', { engine, members: 1, storage: { size: Size.gibibytes(5) } });
  await apply(App.of(chart).synthYaml());
  await waitFor('the database', ROLLED_SECONDS, () => runAs(ACCOUNTS[4], 'select 1'));
  await waitFor('the session that outlives the password of root', SETTLED_SECONDS, async () => await runAs(ACCOUNTS[0],
    'select count(*) from performance_schema.processlist where user = \'root\' and command = \'Sleep\' and time > 1') !== '0');

  await runAs(ACCOUNTS[0], `alter user ${ACCOUNTS.map(([user, host]) => `'${user}'@'${host}' identified by 'of the dump'`).join(', ')}`);

  await waitFor('the passwords of the Secrets', SETTLED_SECONDS, allLogIn);
  const { status } = await get('pod/posts-0');
  expect(await kubectl(['logs', 'posts-0', '-c', 'actor'])).toContain('set the passwords of the system users again');
  expect(status.containerStatuses.map(({ restartCount }: any) => restartCount)).toEqual([0]);
  expect(await runAs(ACCOUNTS[4], 'create table posts.t (id int primary key); select count(*) from posts.t')).toBe('0');
  await kubectl(['delete', 'statefulset/posts', 'deployment/posts-controller']);
});
