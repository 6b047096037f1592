// @engines postgresql-18
// @needs readme postgresql-17
// @mutates 12-lost-volume
import { expectRecovery, killAll, standbysFirst } from '../../helpers/kill-all';
import { KubeObject, waitFor } from '../../helpers/cluster';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { memberHosts, settled } from '../../helpers/engine';
import { Ledger } from '../../helpers/ledger';
import { scenario } from '../../helpers/scenario';
import { discardApp } from '../../helpers/shared-app';
import { query } from '../../helpers/shop';
import { spreadMembers } from '../../helpers/volumes';
import { withoutController } from '../controller';
import { patroni } from '../patroni';
import { failOverManually } from '../manual-failover';

const PER_SECOND = 500;

async function withoutQuorum(primary: KubeObject): Promise<void> {
  await withoutController();
  await patroni(primary.metadata.name, 'PATCH', '/config', { synchronous_mode: 'off', synchronous_mode_strict: false });
  await waitFor('synchronous replication to be off', 60, async () => {
    const [row] = await query<{ synchronous_standby_names: string }>('orders-primary', 'show synchronous_standby_names');
    return row.synchronous_standby_names === '';
  });
}

/** Kills the standbys and then the primary, and deletes the primary's volume; returns the check of scenario 12. */
async function loseThePrimary(primary: KubeObject): Promise<() => void> {
  const ledger = await Ledger.open({ perSecond: PER_SECOND, members: memberHosts().length });
  try {
    const killed = await killAll(ledger, 'standbys killed first', standbysFirst, primary.metadata.name, { primary });
    if (killed.writable === Infinity) await failOverManually();
    await killed.anotherVolume();
    await ledger.waitForWrites();
    const rows = await ledger.verify();
    return () => expectRecovery(rows, [killed]);
  } finally {
    await ledger.close();
  }
}

describe('mutation of scenario 12: loss of the primary and its volume after its standbys', () => {
  afterAll(discardApp);

  scenario('detects a database without synchronous replication', async () => {
    await spreadMembers();
    await expectPasses('quorum commit', await loseThePrimary((await settled()).primary));
    await spreadMembers();
    const { primary } = await settled();
    await withoutQuorum(primary);
    await expectDetected('quorum commit off', await loseThePrimary(primary));
  });
});
