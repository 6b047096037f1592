// Compares the error of a server with what is declared for it.
import { parsed } from '../cluster-view';
import type { Solution } from '../diagnosis';
import { addressesIn, nameAfter } from '../logs/names';
import type { ContainerContext } from '../pods/pod-state';
import { literal, propSolution } from '../solutions';
import type { Clue } from './clue';
import { Refusal, needsTls, rejectedLogin, unverified } from './logins';
import { serviceAt } from './policies';
import { passwordOfStart } from './rotation';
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

const UNVERIFIED = /self[- ]signed certificate|certificate verify failed|unable to verify the first|unknown authority/i;
/** By the type of the binding. The first message that matches counts. */
const REFUSALS: { [type: string]: Rule[] } = {
  postgresql: [
    [/(password|SASL) authentication failed|no password supplied|password must be a/i, rejectedLogin],
    [/no pg_hba\.conf entry.*(no encryption|SSL off)|SSL required/, needsTls],
    [/denied to create extension|extension \S+ does not exist/, extension],
    [/(type|function|operator class) .* does not exist|"pg_stat_statements\W+does not exist/, extension],
    [/database \S+ does not exist|denied (for database \W|to create database)/i, database],
    [/denied to create role|role \S+ does not exist/, role],
    [/denied to set parameter|ALTER SYSTEM command/, parameter],
    [/permission denied for (table|schema|sequence|relation|view)|must be owner of (?!extension)/, privileges],
    [UNVERIFIED, unverified],
  ],
  mysql: [
    [/Unknown database|Access denied for user .* to database/, database],
    [/Access denied for user/, rejectedLogin],
    [/insecure transport are prohibited|ER_SECURE_TRANSPORT_REQUIRED/, needsTls],
    [/public.key.retrieval.(is )?not.allowed|requires secure connection|needs the server's RSA public key/i, needsTls],
    [UNVERIFIED, unverified],
  ],
  redis: [
    [/WRONGPASS|NOAUTH|invalid username-password pair|AuthenticationError: Authentication required/, rejectedLogin],
    [/no permissions to (access|run the)/i, account],
  ],
  rabbitmq: [
    [/ACCESS_REFUSED - Login was refused/, rejectedLogin],
    [/vhost \S+ not found|access to .* refused for user/, virtualHost],
  ],
};

/** Explains the error of a database, a store or a broker, if it can be of only one. */
export function checkRefusal(context: ContainerContext, { line, nearby }: Clue): Solution[] {
  return Object.entries(REFUSALS).flatMap(([type, refusals]) => {
    const explain = refusals.find(([message]) => message.test(line))?.[1];
    const rotation = explain === rejectedLogin ? passwordOfStart(context, type) : [];
    const servers = explain ? serversAround(context).filter((one) => one.type === type && one.isConnected) : [];
    const isNamed = ({ entries, logins, secret }: Server): boolean =>
      [entries.host, logins.find(({ secretName }) => secretName === secret)?.name]
        .some((name) => name !== undefined && mentions(line, name));
    const meant = servers.some(isNamed) ? servers.filter(isNamed) : servers;
    if (new Set(meant.map(({ name }) => name)).size !== 1 || namesOtherHost(context, line, meant)) {
      return rotation;
    }
    const [server] = meant;
    const login = server.logins.find(({ secretName }) => secretName === server.secret);
    // the other solutions are props of the library's own servers
    const applies = server.declared !== undefined || explain === rejectedLogin;
    const solutions = applies ? explain!({ context, line, nearby, server, login }) : [];
    // a solution with code has found a wrong variable
    return solutions.some(({ code }) => code) ? [...solutions, ...rotation] : [...rotation, ...solutions];
  });
}

/** Whether a line has the domain name of a server that is neither one of these nor a Service. */
function namesOtherHost(context: ContainerContext, line: string, servers: Server[]): boolean {
  return addressesIn(line).some(({ host, port }) => isServerPort(port) && /\.[a-z]/i.test(host)
    && !serviceAt(context, host) && !servers.some(({ entries }) => entries.host === host));
}

function extension({ line, server }: Refusal): Solution[] {
  const [, object = ''] = /(?:type|function|class|relation) \W*(?:public\.)?(\w+)/.exec(line) ?? [];
  const ofObject = EXTENSIONS.has(object) ? EXTENSIONS.get(object) || object : undefined;
  const name = nameAfter('extension', line) ?? ofObject;
  const declared = server.declared.extensions?.find((one: any) => one.name === name);
  const { database: own } = server.entries;
  if (name === undefined || (declared && (own === undefined || declared.databases.includes(own)))) {
    return [];
  }
  const advice = `${server.name} doesn't declare ${name} for the app's database: add it in DatabaseEngine.postgresql()`;
  return [propSolution('extensions', `[{ name: ${literal(name)} }]`, advice)];
}

function database(refusal: Refusal): Solution[] {
  const { context, line, server } = refusal;
  const name = nameAfter('database', line);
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

function parameter(refusal: Refusal): Solution[] {
  const name = nameAfter('parameter', refusal.line) ?? '<name>';
  const advice = `an app can't change the server's settings: set it in the engine of ${refusal.server.name}, `
    + 'and turn off that step of the app';
  // for the whole server, this one would turn off all triggers and foreign keys
  return name === 'session_replication_role'
    ? [] : [propSolution('parameters', `{ ${literal(name)}: '<value>' }`, advice)];
}

function privileges({ server, login }: Refusal): Solution[] {
  const advice = `the user ${login?.name} of ${server.name} is ${login?.privileges}: if the app is meant to do this, `
    + 'raise its privileges, or connect as the owner';
  return [undefined, 'owner'].includes(login?.privileges) ? [] : [{ prop: 'databases.users.privileges', advice }];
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
