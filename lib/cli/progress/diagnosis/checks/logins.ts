// Compares a rejected login with the declared users, and with the sources of the container's variables.
import { policiesOf } from '../dependencies';
import type { Solution } from '../diagnosis';
import { nameAfter } from '../logs/names';
import type { ContainerContext } from '../pods/pod-state';
import { literal, propSolution } from '../solutions';
import type { Clue } from './clue';
import { Login, Server, entryFor, passEntries, serversAround, variablesFor } from './servers';

/** The error of a server in the log of its client. */
export interface Refusal extends Clue {
  readonly context: ContainerContext;
  readonly server: Server;
  /** The user of the pod's binding. */
  readonly login?: Login;
}

/** Names the source of the user or the password that a server has rejected. */
export function rejectedLogin({ context, line, server, login }: Refusal): Solution[] {
  const ofServer = ({ valueFrom }: any): boolean =>
    server.secret !== undefined && [server.secret, server.binding].includes(valueFrom?.secretKeyRef?.name ?? '');
  const passed = (...keys: string[]): string[] => (context.container.env ?? [])
    .filter((one: any) => ofServer(one) && keys.includes(one.valueFrom.secretKeyRef.key.split('.').pop()))
    .map(({ name }: any) => name);
  const [[ofUser], [ofPassword]] = ['username', 'password'].map((entry) => variablesFor(context, server, entry));
  const both = { [ofUser?.name ?? '<USER>']: 'username', [ofPassword?.name ?? '<PASSWORD>']: 'password' };
  const user = nameAfter('user|credentials for', line) ?? ofUser?.value;
  const expected = (login ? [login] : server.logins).map(({ name }) => name);
  if (user !== undefined && expected.length > 0 && !expected.includes(user)) {
    const problem = `the app logs in as ${user}, but its user in ${server.name} is ${expected.join(' or ')}`;
    return [passEntries(context, server, both, `${problem}: pass that login in the variables that the app reads`)];
  }
  const right = passed('password', 'uri');
  const secret = server.secret ?? server.logins.find(({ name }) => name === user)?.secretName;
  const source = `the password of ${server.name}${secret ? `, which is in the Secret ${secret}` : ''}`;
  const other = variablesFor(context, server, 'password', ...right.length > 0 ? [] : ['uri'])
    .find((one) => !ofServer(one) && !one.value?.includes('$(') && !one.value?.startsWith('jdbc:'));
  if (other !== undefined) {
    const name = other.valueFrom?.secretKeyRef?.name;
    const advice = `${other.name} comes from ${name ? `the Secret ${name}` : 'env'}: replace it with ${source}`;
    return [passEntries(context, server, { [other.name]: entryFor(other.name)! }, advice)];
  }
  if (server.declared === undefined) {
    return secret ? [{ prop: 'credentials', advice: `check ${source}` }] : [];
  }
  if (right.length === 0 || /NOAUTH|no password|password: NO|must be a|required/.test(line)) {
    const advice = `${right.join(' and ') || 'no variable'} has ${source}: pass it in the variable that the app reads`;
    return [passEntries(context, server, { '<USER>': 'username', '<PASSWORD>': 'password' }, advice)];
  }
  if (server.type === 'redis' && login?.name !== 'default') {
    const accounts = [...new Set([...server.logins.map(({ name }) => name), 'default'])];
    const withUser = passEntries(context, server, both, `the account is ${login?.name}: pass its name too`);
    const withoutUser = propSolution('accounts', `[${accounts.map((name) => `{ name: ${literal(name)} }`).join(', ')}]`,
      `if the app sends only a password, connect it to the account default of ${server.name}`);
    return passed('username', 'uri').length > 0 ? [withoutUser] : [withUser, withoutUser];
  }
  // once a user is exempt, MySQL rejects the others without TLS as it rejects a wrong password
  const { withoutTls = [] } = server.declared;
  const tls = withoutTls.length > 0 && !withoutTls.includes(user) ? `, and that it uses TLS, which ${user} must` : '';
  return [{ advice: `${right.join(' and ')} has ${source}: check that the app reads this variable${tls}` }];
}

/** Explains a client that doesn't trust the certificate of a server. The error alone could be about any server. */
export function unverified({ context, nearby, server }: Refusal): Solution[] {
  const { host, sslmode, 'ca-file': authority } = server.entries;
  const isNamed = nearby.some((line) => /sql|\bpg\b|database/i.test(line) || line.includes(host));
  const isImplied = reachesOneServer(context) && !nearby.some((line) => /https/i.test(line));
  if (sslmode === 'disable' || !(isNamed || isImplied)) {
    return [];
  }
  const problem = `the app doesn't trust the certificate of ${server.name}`;
  const hasCa = context.container.env?.some(({ name }: any) => name === 'NODE_EXTRA_CA_CERTS');
  const advice = hasCa && server.type === 'postgresql'
    ? 'restart the app if the certificate has been replaced since its start, or else pass the CA to its own setting'
    : 'pass its CA, as in NODE_EXTRA_CA_CERTS';
  return [authority
    ? passEntries(context, server, { '<VARIABLE>': 'ca-file' }, `${problem}: ${advice}`)
    : propSolution('tls', 'ServerTls.generated()', `${problem}: issue it from a CA, and pass 'ca-file'`)];
}

/** Whether the pod has one connection, and its NetworkPolicies allow only that and DNS, whose rules have UDP. */
function reachesOneServer(context: ContainerContext): boolean {
  const rules = policiesOf(context.view, context.workload).flatMap(({ spec }) => spec.egress ?? [])
    .filter(({ ports }) => !ports?.some(({ protocol }: any) => protocol === 'UDP'));
  return rules.length === 1 && serversAround(context).filter(({ isConnected }) => isConnected).length === 1;
}

/** Explains a server that has said that it demands TLS. */
export function needsTls({ context, nearby, server, login }: Refusal): Solution[] {
  // then the error is of another server. PostgreSQL without `tls` has its mode in a Secret
  const { sslmode = server.type === 'postgresql' && server.declared ? 'disable' : undefined } = server.entries;
  if (server.isConnected && sslmode === 'disable') {
    return [];
  }
  // libpq tries again without TLS after any failure with it, and reports both attempts
  if (nearby.some((line) => /authentication failed|certificate (file|verify)|private key file|SSL error/.test(line))) {
    return [];
  }
  const advice = `${server.name} requires TLS: turn it on in the app's settings`;
  if (server.type !== 'mysql') {
    return [passEntries(context, server, { PGSSLMODE: 'sslmode' }, advice)];
  }
  return [
    { prop: 'env', advice },
    propSolution('withoutTls', `{ ${literal(login?.name ?? '<user>')}: 'the app has no setting for TLS' }`,
      'if the app has none, exempt its user in DatabaseEngine.mysql(). Its queries are then readable on the network'),
  ];
}
