import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASES } from '../../released/release';
import { installStoreSecret, newPrefix } from '../helpers/object-store';
import { inRelease, persistentObjects } from '../helpers/previous-version';
import { scenario } from '../helpers/scenario';
import { Delivery } from './delivery';
import { Shop, synthShop } from './shop';
import { Writes, expectRuns } from './shop-data';
import type { Tool } from './tool';

const SHOP = './test/e2e/gitops/shop.ts';

function synthWithLastRelease(dist: string, shop: Shop): void {
  inRelease(RELEASES[RELEASES.length - 1], (tree) => {
    cpSync(join(__dirname, 'shop.ts'), join(tree, SHOP));
    const program = `require('${SHOP}').synthShop(...${JSON.stringify([dist, shop])})`;
    execFileSync(process.execPath, ['-r', 'ts-node/register', '-e', program], { cwd: tree, env: process.env });
  });
}

export function describeUpdate(tool: Tool): void {
  const [delivery, writes] = [new Delivery(tool), new Writes()];
  const shop: Shop = { version: 1, members: 1, backups: newPrefix(), hasValkey: true, hasWriter: true };

  scenario('the update from the last release loses no write, and repeats no Job', async () => {
    await installStoreSecret();
    await delivery.commit((dist) => synthWithLastRelease(dist, shop));
    await delivery.expectHealthy();
    await writes.expectMore();
    const before = await persistentObjects();

    await delivery.commit((dist) => synthShop(dist, shop));

    await delivery.expectHealthy();
    await writes.expectMore();
    await expectRuns([1]);
    expect(await persistentObjects()).toEqual(before);
    delivery.print(`the update: healthy, with all ${await writes.expectNoneLost()} writes`);
  });
}
