// Compares the error of a server with what is declared for it. Only Prisma has its own words for them.
import { componentOf } from '../../updates';
import { parsed } from '../cluster-view';
import type { Solution } from '../diagnosis';
import { addressesIn, nameAfter } from '../logs/names';
import type { ContainerContext } from '../pods/pod-state';
import { literal, propSolution } from '../solutions';
import type { Clue } from './clue';
import { Refusal, lacksTls, needsTls, rejectedLogin, unverified } from './logins';
import { serviceAt } from './policies';
import { Server, isServerPort, passEntries, serversAround, variablesFor } from './servers';
import { mentions } from './settings';

/** Objects that apps use without creating their extension, which has the same name unless it is given. */
const EXTENSIONS = new Map(Object.entries({
  vector: '', citext: '', hstore: '', ltree: '', unaccent: '', cube: '', geometry: 'postgis', geography: 'postgis',
  uuid_generate_v4: 'uuid-ossp', gin_trgm_ops: 'pg_trgm', gist_trgm_ops: 'pg_trgm', similarity: 'pg_trgm',
  gen_salt: 'pgcrypto', gen_random_bytes: 'pgcrypto', digest: 'pgcrypto', ll_to_earth: 'earthdistance',
  pg_stat_statements: '',
}));
const SYSTEM_DATABASES = ['postgres', 'template1', 'mysql'];

type Rule = [message: RegExp, explain: (refusal: Refusal) => Solution[]];

