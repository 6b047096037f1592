import { Readable } from 'stream';
import { dump } from '../../../lib/cli/databases/dumps/dump';
import { load } from '../../../lib/cli/databases/dumps/load';
import { serverCalled } from '../../../lib/cli/databases/server';
import { aChart, aDatabase, objectsOf } from '../../given';

async function open(database?: string, isOfEarlierRelease = false) {
  const objects = objectsOf(aDatabase(aChart(), { databases: [{ name: 'shop' }, { name: 'other' }] }));
  if (isOfEarlierRelease) {
    delete objects.find(({ kind }) => kind === 'StatefulSet').metadata.annotations['cdk8s-patterns/first-database'];
  }
  const warnings: string[] = [];
  const session: any = { cluster: { list: async () => objects }, namespace: 'shop', warn: (line: string) =>
    warnings.push(line) };
  return { server: await serverCalled('orders', session, database, () => 'orders-0'), warnings };
}

describe('a server with several databases', () => {
  test.each([[undefined, 'shop'], ['other', 'other']])('opens %s as %s', async (given, name) => {
    expect(await open(given)).toMatchObject({ server: { database: { name } }, warnings: [] });
  });

  test('needs a choice if an earlier release has not recorded the order', async () => {
    await expect(open(undefined, true)).rejects.toThrow('set --database to one of other, shop');
    expect(await open('shop', true)).toMatchObject({ server: { database: { name: 'shop' } } });
  });

  test('takes no load and gives no dump without --database', async () => {
    const [{ server }, invocation] = [await open(), { options: { replace: true }, warn: () => {} }];

    await expect(load(server, Readable.from([]), invocation)).rejects.toThrow('set --database to one of other, shop');
    await expect(dump(server, [], process.stdout, invocation)).rejects.toThrow('set --database to one of other, shop');
  });
});
