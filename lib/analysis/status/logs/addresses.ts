import { isIP } from 'net';
import type { KubeObject } from '../../objects';
import { Endpoint, blockContains, decide, podsOf, reaches } from '../../reachability';
import { componentOf, idFor, namespaceOf } from '../../updates';
import type { Solution } from '../diagnosis';
import type { ContainerContext } from '../pods/pod-state';
import { constructName } from '../progress';
import { literal, variableFor } from '../solutions';

/** `db:5432`, `db port 5432`, `"db" (10.0.0.1), port 5432`, `host='db', port=5432`, `('db', 5432)`. */
const HOST_AND_PORT = /(?<![\w.-])([a-z][\w.-]*|\d+(?:\.\d+){3}|\[[\da-f:]+\]|::1)(?::|["')]*,? port[ =]|', )(\d{2,5})\b/gi;
const URL_HOST = /\b([a-z]+):\/\/(?:[^\s/]*@)?([\w.-]+)(?![\w.:@-])/g;
const SCHEME_PORTS = new Map(Object.entries({ http: 80, https: 443, postgres: 5432, postgresql: 5432, mysql: 3306, redis: 6379, amqp: 5672 }));
const SOURCE_FILE = /\.([cm]?[jt]s|py|rb|go|java|php|rs|c|cc|ex)$/;
const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', '169.254.0.0/16'];
const STORE_PORTS = [3306, 5432, 5672, 6379];

interface Address {
  readonly host: string;
  readonly port?: number;
}

/** Returns the solution for a line that reports a failed connection. If the line has no address, the container's settings are searched. */
export function addressHints(context: ContainerContext, line: string): Solution[] {
  const { env = [], command = [], args = [] } = context.container;
  const values: string[] = env.flatMap(({ value }: any) => value ?? []);
  const logged = addressesIn(line);
  const configured = [...addressesIn([...values, ...command, ...args].join(' ')), ...values.map((host) => ({ host }))]
    .filter(({ host }) => serviceAt(context, host) || isIP(host) || line.includes(host));
  const isAttempt = /timed out|ETIMEDOUT|refused|connect/i.test(line);
  return (logged.length > 0 || !isAttempt ? logged : configured).flatMap((address) => solutionFor(context, address) ?? []).slice(0, 1);
}

function addressesIn(text: string): Address[] {
  return [
    ...[...text.matchAll(HOST_AND_PORT)].map(([, host, port]) => ({ host: host.replace(/[[\]]/g, ''), port: Number(port) })),
    ...[...text.matchAll(URL_HOST)].map(([, scheme, host]) => ({ host, port: SCHEME_PORTS.get(scheme) })),
  ].filter(({ host }) => !SOURCE_FILE.test(host));
}

function serviceAt({ view, pod }: ContainerContext, host: string): KubeObject | undefined {
  const [name, namespace = namespaceOf(pod)] = host.split('.');
  return view.live.get(idFor('Service', namespace, name)) ?? view.live.ofType('Service').find(({ spec }) => isIP(host) && spec.clusterIP === host);
}

function solutionFor(context: ContainerContext, { host, port }: Address): Solution | undefined {
  const { view, workload, pod } = context;
  const [from] = podsOf([pod], namespaceOf(pod));
  const client = variableFor(constructName(workload));
  const service = serviceAt(context, host);
  if (service) {
    return toService(context, from, service, port ?? service.spec.ports?.[0].port);
  }
  if (/^(localhost|127\.|0\.0\.0\.0|::1$)/.test(host)) {
    const advice = 'the app connects to localhost, so it lacks its server\'s address: pass it in the variable that the app reads';
    return STORE_PORTS.includes(port!) ? { prop: 'connectTo', code: `${client}.connectTo(<server>, { env: { <VARIABLE>: 'uri' } });`, advice } : undefined;
  }
  const [, namespace] = /^[^.]+\.([^.]+)\.svc\b/.exec(host) ?? [];
  if (namespace !== undefined && !view.snapshot.namespaces.includes(namespace)) {
    view.missingNamespaces.add(namespace);
  }
  if (port === undefined || !host.includes('.') || namespace !== undefined) {
    return undefined;
  }
  const to: Endpoint = { id: host, ...isIP(host) ? { address: host } : { hostName: host } };
  if (decide(view.network, 'egress', from, to, { port }) !== 'denied') {
    return undefined;
  }
  const peer = PRIVATE.some((cidr) => blockContains(cidr, host)) ? `Peer.cidrs([${literal(`${host}/32`)}])` : 'Peer.internet()';
  return {
    prop: 'networkPolicy.allowTo',
    code: `${client}.networkPolicy.allowTo(${peer}, [${port}]);`,
    advice: `the NetworkPolicy denies ${host}:${port}: allow it`,
  };
}

function toService({ view, workload }: ContainerContext, from: Endpoint, service: KubeObject, port: number): Solution | undefined {
  const { name } = service.metadata;
  const ports: any[] = service.spec.ports ?? [];
  const target = service.spec.clusterIP === 'None' ? port : ports.find((one) => one.port === port)?.targetPort;
  if (target === undefined) {
    const advice = `the Service ${name} has no port ${port}: use ${ports.map((one) => `${name}:${one.port}`).join(' or ')}`;
    return ports.length > 0 ? { prop: 'env', advice } : undefined;
  }
  const [to] = podsOf(view.live.behind(service).filter(({ kind }) => kind === 'Pod'), namespaceOf(service));
  const podPort = to?.ports?.find((one) => one.name === target)?.port ?? target;
  if (to === undefined || reaches(view.network, from, to, { port: podPort })) {
    return undefined;
  }
  const client = variableFor(constructName(workload));
  const advice = `the NetworkPolicies deny ${name}:${port}: declare the connection`;
  if (componentOf(service)) {
    return { prop: 'connectTo', code: `${client}.connectTo(${variableFor(constructName(service))});`, advice };
  }
  const peer = `Peer.pods(${JSON.stringify(service.spec.selector)}, ${literal(namespaceOf(service))})`;
  return { prop: 'networkPolicy.allowTo', code: `${client}.networkPolicy.allowTo(${peer}, [${podPort}]);`, advice };
}
