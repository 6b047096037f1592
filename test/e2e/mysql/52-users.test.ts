// @engines mysql-9.7
import { DatabasePrivileges, DatabaseUser } from '../../../lib';
import { apply, kubectl, waitFor } from '../helpers/cluster';
import { restore, rollout, settled } from '../helpers/engine';
import { print, scenario } from '../helpers/scenario';
import { synth } from './blog-under-test';
import { asSuperuser, asUser } from './members';

const USERS: DatabaseUser[] = [
  { name: 'migrator', privileges: DatabasePrivileges.OWNER },
  { name: 'writer', privileges: DatabasePrivileges.READ_WRITE },
  { name: 'reader', privileges: DatabasePrivileges.READ_ONLY, connectionLimit: 3 },
  { name: 'cdc', privileges: DatabasePrivileges.REPLICATION },
];
const ACTIONS = {
  read: 'select * from items', write: 'replace into items values (1)', alter: "alter table items comment 'x'", binlog: 'show binlog events limit 1',
  elsewhere: 'show tables from blog',
};
const STATE = 'select * from mysql.user order by user; select * from mysql.db order by db, user; select * from mysql.role_edges; show databases; select @@global.wait_timeout';
const PROVISIONED_SECONDS = 240;

const declare = (users: DatabaseUser[]) => apply(synth({ databases: [{ name: 'my_stock', users }] }));
const onPrimary = async (sql: string) => asSuperuser((await settled()).primary.metadata.name, sql);

async function allowed(user: string): Promise<string> {
  const found = [];
  for (const [action, sql] of Object.entries(ACTIONS)) {
    if (!(await asUser(`posts-user-${user}`, sql)).startsWith('ERROR')) found.push(action);
  }
  return found.join(' ');
}

describe('declared users', () => {
  afterAll(async () => {
    await restore();
    await onPrimary('drop user if exists guest, auditors; drop database if exists handmade; set global wait_timeout = default');
  });

  scenario('have exactly their privileges, also on tables that are created later', async () => {
    await declare(USERS);
    await waitFor('the last user', PROVISIONED_SECONDS, async () => await asUser('posts-user-cdc', 'select 1') === '1');
    await asUser('posts-db-my-stock', 'create table if not exists items (id int primary key)');
    expect(await Promise.all(USERS.map(({ name }) => allowed(name)))).toEqual(['read write alter', 'read write', 'read', 'read binlog']);
    expect(await asUser('posts-user-reader', 'select @@max_user_connections')).toBe('3');
  });

  scenario('lose privileges and limits that are no longer declared', async () => {
    await declare(USERS.map(({ name }) => ({ name, privileges: DatabasePrivileges.READ_ONLY })));
    await waitFor('the change of the last user', PROVISIONED_SECONDS, async () => await allowed('cdc') === 'read');
    expect(await Promise.all(USERS.map(({ name }) => allowed(name)))).toEqual(USERS.map(() => 'read'));
    expect(await asUser('posts-user-reader', 'select @@max_user_connections')).toBe('100');
  });

  scenario('and manually created objects are unchanged after a restart of the controller', async () => {
    await onPrimary(`create database handmade; create user guest identified by random password; create role auditors; grant auditors to reader;
      grant all on blog.* to guest, my_stock; grant select on \`my\\_stock\`.* to blog; grant insert on \`my\\_stock\`.* to reader;
      alter user my_stock with max_user_connections 7; set global wait_timeout = 999`);
    const before = await onPrimary(STATE);
    // the controller restores this last, which shows that it has run
    await onPrimary('revoke select on `my\\_stock`.* from cdc');
    await kubectl(['rollout', 'restart', 'deployment/posts-controller']);
    await rollout('posts-controller');
    await waitFor('the declared privilege', PROVISIONED_SECONDS, async () => await allowed('cdc') === 'read');
    expect(await onPrimary(STATE)).toEqual(before);
    await onPrimary('revoke insert on `my\\_stock`.* from reader');
    print(52, `${before.length} users, grants, roles, databases and settings unchanged after a restart of the controller`);
  });
});
