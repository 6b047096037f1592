import { ClusterFacts, Credentials, Database, DatabasePrivileges, DatabaseUser, ReplicatedDatabase, UserSupport } from '../../lib';
import { MemoEngine } from '../engines/memo';
import { aChart, aDatabase, aWebApp, objectOf, objectsOf } from '../given';

const { READ_ONLY, READ_WRITE } = DatabasePrivileges;
const EVERYTHING: UserSupport = { privileges: Object.values(DatabasePrivileges), connectionLimit: true, searchPath: true };
const REPORTING: DatabaseUser = { name: 'reporting', privileges: READ_ONLY };
const SPEC = { clientUri: 'memo://{username}:{password}@{host}:{port}/{database}', controller: { programs: { 'engine.py': '' } } };

function aCluster(databases: Database[], userSupport = EVERYTHING, chart = aChart()): ReplicatedDatabase {
  return aDatabase(chart, { engine: new MemoEngine(() => ({ ...SPEC, userSupport })), databases });
}

const withUsers = (...users: object[]): Database[] => [{ name: 'orders', users: users.map((user) => ({ ...REPORTING, ...user })) }];
const fileOf = (cluster: ReplicatedDatabase, file: string): any => JSON.parse(objectsOf(cluster).find(({ data }) => data?.[file]).data[file]);

describe('an additional user of a database', () => {
  test('has its own generated Secret', () => {
    expect(fileOf(aCluster(withUsers({ name: 'data_team' })), 'secrets.json')).toMatchObject([
      { name: 'orders-db-orders' },
      { name: 'orders-user-data-team', strings: { username: 'data_team', database: 'orders', uri: expect.stringMatching(/^memo:\/\/data_team:.*\/orders$/) } },
    ]);
  });

  test('can use an existing Secret', () => {
    const cluster = aCluster(withUsers({ credentials: Credentials.fromSecret('mine') }));
    expect(fileOf(cluster, 'secrets.json').map(({ name }: any) => name)).toEqual(['orders-db-orders']);
    expect(fileOf(cluster, 'want.json').databases[0].users[0].secretName).toBe('mine');
  });

  test('gives an app only its own Secret', () => {
    const chart = aChart();
    aWebApp(chart).connectTo(aCluster(withUsers({}), EVERYTHING, chart).user('reporting'));
    const { volumes } = objectOf(chart, 'Deployment', 'api').spec.template.spec;
    const { projected } = volumes.find(({ name }: any) => name === 'binding-orders-reporting');
    expect(projected.sources.flatMap(({ secret }: any) => secret?.name ?? [])).toEqual(['orders-user-reporting']);
    expect(objectOf(chart, 'ConfigMap', 'api-binding-orders-reporting').data.database).toBe('orders');
  });

  test('changes neither the members nor the apps that connect as the owner', () => {
    const [before, after] = [withUsers(), withUsers({})].map((databases) => {
      const chart = aChart();
      aWebApp(chart).connectTo(aCluster(databases, EVERYTHING, chart));
      return [objectOf(chart, 'StatefulSet', 'orders').spec, objectOf(chart, 'Deployment', 'api')];
    });
    expect(after).toEqual(before);
  });

  test('is passed to the controller with its database, its settings and its Secret', () => {
    const cluster = aCluster([...withUsers({ connectionLimit: 5, searchPath: ['$user', 'a "b"'] }), { name: 'audit', connectionLimit: 9 }]);
    const [audit, orders] = fileOf(cluster, 'want.json').databases;
    expect([audit.connectionLimit, audit.users, orders.connectionLimit]).toEqual([9, undefined, undefined]);
    expect(orders.users).toMatchObject([{ name: 'reporting', privileges: 'read-only', folder: '/users/reporting', connectionLimit: 5, searchPath: ['$user', 'a "b"'] }]);
    const { volumes, containers: [{ volumeMounts }] } = objectOf(cluster, 'Deployment', 'orders-controller').spec.template.spec;
    const { name } = volumeMounts.find(({ mountPath }: any) => mountPath === '/users/reporting');
    expect(volumes.find((volume: any) => volume.name === name).secret.secretName).toBe('orders-user-reporting');
  });

  test('is passed to the engine separately from the owners', () => {
    const bind = jest.fn((_: ClusterFacts) => ({ ...SPEC, userSupport: EVERYTHING }));
    aDatabase(aChart(), { engine: new MemoEngine(bind), databases: withUsers({}) });
    expect(bind.mock.calls[0][0]).toMatchObject({ accounts: [{ username: 'orders' }], users: [{ username: 'reporting', database: 'orders', privileges: READ_ONLY }] });
  });

  test('can be declared in any order', () => {
    expect(objectsOf(aCluster(withUsers({ name: 'a' }, { name: 'b' })))).toEqual(objectsOf(aCluster(withUsers({ name: 'b' }, { name: 'a' }))));
  });
});

describe('invalid users', () => {
  const mine = Credentials.fromSecret('mine');
  test.each<[string, () => unknown, string]>([
    ['a name that needs quotes', () => aCluster(withUsers({ name: 'a;b' })),
      'the name of a user of database \'orders\' must have lower-case letters, digits and \'_\' only, start with a letter, end with a letter or digit and be at most 63 characters, got \'a;b\''],
    ['no privileges', () => aCluster(withUsers({ privileges: undefined })), 'privileges of user \'reporting\' is missing: use one such as DatabasePrivileges.READ_ONLY'],
    ['the name of an owner', () => aCluster([...withUsers({ name: 'audit' }), { name: 'audit' }]),
      'the user \'audit\' is declared twice, and owners and users of all databases share one namespace: give each its own name'],
    ['a shared Secret', () => aCluster(withUsers({ credentials: mine }, { name: 'b', credentials: mine })), 'the Secret \'mine\' is given for two users: give each a Secret of its own'],
    ['a limit of 0', () => aCluster(withUsers({ connectionLimit: 0 })), 'connectionLimit of user \'reporting\' must be a whole number of at least 1, got 0'],
    ['an empty search path', () => aCluster([{ name: 'orders', searchPath: [] }]), 'searchPath of database \'orders\' is empty: name a schema, or leave it out'],
    ['a schema that would be truncated', () => aCluster(withUsers({ searchPath: ['ä'.repeat(32)] })),
      `a schema in searchPath of user 'reporting' must have 1 to 63 bytes, got '${'ä'.repeat(32)}': use a name such as 'public'`],
    ['an engine without users', () => aCluster(withUsers({}), {}), 'database \'orders\' has the user \'reporting\', and memo supports no additional users: leave users out'],
    ['unsupported privileges', () => aCluster(withUsers({}), { privileges: [READ_WRITE] }), 'privileges of user \'reporting\' are \'read-only\', which memo doesn\'t support: use read-write'],
    ['an unsupported setting', () => aCluster([{ name: 'orders', connectionLimit: 5 }], {}), 'connectionLimit of database \'orders\' isn\'t supported by memo, got 5: leave it out'],
    ['an unknown user', () => aCluster(withUsers({})).user('report'), 'it has no user \'report\': use one of reporting, or declare it in users of a database'],
    ['an owner as a user', () => aCluster(withUsers({})).user('orders'), '\'orders\' is the owner of a database, not an additional user: use database(\'orders\')'],
    ['a user as a database', () => aCluster(withUsers({})).database('reporting'), 'it has no database \'reporting\': use one of orders, or declare it'],
  ])('rejects %s', (_, build, error) => {
    expect(build).toThrow(new Error(`[shop/orders] ${error}`));
  });
});