const OF_SQL_CLIENTS: Rule[] = [
  [/Authentication failed against database/, rejectedLogin],
  [/must start with .jdbc|not accept jdbcUrl|No suitable driver found for (?!jdbc)/, needsJdbc],
  [/denied access on the database|Database \S+ does not exist/, database],
  [/self[- ]signed certificate|certificate verify failed|unable to verify the first|unknown authority/i, unverified],
];
/** By the type of the binding. The first message that matches counts. */
const REFUSALS: { [type: string]: Rule[] } = {
  postgresql: [
    [/(password|SASL) authentication failed|no password supplied|password must be a/i, rejectedLogin],
    [/SSL is not enabled on the server|server does not support SSL|server refused TLS|rejected SSL upgrade/i, lacksTls],
    [/no pg_hba\.conf entry.*(no encryption|SSL off)|SSL required/, needsTls],
    [/denied to create extension|extension \S+ (is not available|does not exist)|extension control file/, extension],
    [/(type|function|operator class) .* does not exist|"pg_stat_statements\W+does not exist/, extension],
    [/database \S+ does not exist|denied (for|to create) database|no such database/i, database],
    [/denied to create role|role \S+ does not exist/, role],
    [/to start WAL ?sender|to use replication slots/i, replication],
    [/denied to set parameter|ALTER SYSTEM command/, parameter],
    [/permission denied for (table|schema|sequence|relation|view)|must be owner of (?!extension)/, privileges],
    [/must be (superuser|owner of extension)|denied (to|for) (create|alter|set role|COPY|language)/, superuser],
    [/in a read-only transaction/, replica],
    [/too many (connections for|clients)|remaining connection slots/, connections],
    [/relation \S+ does not exist/, schema],
    ...OF_SQL_CLIENTS,
  ],
  mysql: [
    [/Unknown database|Access denied for user .* to database/, database],
    [/Access denied for user/, rejectedLogin],
    [/insecure transport are prohibited|ER_SECURE_TRANSPORT_REQUIRED/, needsTls],
    [/you need .*CREATE USER/, role],
    [/you need .*REPLICATION (SLAVE|CLIENT)/, replication],
    [/you need .*SYSTEM_VARIABLES_ADMIN/, parameter],
    [/you need .* privilege/, superuser],
    [/command denied to user/, privileges],
    [/with the --(super-)?read-only option/, replica],
    [/Too many connections|'max_user_connections'/, connections],
    [/Table \S+ doesn't exist/, schema],
    ...OF_SQL_CLIENTS,
  ],
  redis: [
    [/WRONGPASS|NOAUTH|invalid username-password pair|AuthenticationError: Authentication required/, rejectedLogin],
    [/no permissions to run the 'config/i, parameter],
    [/no permissions to (access|run the)/i, account],
    [/against a read only replica/, replica],
  ],
  rabbitmq: [
    [/Login was refused|username or password not allowed/, rejectedLogin],
    [/vhost \S+ not found|access to .* refused for user/, virtualHost],
  ],
};

/** Explains the error of a database, a store or a broker, if it can be of only one. */
export function checkRefusal(context: ContainerContext, { line, nearby }: Clue): Solution[] {
  return Object.entries(REFUSALS).flatMap(([type, refusals]) => {
    const explain = refusals.find(([message]) => message.test(line))?.[1];
    const servers = explain ? serversAround(context).filter((one) => one.type === type && one.isConnected) : [];
    const isNamed = ({ entries, logins, secret }: Server): boolean =>
      [entries.host, logins.find(({ secretName }) => secretName === secret)?.name]
        .some((name) => name !== undefined && mentions(line, name));
    const meant = servers.some(isNamed) ? servers.filter(isNamed) : servers;
    if (new Set(meant.map(({ name }) => name)).size !== 1 || namesOtherHost(context, line, meant)) {
      return [];
    }
    const [server] = meant;
    const login = server.logins.find(({ secretName }) => secretName === server.secret);
    // the other solutions are props of the library's own servers
    const applies = server.declared !== undefined || explain === rejectedLogin;
    return applies ? explain!({ context, line, nearby, server, login }) : [];
  });
}

/** Whether a line has the domain name of a server that is neither one of these nor a Service. */
function namesOtherHost(context: ContainerContext, line: string, servers: Server[]): boolean {
  return addressesIn(line).some(({ host, port }) => isServerPort(port) && /\.[a-z]/i.test(host)
    && !serviceAt(context, host) && !servers.some(({ entries }) => entries.host === host));
}

function needsJdbc({ context, server }: Refusal): Solution[] {
  const variable = context.container.env?.find(({ valueFrom }: any) => valueFrom?.secretKeyRef?.key === 'uri')?.name;
  const advice = `${variable} has the entry uri, which JDBC can't read: pass jdbc, username and password`;
  return variable ? [passEntries(context, server, { [variable]: 'jdbc' }, advice)] : [];
}

function extension({ line, server }: Refusal): Solution[] {
  const [, object = ''] = /(?:type|function|class|relation) \W*(?:public\.)?(\w+)/.exec(line) ?? [];
  const ofObject = EXTENSIONS.has(object) ? EXTENSIONS.get(object) || object : undefined;
  const name = nameAfter('extension', line) ?? /([\w-]+)\.control/.exec(line)?.[1] ?? ofObject;
  const declared = server.declared.extensions?.find((one: any) => one.name === name);
  const { database: own } = server.entries;
  if (name === undefined || (declared && (own === undefined || declared.databases.includes(own)))) {
    return [];
  }
  if (/not available|control file/.test(line)) {
    const advice =
      `the image of ${server.name} lacks ${name}: give its engine one that has it, and name it in extensions`;
    return [propSolution('image', 'PostgresImage.of(<options>)', advice)];
  }
  const advice = `${server.name} doesn't declare ${name} for the app's database: add it in DatabaseEngine.postgresql()`;
  return [propSolution('extensions', `[{ name: ${literal(name)} }]`, advice)];
}

function database(refusal: Refusal): Solution[] {
  const { context, line, server } = refusal;
  const name = nameAfter('database', line)?.split('.')[0] ?? /(?:for database|such database:) (\w+)/.exec(line)?.[1];
  const declared: string[] = server.declared.databases.map((one: any) => one.name);
  const own = server.entries.database ?? declared[0];
  if (name === own) {
    return privileges(refusal);
  }
  const variable = variablesFor(context, server, 'database').find(({ value }) => value === name)?.name;
  const pass = (advice: string): Solution =>
    passEntries(context, server, { [variable ?? '<VARIABLE>']: 'database' }, advice);
  const declare = (advice: string): Solution => propSolution('databases',
    `[${[...declared, name ?? '<name>'].map((one) => `{ name: ${literal(one)} }`).join(', ')}]`, advice);
  const noCreation = 'turn off the step in which the app creates its database';
  if (name === undefined) {
    return [pass(`an owner can't create databases, and ${own} exists: pass that name, and ${noCreation}`),
      declare(`declare the other database in ${server.name}`)];
  }
  if (SYSTEM_DATABASES.includes(name)) {
    return [pass(`the app's user may only connect to ${own}, not to ${name}: pass that name, or ${noCreation}`)];
  }
  const connect = `connect to its database(${literal(name)})`;
  return declared.includes(name)
    ? [{ prop: 'connectTo', advice: `the app has the login of ${own} in ${server.name}: ${connect}` }]
    : [pass(`${server.name} declares ${declared.join(', ')}, and not ${name}: pass the declared name`),
        declare(`declare it in ${server.name}, and ${connect}`)];
}

function role({ line, server }: Refusal): Solution[] {
  const name = nameAfter('role', line) ?? '<name>';
  const advice = `an owner can't create users: declare this one in the databases of ${server.name}`;
  const code = `users: [{ name: ${literal(name)}, privileges: DatabasePrivileges.<level> }]`;
  return server.logins.some((login) => login.name === name) ? [] : [{ prop: 'databases.users', code, advice }];
}

function replication({ server, login }: Refusal): Solution[] {
  const advice = `the app's user may not read the changes of ${server.name}: declare one that may, and connect as it`;
  const code = 'users: [{ name: \'<name>\', privileges: DatabasePrivileges.REPLICATION }]';
  return login?.privileges === 'replication' ? [] : [{ prop: 'databases.users', code, advice }];
}

function parameter(refusal: Refusal): Solution[] {
  const name = nameAfter('parameter', refusal.line) ?? '<name>';
  const advice = `an app can't change the server's settings: set it in the engine of ${refusal.server.name}, `
    + 'and turn off that step of the app';
  // for the whole server, this one would turn off all triggers and foreign keys
  return name === 'session_replication_role'
    ? superuser(refusal) : [propSolution('parameters', `{ ${literal(name)}: '<value>' }`, advice)];
}

function privileges({ server, login }: Refusal): Solution[] {
  const advice = `the user ${login?.name} of ${server.name} is ${login?.privileges}: if the app is meant to do this, `
    + 'raise its privileges, or connect as the owner';
  return [undefined, 'owner'].includes(login?.privileges) ? [] : [{ prop: 'databases.users.privileges', advice }];
}

function superuser({ server }: Refusal): Solution[] {
  const advice = `no declared user of ${server.name} is a superuser: remove this statement from the app, `
    + 'and run it once in "cdk8s-patterns shell" if it is needed';
  return [{ advice }];
}

function replica({ context, server }: Refusal): Solution[] {
  const hosts = [server.entries.host, ...(context.container.env ?? []).map(({ value }: any) => value)];
  const advice = `the app writes, but has the address of the replicas of ${server.name}: connect to the primary`;
  return hosts.some((host) => host?.includes(`${server.name}-replicas`)) ? [{ prop: 'connectTo', advice }] : [];
}

function connections({ line, server, login }: Refusal): Solution[] {
  if (/for role|max_user/.test(line)) {
    const advice =
      `${login?.name} has the connectionLimit ${login?.connectionLimit}: raise it, or shrink the app's pool`;
    return login?.connectionLimit ? [{ prop: 'databases.connectionLimit', advice }] : [];
  }
  const advice = `${server.name} has no connection left: shrink the pools of its clients, or raise its limit`;
  return [propSolution('parameters', '{ max_connections: \'<number>\' }', advice)];
}

function schema({ context: { view, workload, pod }, server }: Refusal): Solution[] {
  const hasJob = view.list('Job', workload).some((job) => componentOf(job) === 'job' && !job.metadata.ownerReferences);
  const advice = `no Job creates tables in ${server.name}: unless the app does, run its migrations in a Migration`;
  return hasJob || /migrat/i.test(JSON.stringify(pod.spec)) ? [] : [{ prop: 'Migration', advice }];
}

function account({ context: { view, pod }, line, server, login }: Refusal): Solution[] {
  const config = view.find('ConfigMap', `${server.name}-member-reloadable`, pod)?.data?.['config.json'];
  const { rules = '~*' } = parsed(config)?.accounts?.find(({ name }: any) => name === login?.name) ?? {};
  const isOfKey = /to access/.test(line);
  const prop = isOfKey ? 'keyPrefixes' : 'readOnly';
  const isLimited = isOfKey ? !rules.includes('~*') : rules.includes('-@write');
  const advice = `the account ${login?.name} of ${server.name} has ${prop}: make the app and this prop agree`;
  return isLimited ? [{ prop: `accounts.${prop}`, advice }] : [];
}

function virtualHost({ context, line, server, login }: Refusal): Solution[] {
  const name = nameAfter('vhost', line) ?? /vhost (\S+) not found/.exec(line)?.[1];
  if (name === undefined || server.declared.virtualHosts?.some((one: any) => one.name === name)) {
    const advice = `the access of ${login?.name ?? 'the account'} in the engine of ${server.name} doesn't include this`;
    return [{ prop: 'access', advice: `${advice}: add it, if the app is meant to do this` }];
  }
  const problem = `${server.name} declares no virtual host ${name}`;
  return [
    passEntries(context, server, { '<VARIABLE>': 'virtual-host' }, `${problem}: pass the declared one`),
    propSolution('virtualHosts', `[{ name: ${literal(name)} }]`, 'declare it in the engine, and grant access'),
  ];
}
