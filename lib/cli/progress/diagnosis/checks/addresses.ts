// Compares the address of a failed connection with the Services, the containers and the settings.
import { isIP } from 'net';
import { KubeObject, SERVER_SCHEME, addressesInSetting, containersOf, namespaceOf } from '../../../../analysis/objects';
import { neighboursOf } from '../added-containers';
import type { Solution } from '../diagnosis';
import { anyOf } from '../logs/log-lines';
import { Address, addressesIn, lookedUpIn } from '../logs/names';
import type { ContainerContext } from '../pods/pod-state';
import { constructName } from '../progress';
import { adviseProp } from '../solutions';
import type { Clue } from './clue';
import { serviceAt, serviceNameOf, toOutside, toService } from './policies';
import { OTHER_PRODUCT, entryFor, isServerPort, passEntries, passedAddress, serverMeant } from './servers';
import { Setting, mentions, settingsIn } from './settings';

const UNRESOLVED = anyOf(
  /\bENOTFOUND|EAI_AGAIN|NXDOMAIN|no such host|not known|Unknown ?(\w+ ){0,2}Host|getaddrinfo|gaierror|bad address/,
  /name ?resolution|(not|n't|to) (resolve(?! placeholder)|translate host)|host not found|server misbehaving/,
);
/** A connection that has failed, or that a program waits for. */
export const UNREACHED = anyOf(
  /timed out|timeout(?!\w*["']?( is | ?=|: ?\d|\.))|ETIMEDOUT|deadline exceeded|refused|unreach|no route to host/,
  /(not|n't|unable to|fail\w* to|error) (connect|reach)|connect\w* (\w+ )?(fail|error)|link failure|no response/,
  /waiting (\w+ ){0,2}(for|on)|is unavailable|not (yet )?(ready|reachable)/, UNRESOLVED,
);
/** These errors need an open connection. So no policy has blocked it, as on a cluster that doesn't enforce them. */
const CONNECTED = /gateway time-?out|read timed out|x509:|certificate verify/i;
const LOOPBACK = /^(localhost$|127\.|0\.0\.0\.0$|::1?$)/;
const BEFORE_HOST = /(\/\/|@|\b(host|server|address|to|at|tcp|for|reach|E[A-Z]{7,})\W{1,3})$/;
/** A web server adds these headers of the request to an error. They name the site itself. */
const OF_REQUEST = /, (request: "|referr?er: ).*?(?=, upstream: |$)|(?<=, upstream: "[^"]*"), .*/g;
const DNS_PORT = 53;

interface Configured extends Address {
  readonly setting: Setting;
}

/** Explains a failed connection. */
export function checkAddress(context: ContainerContext, clue: Clue): Solution[] {
  const [line, ...nearby] = [clue.line, ...clue.nearby].map((one) => one.replace(OF_REQUEST, ''));
  if (!UNREACHED.test(line) || CONNECTED.test(line) || context.view.snapshot.unread.includes('Service')) {
    return [];
  }
  const configured = configuredAddresses(context);
  const logged = loggedAddresses(context, line);
  const named = [...logged, ...configured.filter(({ host }) => mentions(line, host))];
  if (UNRESOLVED.test(line)) {
    const host = lookedUpIn(line) ?? named.find((one) => !isIP(one.host))?.host;
    const port = [...named, ...nearby.flatMap(addressesIn)].find((one) => one.host === host && one.port)?.port;
    return firstOf(host ? [{ host, port }] : configured.filter((one) => serviceNameOf(context, one.host)),
      (address) => unresolved(context, address));
  }
  // of the names of one server, a Service says the most, and an IP address more than a host name
  const services = named.filter(({ host }) => serviceAt(context, host));
  const [closest] = [services, logged.filter(({ host }) => isIP(host)), named].filter(({ length }) => length > 0);
  if (closest !== undefined) {
    return firstOf(closest, (address) => unreached(context, address));
  }
  if (nearby.some((other) => UNREACHED.test(other) && loggedAddresses(context, other).length > 0)) {
    return [];
  }
  // a dropped packet causes no refusal, and a lock or a query can time out too
  const dead = /refused|\b(lock|statement|query)\b/i.test(line) ? [] : deadAddress(context);
  return dead.length > 0 ? dead : withoutAddress(context, line);
}

/** Explains an error that names only a kind of server, or localhost without a port. */
function withoutAddress(context: ContainerContext, line: string): Solution[] {
  const [, kind] = /\b(redis|postgres|mysql|rabbit|amqp|database|db\b)/i.exec(line) ?? [];
  const server = kind === undefined || OTHER_PRODUCT.test(line) ? undefined : serverMeant(context, kind);
  const isLocal = /localhost|127\.0\.0\.1/.test(line) && neighboursOf(context.pod, context.container).length === 0;
  if (server === undefined || (server.isConnected && !isLocal) || !/connect|waiting/i.test(line)) {
    return [];
  }
  const problem = server.isConnected ? 'the app connects to localhost' : `the app isn't connected to ${server.name}`;
  return [passEntries(context, server, addressEntry(undefined), `${problem}: pass the address of ${server.name}`)];
}

/** Explains a hang by an address in the settings that can't work. A public URL may be the app's own, so it is none. */
export function deadAddress(context: ContainerContext): Solution[] {
  const candidates = configuredAddresses(context).filter(({ host, port, setting }) => !LOOPBACK.test(host)
    && (serviceAt(context, host) || (setting.prop !== 'files' && (isServerPort(port) || isIP(host)
      || (serviceNameOf(context, host) && (port !== undefined || setting.variable === undefined))))));
  return context.view.snapshot.unread.includes('Service') ? [] : firstOf(candidates, (one) => unreached(context, one));
}

/** A logger with a line number looks like a host with a port, and a server also logs the address of its client. */
function loggedAddresses(context: ContainerContext, line: string): Address[] {
  // in `waiting for it to start on port 5432`, only the manifests can tell a host from a word
  const isWord = (host: string): boolean => /^[a-z]+$/i.test(host) && new RegExp(`${host},? (on )?port `).test(line)
    && !LOOPBACK.test(host) && !serviceAt(context, host) && !settingWith(context, { host });
  return addressesIn(line.replace(/\b(client|from|remote_addr)\W+[\d.:]+/g, '')).filter(({ host, port }) =>
    port !== DNS_PORT && !isWord(host) && (isIP(host) || LOOPBACK.test(host) || isServerPort(port) || port === 443
      || line.split(host).slice(0, -1).some((before) => BEFORE_HOST.test(before)) || serviceAt(context, host)));
}

function firstOf(addresses: Address[], explain: (address: Address) => Solution[]): Solution[] {
  return addresses.map(explain).find(({ length }) => length > 0) ?? [];
}

function configuredAddresses(context: ContainerContext): Configured[] {
  const settings = settingsIn(context);
  const env = settings.map(({ variable = '', value }) => ({ name: variable, value }));
  return settings.flatMap((setting) => {
    const { variable, value } = setting;
    const tools =
      /\b(?:nc|nslookup|getent a?hosts|pg_isready)(?: -\w+(?: \d+)?)* ([a-z][\w.-]*)(?: (?:-p )?(\d+)(?!>))?/g;
    const awaited = [...value.matchAll(tools)].map(([, host, port]) => ({ host, port: Number(port) || undefined }));
    // `name:80` may also be a tag or an owner, and `ALLOWED_HOSTS` names no server
    const written = addressesInSetting(value, variable, env).filter(({ form, scheme, host, port, isImplied }) =>
      form === 'pair' ? isServerPort(port) || host.includes('.') || serviceAt(context, host)
        : ['host', 'dsn'].includes(form) || !isImplied || SERVER_SCHEME.test(scheme));
    return [...awaited, ...written].map(({ host, port }) => ({ host: host.replace(/[[\]]/g, ''), port, setting }));
  });
}

function settingWith(context: ContainerContext, { host, port }: Address): Setting | undefined {
  return configuredAddresses(context).find((one) => one.host === host && (one.port ?? port) === (port ?? one.port))
    ?.setting;
}

function unreached(context: ContainerContext, address: Address): Solution[] {
  const { host, port } = address;
  const setting = settingWith(context, address);
  const service = serviceAt(context, host);
  const alias = context.pod.spec.hostAliases?.find(({ hostnames }: any) => hostnames.includes(host));
  const proxied = proxiedService(context, host);
  if (proxied) {
    return toService(context, proxied, { host: proxied.metadata.name, port }, setting);
  }
  if (LOOPBACK.test(host)) {
    return toLocalhost(context, address);
  }
  if (alias !== undefined && !isIP(host)) {
    return unreached(context, { host: alias.ip, port });
  }
  if (service) {
    return toService(context, service, address, setting);
  }
  if (serviceNameOf(context, host)) {
    return unresolved(context, address);
  }
  return toOutside(context, address);
}

/** The proxy of a connection has a loopback address of its own, and the ports of its Service. */
function proxiedService(context: ContainerContext, address: string): KubeObject | undefined {
  const isOfProxy = address.startsWith('127.') && address !== '127.0.0.1';
  const alias = context.pod.spec.hostAliases?.find(({ ip }: any) => isOfProxy && ip === address);
  return alias && serviceAt(context, alias.hostnames[0]);
}

function unresolved(context: ContainerContext, address: Address): Solution[] {
  const { view, pod, workload } = context;
  const { host, port } = address;
  const setting = settingWith(context, address)
    ?? settingsIn(context).find(({ prop, value }) => prop !== 'env' && mentions(value, host));
  const isAlias = pod.spec.hostAliases?.some(({ hostnames }: any) => hostnames.includes(host));
  if (isAlias || LOOPBACK.test(host) || host === pod.metadata.name) {
    return [];
  }
  if (serviceAt(context, host)) {
    const hasOwnDns = pod.spec.dnsConfig !== undefined || (pod.spec.dnsPolicy ?? 'ClusterFirst') !== 'ClusterFirst';
    const advice = `the Service of ${host} exists, but the pod has its own DNS settings: leave ndots and policy out`;
    return hasOwnDns ? [{ prop: 'dns', advice }] : [];
  }
  const { name, namespace } = serviceNameOf(context, host) ?? {};
  if (name === undefined || !view.snapshot.namespaces.includes(namespace!)) {
    const advice = `${setting?.source} names ${host}, which the cluster's DNS doesn't find: check the name`;
    const blocked = name === undefined ? toOutside(context, address) : [];
    return setting === undefined ? [] : [adviseProp(context, setting.prop, advice),
      ...blocked.map((solution) => ({ ...solution, advice: `once the name resolves, ${solution.advice}` }))];
  }
  const problem =
    `the namespace ${namespace} has no Service ${name}${setting ? `, which ${setting.source} names` : ''}`;
  const server = serverMeant(context, name, port)
    ?? (port === undefined ? serverMeant(context, setting?.variable ?? '') : undefined);
  if (server && (setting === undefined || setting.variable)) {
    return [passEntries(context, server, addressEntry(setting), `${problem}: pass the address of ${server.name}`)];
  }
  const others = view.list('Service', pod).filter((service) => service.spec.clusterIP !== 'None'
    && (server ? constructName(service) === server.name : constructName(service) !== constructName(workload)));
  const names = others.slice(0, 5).map(({ metadata }) => metadata.name).join(', ');
  const advice = `${problem}: correct the name, or add that server${names && `. ${namespaceOf(pod)} has ${names}`}`;
  return [setting ? adviseProp(context, setting.prop, advice) : { prop: 'connectTo', advice }];
}

function addressEntry(setting: Setting | undefined): { [variable: string]: string } {
  const { variable = '<VARIABLE>', value = '://' } = setting ?? {};
  return { [variable]: value.startsWith('jdbc:') ? 'jdbc' : value.includes('://') ? 'uri' : 'host' };
}

function toLocalhost(context: ContainerContext, { host, port }: Address): Solution[] {
  const { pod, container } = context;
  const portsOf = ({ ports = [] }: any): number[] => ports.map(({ containerPort }: any) => containerPort);
  const containers = containersOf(pod.spec);
  if (port === undefined || containers.flatMap(portsOf).includes(port)
    || pod.spec.hostAliases?.some(({ ip }: any) => ip === host)) {
    return [];
  }
  const server = serverMeant(context, '', port);
  const setting = configuredAddresses(context).find((one) => LOOPBACK.test(one.host) && (one.port === port
    || (one.port === undefined && server && serverMeant(context, one.setting.variable ?? '')?.name === server.name)))
    ?.setting;
  const others = neighboursOf(pod, container);
  const problem = `the app connects to localhost:${port}, which no container of the pod declares`;
  // a sidecar, such as a proxy, needn't declare its port
  if (isServerPort(port) && (server || others.every((one) => portsOf(one).length > 0))) {
    const passed = server ? `, and ${passedAddress(context, server)}` : '';
    const advice = `${problem}${passed}: pass the server's 'uri' or 'host' in the variable that the app reads`;
    const env = addressEntry(entryFor(setting?.variable ?? '') ? setting : undefined);
    return [passEntries(context, server, env, advice)];
  }
  const known = others.map((one) => `. ${one.name} has ${portsOf(one).join(', ')}`).join('');
  return setting && others.every((one) => portsOf(one).length > 0)
    ? [adviseProp(context, setting.prop, `${problem}: correct ${setting.source}${known}`)] : [];
}
