import type { KubeObject } from '../../objects';
import { membersOf } from '../claims';
import { Finding, finding, kubectlIn } from '../finding';
import { isOfMembers } from '../library-objects';
import { mapsIn } from '../references';
import type { Change, Update } from '../update';
import { controllerConfigOf } from './irreversible';

/** Returns the commands that end the login and the sessions of a user. */
type LockOut = (members: KubeObject, user: string) => string[];

const exec = (members: KubeObject, target: string, ...command: string[]): string =>
  kubectlIn(members, 'exec', target, '-c', members.metadata.labels['app.kubernetes.io/name'], '--', ...command);
const primaryOf = ({ metadata }: KubeObject): string => `service/${metadata.name}-primary`;

/** If the user is declared again, the controller gives it a password again. */
const postgresql: LockOut = (members, user) => [
  exec(members, primaryOf(members), 'psql', '-c', `alter role "${user}" password null`),
  ...membersOf(members).map((pod) => exec(members, pod, 'psql', '-c',
    `select pg_terminate_backend(pid) from pg_stat_activity where usename = $$${user}$$`)),
];

const mysql: LockOut = (members, user) => {
  const client = 'MYSQL_PWD=$(cat /dev/shm/system-passwords/superuser) mysql -S /run/mysqld/mysqld.sock -u root';
  const kills = `select concat('kill ', id, ';') from information_schema.processlist where user = '${user}'`;
  return [
    exec(members, primaryOf(members), 'sh', '-c',
      `${client} -e "alter user '${user}' identified by random password" > /dev/null`),
    ...membersOf(members).map((pod) => exec(members, pod, 'sh', '-c', `${client} -Ne "${kills}" | ${client} -f`)),
  ];
};

const rabbitmq: LockOut = (members, user) =>
  [exec(members, `service/${members.metadata.name}-client`, 'rabbitmqctl', 'delete_user', user)];

/** Valkey drops an account that isn't declared. */
const LOCK_OUTS = new Map(Object.entries({ postgresql, mysql, rabbitmq }));

/** Users that leave the props. The controller keeps them, because the pods of the previous release may need them. */
export function* remainingLogins({ type, after }: Change, update: Update): Iterable<Finding> {
  const lockOut = type === 'StatefulSet' && isOfMembers(after)
    && LOCK_OUTS.get(after.metadata.labels['app.kubernetes.io/name']);
  const [old, next] = lockOut ? [update.before, update.after].map((objects) => controllerConfigOf(after, objects)) : [];
  if (!lockOut || !old || !next) {
    return;
  }
  const deleted = mapsIn(next.removed).filter(({ kind }) => kind === 'account').map(({ name }) => name);
  for (const user of usersOf(old).filter((name) => ![...usersOf(next), ...deleted].includes(name))) {
    yield finding('login-remains', after, `the user ${user} leaves the props, but it can still log in`, {
      solution: 'after the apply, when none of your apps uses it, end its login and its sessions',
      commands: lockOut(after, user),
    });
  }
}

/** The library accepts no other names, so these need no escaping in SQL. */
function usersOf({ databases }: any): string[] {
  return mapsIn(databases).flatMap(({ owner, users }) => [owner, ...mapsIn(users).map(({ name }) => name)])
    .filter((name) => typeof name === 'string' && /^[\w-]+$/.test(name));
}
