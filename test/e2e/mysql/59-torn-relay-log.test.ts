// @engines mysql-9.7
import { exec, waitFor } from '../helpers/cluster';
import { settled } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { asOwner, asSuperuser, group } from './members';

const REJOINED_SECONDS = 60;
const INDEX = '/data/mysql/*-group_replication_applier.index';
const ROWS = 20;
const INSERTS = 'insert into torn values ();'.repeat(ROWS);
const COUNT = 'select count(*) from blog.torn';

const inServer = (pod: string, script: string) => exec(pod, ['sh', '-ec', script], { container: 'mysql' });
const uptimeOf = async (pod: string) => (await asSuperuser(pod, 'show status like "Uptime"'))[0][1];

/** Leaves an earlier relay log that ends after an event of this type, as a power failure does. */
async function tear(pod: string, type: string): Promise<void> {
  const files = (await inServer(pod, `cat ${INDEX}`)).trim().split('\n').map((path) => path.split('/').pop());
  const [first, last] = [files[0], files[files.length - 1]];
  const events = await asSuperuser(pod, `show relaylog events in '${last}' for channel 'group_replication_applier'`);
  const [, position] = events[events.findIndex(([, , found]) => found === type) + 1];
  expect(first).not.toBe(last);
  await inServer(pod, `cd /data/mysql; head -c ${position} ${last} > ${first}`);
}

describe('a replica whose earlier relay log ends within a transaction', () => {
  beforeAll(() => asOwner('create table torn (id int auto_increment primary key)'));
  afterAll(() => asOwner('drop table torn'));

  // the server would crash after the first, and hang after the second
  for (const type of ['Table_map', 'Write_rows']) {
    scenario(`joins again if its last event is ${type}`, async () => {
      const { primary, members } = await settled();
      const replica = members.find((name) => name !== primary.metadata.name)!;
      const hasAllRows = async () => (await asSuperuser(replica, COUNT))[0][0] === await asOwner(COUNT);
      expect(await asOwner(INSERTS)).toBe('');
      await waitFor('the rows', REJOINED_SECONDS, hasAllRows);
      await tear(replica, type);
      const uptime = Number(await uptimeOf(replica));

      await inServer(replica, 'touch /run/mysqld/again');

      await waitFor('the restart', REJOINED_SECONDS, async () => Number(await uptimeOf(replica)) < uptime);
      expect(await asOwner(INSERTS)).toBe('');
      await waitFor('the member', REJOINED_SECONDS, async () =>
        (await group(replica)).some(([name, state]) => name === replica && state === 'ONLINE') && hasAllRows());
    });
  }
});
