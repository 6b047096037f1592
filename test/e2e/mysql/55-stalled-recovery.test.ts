import { kubectl, waitFor } from '../cluster';
import { engine, settled } from '../engine';
import { runOperation } from '../operation';
import { scenario } from '../scenario';
import { underLoad } from '../under-load';
import { asSuperuser } from './members';

const RESTARTED_SECONDS = 180;
/** Until its server restarts, the member can't connect to a donor, and waits an hour before its next attempt. */
const STALL = `set global group_replication_recovery_ssl_ca = '/missing', group_replication_recovery_ssl_verify_server_cert = on,
  group_replication_recovery_reconnect_interval = 3600; stop group_replication`;

describe('a replica whose distributed recovery hangs', () => {
  const ledger = underLoad();

  scenario('restarts, and joins again', () => runOperation(ledger(), 'stalled recovery', engine.pauses.crash, async () => {
    const { primary, members } = await settled();
    const replica = members.find((name) => name !== primary.metadata.name)!;
    const log = ['logs', replica, '-c', 'actor', `--since-time=${new Date().toISOString()}`];
    await asSuperuser(replica, STALL);
    await waitFor('the restart', RESTARTED_SECONDS, async () => (await kubectl(log)).includes('the recovery makes no progress'));
    await settled();
    return `${replica} is ONLINE`;
  }));
});
