import { DatabaseEngine, MysqlVersion } from '../../../lib';
import { aChart, aDatabase, filesOf } from '../../given';

const database = (withoutTls: { [user: string]: string }) =>
  aDatabase(aChart(), { engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7, withoutTls }) });

describe('withoutTls', () => {
  test('lifts the requirement of the server only if it names a user', () => {
    expect(filesOf(database({}), 'orders', 'member')['my.cnf']).toContain('require_secure_transport=ON');
    expect(filesOf(database({ orders: 'no setting' }), 'orders', 'member')['my.cnf']).toContain('require_secure_transport=OFF');
  });

  test.each<[{ [user: string]: string }, string]>([
    [{ root: 'no setting' }, 'withoutTls must name owners or users of the databases, got \'root\': use one of orders'],
    [{ orders: '' }, 'withoutTls: orders must be a reason of one line and at most 300 characters, got \'\': say why'],
  ])('rejects %j', (withoutTls, message) => {
    expect(() => database(withoutTls)).toThrow(new Error(`[shop/orders] ${message}`));
  });
});
