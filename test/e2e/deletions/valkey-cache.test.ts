// @engines valkey-9.1
// @set-up real/set-up.ts
// @level round
import { ValkeyPurpose } from '../../../lib';
import { apply, exec, get, waitFor } from '../helpers/cluster';
import { engine, memberName, settled } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';
import { synthStore } from '../valkey/jobs-under-test';
import { command, setting } from '../valkey/members';

const MEMBER = memberName(0);
const runId = async () => /run_id:(\w+)/.exec(await command(MEMBER, 'INFO', 'server'))![1];

describe('the dump file of a cache', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());

  scenario('is removed before the server starts again, so that no outdated entry returns', async () => {
    await apply(synthStore({ purpose: ValkeyPurpose.CACHE }, { members: 1, storage: undefined }));
    const { primary } = await settled(1, ROLLED_SECONDS);
    const [folder, before] = [await setting(MEMBER, 'dir'), await runId()];
    const files = () => exec(MEMBER, ['ls', folder], { container: 'valkey' });
    for (const words of ['SET price outdated', 'SAVE', 'SET price current']) {
      expect(await command(MEMBER, ...words.split(' '))).toBe('OK');
    }
    expect(await files()).toContain('dump.rdb');

    await engine.killServer!(primary);
    await waitFor('another server', SETTLED_SECONDS, async () => await runId() !== before);
    await settled(1);

    // a new pod would have a new emptyDir
    expect((await get(`pod/${MEMBER}`)).metadata.uid).toBe(primary.metadata.uid);
    expect(await files()).not.toContain('dump.rdb');
    expect(await command(MEMBER, 'EXISTS', 'price')).toBe('0');
  });
});
