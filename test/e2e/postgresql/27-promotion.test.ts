// @engines postgresql-18
// @needs readme postgresql-17
import { exec, get, waitFor } from '../helpers/cluster';
import { engine, settled } from '../helpers/engine';
import { runOperation } from '../helpers/operation';
import { scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { killPostgres } from './kill-postgres';
import { asSuperuser, signalReplay, valueOf } from './superuser';

const STEP_SECONDS = 30;
/** Eight times Patroni's default of `maximum_lag_on_failover`. */
const UNCONFIRMED_BYTES = 8 << 20;
/** About 10 MB a second, until the server is killed. */
const BULK_LOAD = `create table bulk as select repeat('x', 1000), case when n % 1000 = 0 then pg_sleep(0.1)::text end as pause
  from generate_series(1, 400000) n`;

const stored = async (suffix: string): Promise<Record<string, string>> => (await get(`configmap/orders-${suffix}`)).metadata.annotations!;
const lastLineOfHistory = async (): Promise<unknown[]> => JSON.parse((await stored('config')).history ?? '[[]]').pop();
const kill = (member: string, signal: string, pids: string): Promise<string> =>
  exec(member, ['sh', '-c', `kill -${signal} ${pids}`], { container: 'postgresql' });

describe('the promotion of a replica', () => {
  const ledger = underLoad();

  scenario('is recorded, and so is the first primary', async () => {
    const { primary } = await settled();
    expect((await stored('config'))['cdk8s-patterns/last-primary']).toBe(primary.metadata.name);
  });

  scenario('isn\'t held by the unconfirmed WAL of a bulk load', () =>
    runOperation(ledger(), 'a crash during a bulk load', engine.pauses.lockExpiry, async () => {
      const primary = (await settled()).primary.metadata.name;
      const senders = await valueOf(primary, "select string_agg(pid::text, ' ') from pg_stat_replication");
      const load = asSuperuser(primary, BULK_LOAD).then(() => 'committed', () => 'aborted');
      await kill(primary, 'STOP', senders);
      try {
        const sent = Number(await valueOf(primary, "select max(sent_lsn - '0/0') from pg_stat_replication"));
        await waitFor('Patroni to publish the position', STEP_SECONDS, async () => Number((await stored('leader')).optime) > sent + UNCONFIRMED_BYTES);
      } finally {
        // the server stops when one of its processes is killed
        await kill(primary, 'KILL', senders);
      }
      expect(await load).toBe('aborted');
      await ledger().waitForWrites();
      const successor = (await settled()).primary.metadata.name;
      expect(successor).not.toBe(primary);
      return `primary ${primary}, then ${successor}`;
    }));

  scenario('is recorded before the replica can commit', () =>
    runOperation(ledger(), 'a promotion that waits for the replay', engine.pauses.lockExpiry, async () => {
      const { primary: { metadata: { name: primary } }, members, timeline } = await settled();
      const replicas = members.filter((member) => member !== primary);
      await Promise.all(replicas.map((replica) => signalReplay(replica, 'STOP')));
      try {
        await killPostgres(primary);
        await waitFor('the end of the timeline in the history', STEP_SECONDS, async () => (await lastLineOfHistory())[0] === timeline);
        const { leader, sync_standby: voters, quorum } = await stored('sync');
        expect(replicas).toContain(leader);
        expect([voters, quorum]).toEqual([members.filter((member) => member !== leader).sort().join(), '1']);
        expect(await valueOf(leader, 'select pg_is_in_recovery()')).toBe(true);
      } finally {
        await Promise.all(replicas.map((replica) => signalReplay(replica, 'CONT')));
      }
      const successor = (await settled()).primary.metadata.name;
      // Patroni has replaced the provisional line
      expect(await lastLineOfHistory()).toEqual([timeline, expect.any(Number), expect.any(String), expect.any(String), successor]);
      return `primary ${primary}, then ${successor}`;
    }));
});
