import { decoded, entries } from '../helpers/accounts';
import { exec, waitFor } from '../helpers/cluster';
import { engine } from '../helpers/engine';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { archived } from '../mysql/backups';
import { callApi, getApi, inMember } from '../rabbitmq/members';

/** Writes and reads notes in a cluster of any release, with the programs in its members. */
export interface Contents {
  /** Stores a note. It can be repeated after a failure. */
  readonly write: (cluster: string, note: string) => Promise<unknown>;
  /** Returns the notes of a member. */
  readonly read: (cluster: string, member: string) => Promise<string[]>;
  /** Returns the notes of a restored member, if backups hold less than the volumes. */
  readonly readRestored?: (cluster: string, member: string) => Promise<string[]>;
  /** Waits until the store has all writes, if the engine archives them between its backups. */
  readonly archive?: (cluster: string) => Promise<unknown>;
}

const primaryOf = (cluster: string) => `service/${cluster}-primary`;
const linesOf = (text: string) => text.split('\n').filter((line) => line !== '');

/** Runs a script in which $0 is the password of the app, $1 its user, and $2 the statements. */
async function asApp(cluster: string, member: string, script: string, sql: string): Promise<string[]> {
  const { password, username } = await entries(`secret/${cluster}-db-shop`);
  const command = ['sh', '-c', script, decoded(password), decoded(username), sql];
  return linesOf(await exec(member, command, { container: engine.clients.driver }));
}

const PSQL = 'PGPASSWORD=$0 PGCLIENTENCODING=UTF8 psql -XAtq -h 127.0.0.1 -U "$1" -c "$2" shop';
const postgresql: Contents = {
  write: (cluster, note) => asApp(cluster, primaryOf(cluster), PSQL,
    `create table if not exists notes (note text primary key);
    insert into notes values ('${note}') on conflict do nothing`),
  read: (cluster, member) => asApp(cluster, member, PSQL, 'select note from notes'),
  async archive(cluster) {
    const valueOf = async (sql: string) => (await exec(primaryOf(cluster),
      ['psql', '-XAtq', '-h', '/run/postgresql', '-U', 'postgres', '-c', sql], { container: 'postgresql' })).trim();
    const segment = await valueOf('select pg_walfile_name(pg_switch_wal() - 1)');
    await waitFor(`${segment} in the archive`, SETTLED_SECONDS, async () =>
      await valueOf('select last_archived_wal from pg_stat_archiver') >= segment);
  },
};

const MYSQL = 'MYSQL_PWD=$0 mysql --no-defaults --default-character-set=utf8mb4 -BN -h 127.0.0.1 -u "$1" -e "$2" shop';
const mysql: Contents = {
  write: (cluster, note) => asApp(cluster, primaryOf(cluster), MYSQL,
    `create table if not exists notes (note varchar(100) primary key); replace into notes values ('${note}')`),
  read: (cluster, member) => asApp(cluster, member, MYSQL, 'select note from notes'),
  archive: archived,
};

const valkeyCli = async (member: string, ...words: string[]) =>
  linesOf(await exec(member, ['sh', '/etc/valkey/cli.sh', ...words], { container: 'valkey' }));
const valkey: Contents = {
  write: async (cluster, note) =>
    expect((await valkeyCli(primaryOf(cluster), 'SADD', 'notes', note))[0]).toMatch(/^\d$/),
  read: (_, member) => valkeyCli(member, 'SMEMBERS', 'notes'),
};

/** The members of the first release have the administrator's password only in a variable. */
const PASSWORD_AS_FILE = `folder=/dev/shm/system-passwords
  [ -e $folder ] || { mkdir $folder && printf %s "$ADMINISTRATOR_PASSWORD" > $folder/administrator; }`;
const queueOf = (note: string) => `queues/notes/${encodeURIComponent(note)}`;
const queuesOf = async (member: string): Promise<string[]> =>
  (await getApi(member, 'queues/notes')).map(({ name }: { name: string }) => name);

/** A note is a quorum queue with its name, and a message in it. Backups hold only the queue. */
const rabbitmq: Contents = {
  async write(cluster, note) {
    const member = `${cluster}-0`;
    await inMember(member, 'sh', '-c', PASSWORD_AS_FILE);
    await callApi(member, 'PUT', 'vhosts/notes', {});
    await callApi(member, 'PUT', queueOf(note), { durable: true, arguments: { 'x-queue-type': 'quorum' } });
    const message = { routing_key: note, payload: note, payload_encoding: 'string', properties: { delivery_mode: 2 } };
    expect(await callApi(member, 'POST', 'exchanges/notes/amq.default/publish', message)).toEqual({ routed: true });
  },
  async read(_, member) {
    const peek = { count: 1, ackmode: 'ack_requeue_true', encoding: 'auto' };
    const found = (await queuesOf(member)).map((queue) => callApi(member, 'POST', `${queueOf(queue)}/get`, peek));
    return (await Promise.all(found)).flat().map(({ payload }) => payload);
  },
  readRestored: (_, member) => queuesOf(member),
};

/** The contents of the engine under test. */
export const contents: Contents = { postgresql, mysql, valkey, rabbitmq }[engine.clients.driver]!;
