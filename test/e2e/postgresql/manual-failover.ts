import { exec } from '../helpers/cluster';
import { databasePods } from '../helpers/shop';
import { patroni } from './patroni';

/**
 * The manual failover of docs/how-to/troubleshooting.md for a cluster without a primary: promotes the member with the most WAL.
 */
export async function failOverManually(): Promise<void> {
  const pods = await databasePods();
  const received = await Promise.all(pods.map(async ({ metadata: { name } }) => {
    const { xlog = {} } = await patroni(name, 'GET', '/patroni').catch(() => ({}));
    return { name, wal: Number(xlog.received_location ?? xlog.location ?? 0) };
  }));
  const [{ name }] = received.sort((a, b) => b.wal - a.wal);
  const command = ['env', 'PATRONI_LOG_LEVEL=CRITICAL', 'patronictl', 'failover', 'orders', '--candidate', name, '--force'];
  await exec(name, command, { container: 'postgresql' });
}
