// @engines mysql-8.4 rabbitmq-4.2
// @needs(mysql-8.4) mysql-9.7
// @needs(rabbitmq-4.2) rabbitmq-4.3
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { exec } from './helpers/cluster';
import { engine, memberPods } from './helpers/engine';
import { gaps, print, scenarioWhere } from './helpers/scenario';
import { discardApp } from './helpers/shared-app';
import { switchoverCount } from './helpers/switchovers';
import { underLoad } from './helpers/under-load';
import { expectUpdated, update } from './helpers/update';

/** The next series, and a command whose output shows that a member's upgrade is complete. */
const UPGRADES: Record<string, { series: string; command: string; output: RegExp }> = {
  'mysql-8.4': { series: '9.7', command: 'cat $(find /data -name mysql_upgrade_history)', output: /"8\.4\..*"9\.7\./s },
  'rabbitmq-4.2': { series: '4.3', command: 'rabbitmqctl list_feature_flags', output: /rabbitmq_4\.3\.0\s+enabled/ },
};
const upgrade = UPGRADES[`${process.env.E2E_ENGINE}-${process.env.E2E_SERIES}`];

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

  scenarioWhere(upgrade !== undefined, 'it starts from MySQL 8.4 or RabbitMQ 4.2', 'is a rolling update that loses no row', async () => {
    const found = await update(ledger(), `to ${upgrade.series}`, synthWith(upgrade.series), isUpgraded);
    const { seconds, replacedMembers, switchovers, gap, rows } = found;
    print(48, `to ${upgrade.series}: ${seconds.toFixed(0)} s, switchovers ${switchoverCount(switchovers)}, `
      + `through the Service ${gaps([gap.service], engine.pauses.update)}, acked ${rows.acked}, lost ${rows.lost}`);
    expect(replacedMembers).toBe(3);
    expectUpdated(found);
  });
});
