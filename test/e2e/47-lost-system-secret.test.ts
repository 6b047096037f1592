// @engines main
import { SYSTEM_SECRET, entries } from './helpers/accounts';
import { kubectl } from './helpers/cluster';
import { withoutController } from './helpers/controller-outage';
import { engine, settled } from './helpers/engine';
import { print, scenario } from './helpers/scenario';
import { restoreSystemSecret } from './helpers/system-secret';
import { waitForNoReason, waitForReason } from './helpers/wait-reason';

describe('a system Secret that is deleted while the controller is down', () => {
  scenario('is restored by the documented command', async () => {
    await settled();
    const before = await entries(SYSTEM_SECRET);
    await withoutController(() => kubectl(['delete', SYSTEM_SECRET]));
    await waitForReason(`the Secret ${engine.cluster}-system is missing`);

    await restoreSystemSecret();

    expect(await entries(SYSTEM_SECRET)).toEqual(before);
    await waitForNoReason();
    print(47, `restored the keys ${Object.keys(before).join(', ')}`);
  });
});
