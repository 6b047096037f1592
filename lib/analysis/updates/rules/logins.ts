import { KubeObject, idFor, idOf, isOfMembers, mapsIn, namespaceOf, referencesIn } from '../../objects';
import { membersOf } from '../claims';
import { Finding, finding, kubectlIn, listed } from '../finding';
import type { Change, Update } from '../update';
import { controllerConfigOf } from './irreversible';

/** Returns commands for a user of a cluster. */
type Commands = (members: KubeObject, user: string) => string[];

interface Engine {
  /** Ends the login of a previous owner. If it is declared again, the controller gives it a password again. */
  readonly endLogin?: Commands;
  /** Valkey needs none: it closes the connections of an account that isn't declared. */
  readonly endSessions?: Commands;
}

interface Login {
  readonly user: string;
  readonly secretName: string;
  /** The database of an owner. */
  readonly owned?: string;
}

const exec = (members: KubeObject, target: string, ...command: string[]): string =>
  kubectlIn(members, 'exec', target, '-c', members.metadata.labels!['app.kubernetes.io/name'], '--', ...command);
const primaryOf = ({ metadata }: KubeObject): string => `service/${metadata.name}-primary`;

const postgresql: Engine = {
  endLogin: (members, user) => [exec(members, primaryOf(members), 'psql', '-c', `alter role "${user}" password null`)],
  endSessions: (members, user) => membersOf(members).map((pod) => exec(members, pod, 'psql', '-c',
    `select pg_terminate_backend(pid) from pg_stat_activity where usename = $$${user}$$`)),
};

const MYSQL = 'MYSQL_PWD=$(cat /dev/shm/system-passwords/superuser) mysql -S /run/mysqld/mysqld.sock -u root';
const mysql: Engine = {
  endLogin: (members, user) => [exec(members, primaryOf(members), 'sh', '-c',
    `${MYSQL} -e "alter user '${user}' identified by random password" > /dev/null`)],
  endSessions(members, user) {
    const kills = `select concat('kill ', id, ';') from information_schema.processlist where user = '${user}'`;
    return membersOf(members).map((pod) => exec(members, pod, 'sh', '-c', `${MYSQL} -Ne "${kills}" | ${MYSQL} -f`));
  },
};

const rabbitmq: Engine = {
  endSessions: (members, user) => [exec(members, `service/${members.metadata.name}-client`,
    'rabbitmqctl', 'close_all_user_connections', user, 'removed')],
};

const ENGINES = new Map<string, Engine>(Object.entries({ postgresql, mysql, rabbitmq, valkey: {} }));

/** Users that leave the props. The controller locks them, except for the previous owner of a declared database. */
export function* removedLogins({ type, after }: Change, update: Update): Iterable<Finding> {
  const engine = type === 'StatefulSet' && isOfMembers(after)
    && ENGINES.get(after.metadata.labels!['app.kubernetes.io/name']);
  const [old, next] = engine ? [update.before, update.after].map((objects) => controllerConfigOf(after, objects)) : [];
  if (!engine || !old || !next) {
    return;
  }
  const deleted = mapsIn(next.removed).filter(({ kind }) => kind === 'account').map(({ name }) => name);
  const remaining = loginsOf(next);
  const known = [...remaining.map(({ user }) => user), ...deleted];
  for (const { user, secretName, owned } of loginsOf(old).filter((login) => !known.includes(login.user))) {
    const commands = engine.endSessions?.(after, user);
    const locked = `the user ${user} leaves the props, so its login is locked`;
    const clients = clientsOf(after, secretName, update);
    if (engine.endLogin && owned !== undefined && remaining.some((login) => login.owned === owned)) {
      yield finding('login-remains', after, `the previous owner ${user} leaves the props, but it can still log in`, {
        solution: 'after the apply, when none of your apps uses it, end its login and its sessions',
        commands: [...engine.endLogin(after, user), ...commands!],
      });
    } else if (clients.length > 0) {
      yield finding('login-locked', after, `${locked} while the old pods of ${listed(clients)} still use it`,
        { solution: 'first deploy these apps without it, and remove the user in a second apply' });
    } else {
      yield finding('login-locked', after, locked,
        { severity: 'note', solution: commands && 'open sessions continue, unless you end them', commands });
    }
  }
}

/** Returns the names of the apps that have a Secret before the update, and go on running. */
function clientsOf(members: KubeObject, secret: string, { before, after }: Update): string[] {
  const references = referencesIn(before).get(idFor('Secret', namespaceOf(members), secret)) ?? [];
  const readers = references.map(({ from }) => from)
    .filter((app) => ['DaemonSet', 'Deployment', 'StatefulSet'].includes(app.kind) && after.get(idOf(app)))
    .filter(({ metadata }) => metadata.labels?.['app.kubernetes.io/instance'] !== members.metadata.name);
  return [...new Set(readers.map(({ metadata }) => metadata.name))];
}

/** The library accepts no other names, so these need no escaping in SQL. */
function loginsOf({ databases }: any): Login[] {
  return mapsIn(databases).flatMap(({ name: owned, owner, secretName, users }): Login[] => [
    { user: owner, secretName, owned },
    ...mapsIn(users).map((user) => ({ user: user.name, secretName: user.secretName })),
  ]).filter(({ user }) => typeof user === 'string' && /^[\w-]+$/.test(user));
}
