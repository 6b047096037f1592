import { exec } from '../helpers/cluster';

/** Uses Patroni's database driver and the socket, which needs no password. */
const PROGRAM = `
import json, sys
from patroni import psycopg
connection = psycopg.connect(host='/run/postgresql', dbname=sys.argv[2], user='postgres')
connection.autocommit = True
cursor = connection.cursor()
cursor.execute('set search_path to public')
cursor.execute(sys.argv[1])
print(json.dumps(cursor.fetchall() if cursor.description else [], default=str))`;

/** Runs a statement as the superuser on one member, and returns its rows. */
export async function asSuperuser(pod: string, sql: string, database = 'postgres'): Promise<any[][]> {
  return JSON.parse(await exec(pod, ['python3', '-c', PROGRAM, sql, database], { container: 'postgresql' }));
}

/** The only value of a statement's only row. */
export const valueOf = async (pod: string, sql: string): Promise<string> => (await asSuperuser(pod, sql))[0][0];

/** Writes WAL, in MiB, without a table, which couldn't grow on a full disk. */
export async function writeWal(primary: string, mebibytes: number): Promise<void> {
  await asSuperuser(primary, `select count(pg_logical_emit_message(false, 'e2e', repeat('x', 1048576))) from generate_series(1, ${mebibytes})`);
}

/** Stops or continues the process that replays WAL. Patroni would undo `pg_wal_replay_pause()` and `recovery_min_apply_delay`. */
export async function signalReplay(replica: string, signal: 'STOP' | 'CONT'): Promise<void> {
  const pid = await valueOf(replica, "select pid from pg_stat_activity where backend_type = 'startup'");
  await exec(replica, ['sh', '-c', `kill -${signal} ${pid}`], { container: 'postgresql' });
}
