// @engines main
// @needs s3 build
// @set-up deploy/set-up.ts
import { Chart, Size } from 'cdk8s';
import {
  BrokerEngine, DatabaseEngine, DatabasePrivileges, Engine, KeyValueEngine, KeyValueStore, MessageBroker,
  ReplicatedDatabase, ValkeyPurpose,
} from '../../../lib';
import { MYSQL_VERSION, POSTGRES_VERSION, RABBITMQ_VERSION, VALKEY_VERSION } from '../engines/images';
import { get, list, sleep, tryKubectl, waitFor } from '../helpers/cluster';
import { engine } from '../helpers/engine';
import { backupStore, deleteObjects, firstBackup, installStoreSecret, newPrefix } from '../helpers/object-store';
import { scenario, scenarioWhere } from '../helpers/scenario';
import { Team } from './team';

const { cluster, clients: { driver } } = engine;
const [team, prefix] = [new Team(), newPrefix()];
const props = {
  members: 1,
  resources: { cpu: '100m' },
  storage: { size: Size.gibibytes(10), expansion: { size: Size.gibibytes(10) } },
  backup: { store: backupStore(prefix) },
};
const accounts = (guests: string[]) => ({ ...props, accounts: ['shop', ...guests].map((name) => ({ name })) });
const database = (server: Engine) => (chart: Chart, guests: string[]) => {
  const users = guests.map((name) => ({ name, privileges: DatabasePrivileges.READ_ONLY }));
  return new ReplicatedDatabase(chart, cluster, { ...props, engine: server, databases: [{ name: 'shop', users }] });
};

/** `query` is for `shell`. `login` is a script in the member, with the password in $0 and a time to wait in $1. */
const { build, query, login } = {
  postgresql: {
    build: database(DatabaseEngine.postgresql({ version: POSTGRES_VERSION })),
    query: ['-c', 'select rolname from pg_roles'],
    login: 'PGPASSWORD=$0 psql -h "$HOSTNAME" -U sales shop -c "select pg_sleep($1)"',
  },
  mysql: {
    build: database(DatabaseEngine.mysql({ version: MYSQL_VERSION })),
    query: ['-e', 'select user from mysql.user'],
    login: 'MYSQL_PWD=$0 mysql -h 127.0.0.1 -u sales shop -e "select sleep($1)"',
  },
  rabbitmq: {
    build: (chart: Chart, guests: string[]) => new MessageBroker(chart, cluster, {
      ...accounts(guests),
      engine: BrokerEngine.rabbitmq({
        version: RABBITMQ_VERSION,
        virtualHosts: [{ name: 'shop' }, { name: 'sales' }],
        access: guests.map((account) => ({ account, permissions: [{ virtualHost: 'sales' }] })),
      }),
    }),
    query: ['list_permissions', '--vhost=sales'],
    login: 'rabbitmqctl authenticate_user -- sales "$0"',
  },
  valkey: {
    build: (chart: Chart, guests: string[]) => new KeyValueStore(chart, cluster,
      { ...accounts(guests), engine: KeyValueEngine.valkey({ version: VALKEY_VERSION, purpose: ValkeyPurpose.DATA }) }),
    query: ['acl', 'users'],
    login: '',
  },
}[driver as string]!;

describe('a team with only the ClusterRole admin', () => {
  beforeAll(() => Promise.all([team.logIn(), installStoreSecret()]));
  afterAll(() => deleteObjects(prefix).finally(() => team.close()));

  scenario('deploys, and gets a first backup from a pod that is removed afterwards', async () => {
    team.synth((chart) => build(chart, ['sales']));

    await team.run(0, 'deploy', team.dist);

    await firstBackup();
    await waitFor('the removal', 90, async () => (await list('pods', 'cdk8s-patterns/on-demand')).length === 0);
    expect(await team.run(0, 'deploy', team.dist)).toContain('Up to date.');
  });

  scenario('runs each command but prove, which says what it needs', async () => {
    expect(await team.run(0, 'status')).toMatch(new RegExp(`${cluster} .* done`));
    expect(await team.run(0, 'diff', '--cluster', team.dist)).toContain('No changes.');
    expect(await team.run(0, 'shell', cluster, '--', ...query)).toContain('sales');
    await team.run(0, 'backups', '--now');
    await team.run(0, 'backups', '--cluster');
    expect(await team.run(2, 'prove', team.dist)).toContain('needs more than the ClusterRole admin');
  });

  scenarioWhere(login !== '', 'the members drop the account', 'locks a removed user out as the plan says', async () => {
    const secret = (await list('secrets')).find(({ metadata }) => metadata.name.endsWith('-sales'))!;
    const [password, uri] = ['password', 'uri'].map((key) => Buffer.from(secret.data![key], 'base64').toString());
    const logIn = async (seconds: number) => (await tryKubectl(
      ['exec', `${cluster}-0`, '-c', driver, '--', 'bash', '-c', login, password, `${seconds}`], { seconds: 200 },
    )).code;
    expect(new URL(uri).pathname).toBe(driver === 'rabbitmq' ? '/sales' : '/shop');
    team.synth((chart) => build(chart, []));
    const plan = await team.run(0, 'deploy', team.dist);
    expect(await logIn(0)).toBe(0);
    const session = driver === 'rabbitmq' ? undefined : logIn(150);
    await sleep(5);

    await team.follow(plan, 'exec');

    expect([await session, await logIn(0)]).not.toContain(0);
    team.synth((chart) => build(chart, ['sales']));
    await team.run(0, 'deploy', team.dist);
    expect(await logIn(0)).toBe(0);
    expect((await get(`pod/${cluster}-0`)).status.containerStatuses[0].restartCount).toBe(0);
  });
});
