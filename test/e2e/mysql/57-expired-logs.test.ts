// @engines mysql-9.7
import { get, kubectl, sleep } from '../helpers/cluster';
import { engine, settled } from '../helpers/engine';
import { cordon, uncordon } from '../helpers/faults';
import { runOperation } from '../helpers/operation';
import { scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { asSuperuser, memberPods, runSql } from './members';

/** The load writes rows meanwhile, which the absent replica misses. */
const AWAY_SECONDS = 3;
const PURGE = 'flush local binary logs; purge binary logs before now() + interval 1 day';
const LAST_CLONE = "select unix_timestamp(begin_time), @@super_read_only from performance_schema.clone_status where state = 'Completed'";

const claimOf = async (member: string): Promise<string> => (await get(`pvc/data-${member}`)).metadata.uid!;

describe('a replica that needs binary logs which no member has any more', () => {
  const ledger = underLoad();

  scenario('replaces its tables by a clone, and joins again', () => runOperation(ledger(), 'expired logs', engine.pauses.update, async () => {
    const { primary, members } = await settled();
    const { metadata: { name }, spec: { nodeName } } = (await memberPods()).find(({ metadata }) => metadata.name !== primary.metadata.name)!;
    const [claim, began] = [await claimOf(name), Date.now() / 1000];
    // its volume ties it to the node
    await cordon(nodeName);
    try {
      await kubectl(['delete', `pod/${name}`]);
      await sleep(AWAY_SECONDS);
      for (const other of members.filter((member) => member !== name)) await asSuperuser(other, PURGE);
    } finally {
      await uncordon(nodeName);
    }
    await settled();

    const [[cloned, readOnly]] = await runSql(name, LAST_CLONE);
    expect(Number(cloned)).toBeGreaterThan(began);
    expect([await claimOf(name), readOnly]).toEqual([claim, '1']);
    return `${name} has cloned, and is ONLINE`;
  }));
});
