// @engines mysql-9.7
import { kubectl, waitFor } from '../helpers/cluster';
import { engine, settled } from '../helpers/engine';
import { runOperation } from '../helpers/operation';
import { scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { asSuperuser } from './members';

const RESTARTED_SECONDS = 180;
/** The sidecar joins again. If no donor accepts the member, it waits an hour for its next attempt. */
const REJOIN = 'set global group_replication_recovery_reconnect_interval = 3600; stop group_replication';

describe('a replica whose distributed recovery hangs', () => {
  const ledger = underLoad();

  scenario('restarts, and joins again', () => runOperation(ledger(), 'stalled recovery', engine.pauses.crash, async () => {
    const { primary, members } = await settled();
    const replica = members.find((name) => name !== primary.metadata.name)!;
    const log = ['logs', replica, '-c', 'actor', `--since-time=${new Date().toISOString()}`];
    await asSuperuser(primary.metadata.name, 'revoke replication slave on *.* from `replication`');
    await asSuperuser(replica, REJOIN);
    await waitFor('the restart', RESTARTED_SECONDS, async () => (await kubectl(log)).includes('the recovery makes no progress'))
      .finally(() => asSuperuser(primary.metadata.name, 'grant replication slave on *.* to `replication`'));
    await settled();
    return `${replica} is ONLINE`;
  }));
});
