// @engines mysql-9.7
// @needs mysql-lenient
import { DatabasePrivileges } from '../../../lib';
import { apply, sleep, waitFor } from '../helpers/cluster';
import { restore, rolled, settled, switchOver } from '../helpers/engine';
import { print, scenario } from '../helpers/scenario';
import { waitForNoReason } from '../helpers/wait-reason';
import { BinlogConsumer } from './binlog-consumer';
import { synth } from './blog-under-test';
import { asOwner, killServer } from './members';

const TICK = '`tick ``é\\q`';
const BODY = 'on schedule every 1 second';
const DROP = `drop event if exists ${TICK}; drop event if exists paused; drop table if exists ticks`;
/** The sidecar records events once a second. */
const RECORDED_SECONDS = 4;

const databases = [{ name: 'changes', users: [{ name: 'consumer', privileges: DatabasePrivileges.REPLICATION }] }];

const FAULTS: { [name: string]: (primary: string) => Promise<unknown> } = {
  'a failover': killServer,
  'a switchover': (primary) => switchOver(primary === 'posts-0' ? 'posts-1' : 'posts-0'),
  'a rolling update': async () => {
    await apply(synth({ databases, parameters: { default_time_zone: 'Europe/Berlin' } }));
    await rolled();
    expect(await asOwner('select @@time_zone')).toBe('Europe/Berlin');
  },
};

describe('events of the Event Scheduler', () => {
  let consumer: BinlogConsumer;

  beforeAll(async () => {
    await apply(synth({ databases }));
    await rolled();
    consumer = await BinlogConsumer.start('posts-user-consumer', 'ticks');
    expect(await asOwner(`${DROP}; create table ticks (id serial, source text, host text, at bigint);
      create event ${TICK} ${BODY} do insert into ticks values (null, current_user(), @@hostname, unix_timestamp());
      create event paused ${BODY} disable do insert into ticks (source) values ('paused')`)).toBe('');
  });

  afterAll(async () => {
    await consumer.stop();
    await asOwner(DROP);
    await restore();
  });

  for (const [name, cause] of Object.entries(FAULTS)) {
    scenario(`keep their status and their definer after ${name}, and a consumer of the binary log gets their rows`, async () => {
      const before = (await settled()).primary.metadata.name;
      await asOwner('delete from ticks');
      await sleep(RECORDED_SECONDS);
      await cause(before);
      await waitFor('runs on the new primary', 120, async () => Number(await asOwner(`select count(*) from ticks where host <> '${before}'`)) > 2);
      await settled();
      const pause = await asOwner('select max(pause) from (select at - lag(at) over (order by at) pause from ticks) pauses');
      print(51, `${name}: an event that runs every second paused for ${pause} s`);
      expect(await asOwner('select distinct source from ticks')).toBe('blog@%');
      const ids = (await asOwner('select id from ticks')).split('\n');
      await waitFor('every row in the consumer', 60, async () => ids.every((id) => consumer.ids.includes(id)));
      expect(new Set(consumer.ids).size).toBe(consumer.ids.length);
      print(51, `${name}: the consumer has each of ${ids.length} rows once`);
      await waitForNoReason();
    });
  }
});
