import { Readable } from 'stream';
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

  test('names its choice if an earlier release has not recorded the order', async () => {
    expect((await open(undefined, true)).warnings)
      .toEqual(['warning: using the database other: select one of other, shop with --database']);
  });

  test.each([false, true])('takes no load without --database', async (isOfEarlierRelease) => {
    const { server } = await open(undefined, isOfEarlierRelease);

    await expect(load(server, Readable.from([]), true,
      () => {})).rejects.toThrow('set --database to one of other, shop');
  });
});
