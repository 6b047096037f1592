import { BackupStore, Account, Credentials, DatabasePrivileges } from '../../../lib';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { aChart, aDatabase, aWebApp, mysql, objectsOf, postgresql, warningsOf } from '../../given';

const named = (...names: string[]) => ({ databases: names.map((name) => ({ name })) });
const account = Account.aws('arn:aws:iam::111122223333:role/a');
const restoreFrom = { store: BackupStore.s3({ bucket: 'acme', region: 'eu-west-1', account }), path: 'shop/orders' };
const mine = (name: string) => ({ databases: [{ name, credentials: Credentials.fromSecret('mine') }] });
const withUser = { databases: [{ name: 'orders', users: [{ name: 'a', privileges: DatabasePrivileges.READ_ONLY }] }] };

/** The props of each server, and the databases of the app as `server/name`. */
type Project = [servers: { [id: string]: object }, ...used: string[]];

describe.each([['PostgreSQL', postgresql], ['MySQL', mysql]])('an update of %s', (_, engine) => {
  function render([servers, ...used]: Project) {
    const chart = aChart();
    let objects: any[] = [];
    warningsOf(() => {
      const all = Object.entries(servers).map(([id, props]) => aDatabase(chart, { engine: engine(), ...props }, id));
      const app = aWebApp(chart);
      used.map((one) => one.split('/')).forEach(([id, name]) =>
        app.connectTo(all.find((server) => server.name === id)!.database(name), { name: `${id}-${name}` }));
      objects = objectsOf(chart);
    });
    return objects;
  }
  const errorsOf = (old: Project, next: Project) => analyzeUpdate(render(old), render(next)).findings
    .filter(({ rule }) => rule === 'data-renamed').map(({ severity, message }) => `${severity}: ${message}`);
  const TODAY: Project = [{ orders: {} }, 'orders/orders'];

  test.each<[string, Project, Project, string]>([
    ['names the default database', TODAY, [{ orders: named('store') }, 'orders/store'], 'api'],
    ['keeps the old database', TODAY, [{ orders: named('orders', 'store') }, 'orders/store'], 'api'],
    ['adds a server', TODAY, [{ orders: {}, next: named('store') }, 'next/store'], 'api'],
    ['keeps the Secret', [{ orders: mine('orders') }, 'orders/orders'], [{ orders: mine('store') }, 'orders/store'],
      'api'],
    ['has no app', [{ orders: {} }], [{ orders: named('store') }], 'its apps'],
  ])('is an error if it points to an empty database, and %s', (__, old, next, apps) => {
    expect(errorsOf(old, next)).toEqual([
      `error: ${apps} would get the new, empty database store, and the data remains in the database orders of orders`,
    ]);
  });

  test.each<[string, Project, Project]>([
    ['adds a user', TODAY, [{ orders: withUser }, 'orders/orders']],
    ['gives the app a second database', TODAY, [{ orders: named('orders', 'b') }, 'orders/orders', 'orders/b']],
    ['moves the app to a database that exists', [{ orders: named('a', 'b') }, 'orders/a'],
      [{ orders: named('b') }, 'orders/b']],
    ['moves the app to a restored server', TODAY,
      [{ orders: {}, next: { ...named('orders'), restoreFrom } }, 'next/orders']],
  ])('passes if it %s', (__, old, next) => {
    expect(errorsOf(old, next)).toEqual([]);
  });
});
