// @engines postgresql-18
// @needs readme postgresql-17
import { TimeBudget, REINITIALISED, NO_PAUSE, UPDATE_GAP } from '../../helpers/time-budgets';
import { exec, kubectl, waitFor } from '../../helpers/cluster';
import { MEMBERS, memberName, restore, settled, switchOver } from '../../helpers/engine';
import { scenario } from '../../helpers/scenario';
import { underLoad } from '../../helpers/under-load';
import { killPostgres } from '../kill-postgres';
import { runOperation } from '../../helpers/operation';
import { asSuperuser } from '../superuser';

/** A file that each new session reads. Existing sessions don't need it. */
const MAP = '/var/lib/postgresql/pgdata/global/pg_filenode.map';
const [PRIMARY, REPLICA] = [memberName(0), memberName(MEMBERS - 1)];

const loseMap = (pod: string): Promise<string> => exec(pod, ['rm', MAP], { container: 'postgresql' });

describe('a member that runs and rejects all new connections, because a file is lost', () => {
  const ledger = underLoad({ after: restore });

  /** Deletes files, and waits until all members accept connections. */
  async function healed(name: string, budget: TimeBudget, lose: () => Promise<unknown>, ...steps: string[]): Promise<void> {
    await switchOver(PRIMARY);
    await runOperation(ledger(), name, budget, async () => {
      const since = new Date().toISOString();
      await lose();
      const log = await waitFor(`the controller to log ${steps.join(' and ')}`, REINITIALISED.budget, async () => {
        const lines = (await kubectl(['logs', 'deployment/orders-controller', '--tail=-1', `--since-time=${since}`])).split('\n');
        const found = steps.map((step) => lines.find((line) => line.includes(` INFO ${step}`)));
        return found.every(Boolean) && found;
      });
      const { members } = await settled(MEMBERS, REINITIALISED.budget);
      for (const member of members) await asSuperuser(member, 'select 1');
      return log.join('; ');
    });
  }

  scenario('a replica is reinitialised', () => healed('a replica without pg_filenode.map', NO_PAUSE, async () => {
    await loseMap(REPLICA);
    await killPostgres(REPLICA);
  }, 'reinitialize'));

  scenario('a primary switches over and is reinitialised', () =>
    healed('the primary without pg_filenode.map', UPDATE_GAP, () => loseMap(PRIMARY), 'switchover', 'reinitialize'));
});
