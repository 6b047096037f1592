// @engines mysql-8.4 rabbitmq-4.2
// @needs(mysql-8.4) mysql-9.7
// @needs(rabbitmq-4.2) rabbitmq-4.3
// @level round
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { apply, exec, sleep } from './helpers/cluster';
import { engine, memberPods, restore } from './helpers/engine';
import { gaps, print, scenarioWhere } from './helpers/scenario';
import { discardApp } from './helpers/shared-app';
import { switchoverCount } from './helpers/switchovers';
import { underLoad } from './helpers/under-load';
import { expectUpdated, update } from './helpers/update';
import { waitForNoReason, waitForReason } from './helpers/wait-reason';
import { asOwner, incarnations } from './mysql/members';

/** The next series, and a command whose output shows that a member's upgrade is complete. */
const UPGRADES: Record<string, { series: string; command: string; output: RegExp }> = {
  'mysql-8.4': { series: '9.7', command: 'cat $(find /data -name mysql_upgrade_history)', output: /"8\.4\..*"9\.7\./s },
  'rabbitmq-4.2': { series: '4.3', command: 'rabbitmqctl list_feature_flags', output: /rabbitmq_4\.3\.0\s+enabled/ },
};
const upgrade = UPGRADES[`${process.env.E2E_ENGINE}-${process.env.E2E_SERIES}`];
const IS_MYSQL = process.env.E2E_ENGINE === 'mysql' && upgrade !== undefined;
/** Several reconcile loops of the controller. */
const OBSERVED_SECONDS = 15;

/** The app reads its series when it is loaded. */
function synthWith(series: string): string {
  const program = 'process.stdout.write(require("./test/e2e/helpers/engine").engine.synth({}))';
  return execFileSync('node', ['-r', 'ts-node/register/transpile-only', '-e', program],
    { cwd: join(__dirname, '../..'), env: { ...process.env, E2E_SERIES: series }, encoding: 'utf8', maxBuffer: Infinity });
}

async function isUpgraded(): Promise<boolean> {
  for (const { metadata } of await memberPods()) expect(await exec(metadata.name, ['sh', '-c', upgrade.command])).toMatch(upgrade.output);
  return true;
}

describe('an upgrade to the next series of the engine', () => {
  const ledger = underLoad({ after: discardApp });

  scenarioWhere(IS_MYSQL, 'it starts from MySQL 8.4', 'is refused before a member stops, if a column calls MD5()', async () => {
    await asOwner('create table hashes (id int primary key, text text, hash char(32) as (md5(text)))');
    const before = await incarnations();

    await apply(synthWith(upgrade.series));

    await waitForReason('use SHA2() in blog.hashes.hash');
    await sleep(OBSERVED_SECONDS);
    expect(await incarnations()).toEqual(before);
    await restore();
    await waitForNoReason();
    await asOwner('drop table hashes');
  });

  scenarioWhere(upgrade !== undefined, 'it starts from MySQL 8.4 or RabbitMQ 4.2', 'is a rolling update that loses no row', async () => {
    const found = await update(ledger(), `to ${upgrade.series}`, synthWith(upgrade.series), isUpgraded);
    const { seconds, replacedMembers, switchovers, gap, rows } = found;
    print(48, `to ${upgrade.series}: ${seconds.toFixed(0)} s, switchovers ${switchoverCount(switchovers)}, `
      + `through the Service ${gaps([gap.service], engine.pauses.update)}, acked ${rows.acked}, lost ${rows.lost}`);
    expect(replacedMembers).toBe(3);
    expectUpdated(found);
  });

  scenarioWhere(IS_MYSQL, 'it starts from MySQL 8.4', 'leaves MD5() and SHA1() to queries', async () => {
    expect(await asOwner('select left(md5(\'a\'), 8), left(sha1(\'a\'), 8)')).toBe('0cc175b9\t86f7e437');
  });
});
