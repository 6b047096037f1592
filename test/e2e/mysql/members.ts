import { KubeObject, exec, get, list } from '../helpers/cluster';
import { faults } from '../helpers/faults';

const MEMBERS = 'app.kubernetes.io/instance=posts,app.kubernetes.io/component=database';
const CLIENT = 'mysql --no-defaults --socket=/run/mysqld/mysqld.sock --ssl-mode=REQUIRED --default-character-set=utf8mb4 --batch --skip-column-names';

export const memberPods = (): Promise<KubeObject[]> => list('pods', MEMBERS);

/** Runs a statement in a member's container; returns the columns of each row. */
async function printed(pod: string, sql: string, key: string, user: string): Promise<string[][]> {
  // members of older releases have only the environment variable
  const password = `$(cat /dev/shm/system-passwords/${key} 2>/dev/null || printenv ${key.toUpperCase()}_PASSWORD)`;
  const text = await exec(pod, ['sh', '-c', `MYSQL_PWD=${password} ${CLIENT} --user=${user} --execute="$0"`, sql], { container: 'mysql', seconds: 20 });
  return text.split('\n').filter((line) => line !== '').map((line) => line.split('\t'));
}

/** Runs a statement as the user that manages the group. */
export const runSql = (pod: string, sql: string): Promise<string[][]> => printed(pod, sql, 'actor', 'actor');
/** Runs a statement as root. */
export const asSuperuser = (pod: string, sql: string): Promise<string[][]> => printed(pod, sql, 'superuser', 'root');

/** Runs statements through the primary's Service with the login of a Secret; returns the output, or the error. */
export async function asUser(secret: string, sql: string): Promise<string> {
  const { data } = await get(`secret/${secret}`);
  const login = ['password', 'username', 'database'].map((key) => Buffer.from(data![key], 'base64').toString());
  const script = 'MYSQL_PWD=$0 mysql --no-defaults --default-character-set=utf8mb4 -BN -h posts-primary -u "$1" -e "$3" "$2" 2>&1 || true';
  return (await exec('posts-0', ['sh', '-c', script, ...login, sql], { container: 'mysql', seconds: 300 })).trim();
}

/** Runs statements as the owner of the blog's database. */
export const asOwner = (sql: string): Promise<string> => asUser('posts-db-blog', sql);

/** The UID and the restarts of each member's pod. */
export const incarnations = async (): Promise<unknown[]> => (await memberPods()).map(({ metadata, status }) =>
  [metadata.uid, ...status.containerStatuses.map(({ restartCount }: { restartCount: number }) => restartCount)]);

/** The group as a member reports it: name, state, role, id and queued transactions of each member. */
export const group = (pod: string): Promise<string[][]> => runSql(pod, `
  select substring_index(member_host, '.', 1), member_state, member_role, member_id, coalesce(count_transactions_remote_in_applier_queue, 0)
  from performance_schema.replication_group_members left join performance_schema.replication_group_member_stats using (member_id)`);

/** Kills the server in a member's container, which ends with it. */
export const killServer = (pod: string): Promise<void> => faults.signal(pod, 'mysql', 'KILL', ['mysqld']);
