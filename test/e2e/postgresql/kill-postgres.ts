import { exec } from '../helpers/cluster';

/** Needs only the shell, because CloudNativePG's image has no Python. */
const SCRIPT = `pid=$(cat /var/lib/postgresql/pgdata/postmaster.pid "$PGDATA/postmaster.pid" 2> /dev/null | head -n 1)
grep -qx postgres "/proc/$pid/comm" && kill -KILL "$pid"`;

/** Kills the database server in a member's container. Its supervisor continues to run. Fails if no server runs. */
export async function killPostgres(pod: string, container = 'postgresql'): Promise<void> {
  await exec(pod, ['sh', '-c', SCRIPT], { container }).catch((error: Error) => {
    // a container that ends with its server kills the shell too
    if (!error.message.includes('exit code 137')) throw error;
  });
}
