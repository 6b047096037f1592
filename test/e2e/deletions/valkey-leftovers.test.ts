// @engines valkey-9.1
// @set-up real/set-up.ts
// @level round
import { exec, kubectl, resetNamespaces } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { memberName, settled } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { command, setting } from '../valkey/members';

const MEMBER = memberName(0);

describe('the files that a power cut leaves', () => {
  beforeAll(resetNamespaces);

  scenario('lose their trailing zeros or are removed, and the keys remain', async () => {
    await startManifests(synthCluster({ members: 1 }), 1);
    await command(MEMBER, 'SET', 'note', 'kept');
    const folder = await setting(MEMBER, 'dir');
    const shell = (line: string) => exec(MEMBER, ['sh', '-ec', `cd ${folder}; ${line}`], { container: 'valkey' });
    // a copy, because the server appends to its open file until it stops
    await shell(`touch temp-99.rdb temp-rewriteaof-99.aof; log=$(ls -t appendonlydir/*.incr.aof | head -n 1)
      head -c 512 /dev/zero | cat $log - > damaged; mv damaged $log`);

    await kubectl(['delete', 'pod', MEMBER]);
    await settled(1);

    expect(await kubectl(['logs', MEMBER, '--all-containers'])).toContain('removed 512 zero bytes');
    expect(await shell('ls')).not.toContain('-99.');
    expect(await command(MEMBER, 'GET', 'note')).toBe('kept');
  });
});
