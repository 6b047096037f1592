import { KubeObject, isOfMembers } from '../../../../analysis/objects';
import { controllerConfigOf } from '../../../../analysis/updates';
import { serversOf } from '../dependencies';
import type { Solution } from '../diagnosis';
import type { ContainerContext } from '../pods/pod-state';
import { constructName } from '../progress';
import { literal, variableFor } from '../solutions';

/** The types of bindings, with their usual ports and the words by which hosts and variables refer to them. */
const TYPES = [
  { type: 'postgresql', port: 5432, words: /postgres|^pg/i },
  { type: 'mysql', port: 3306, words: /mysql|maria/i },
  { type: 'redis', port: 6379, words: /redis|valkey/i },
  { type: 'rabbitmq', port: 5672, words: /rabbit|amqp/i },
];
const ANY_DATABASE = /database|datasource|(\b|_)db(\b|_)/i;
/** Databases that the library doesn't run. */
export const OTHER_PRODUCT = /mongo|sqlite|mssql|oracle|clickhouse|influx|cassandra|couch|dynamo|neo4j/i;

/** A declared owner, user or account. */
export interface Login {
  readonly name: string;
  readonly secretName: string;
  readonly privileges?: string;
}

/** A database, a store or a broker that a container is connected to, or could be. */
export interface Server {
  readonly name: string;
  readonly type: string;
  readonly isConnected: boolean;
  /** The entries of the pod's binding that aren't secret. */
  readonly entries: { readonly [entry: string]: string };
  /** The Secret of the pod's binding. */
  readonly secret?: string;
  /** The ConfigMap of the pod's binding. The Secret with its derived entries has the same name. */
  readonly binding?: string;
  /** What its controller reconciles. Only the library's own servers have it, and `logins`. */
  readonly declared?: any;
  readonly logins: Login[];
}

/** Returns the servers of a pod's bindings, and the others in its namespace. */
export function serversAround({ view, workload, pod }: ContainerContext): Server[] {
  const reached = serversOf(view, workload);
  const own = view.list('StatefulSet', pod).filter(isOfMembers).map((set: KubeObject): Server => {
    const declared = controllerConfigOf(set, view.live);
    const logins = (declared?.databases ?? []).flatMap((one: any) => [{ ...one, name: one.owner }, ...one.users ?? []]);
    const type = String(set.metadata.labels!['app.kubernetes.io/name']).replace('valkey', 'redis');
    return { name: constructName(set), type, isConnected: reached.includes(set), entries: {}, declared, logins };
  });
  const volumes: any[] = (pod.spec.volumes ?? []).filter(({ name }: any) => name.startsWith('binding-'));
  const bound = volumes.map(({ name, projected }): Server => {
    const sourceOf = (kind: string): string => projected?.sources.find((source: any) => source[kind])?.[kind].name;
    const entries = view.find('ConfigMap', sourceOf('configMap'), pod)?.data ?? {};
    const secret = sourceOf('secret');
    const server = own.find(({ logins }) => logins.some(({ secretName }) => secretName === secret));
    const other = { name: name.replace('binding-', ''), type: entries.type, logins: [] };
    return { ...server ?? other, isConnected: true, entries, secret, binding: sourceOf('configMap') };
  });
  return [...bound, ...own.filter(({ name }) => !bound.some((server) => server.name === name))];
}

/** Whether a port is the usual one of a database, a store or a broker. */
export function isServerPort(port: number | undefined): boolean {
  return TYPES.some((one) => one.port === port);
}

/** Returns the types that a name can mean. A product says more than a general word, as in `REDIS_DB`. */
function typesNamed(name: string): typeof TYPES {
  const named = TYPES.filter(({ words }) => words.test(name));
  const isGeneral = named.length === 0 && ANY_DATABASE.test(name) && !OTHER_PRODUCT.test(name);
  return isGeneral ? TYPES.filter(({ type }) => type.endsWith('sql')) : named;
}

/** Returns the only server that a port, or else the name of a host or a variable, can mean. */
export function serverMeant(context: ContainerContext, name: string, port?: number): Server | undefined {
  const types = port === undefined ? typesNamed(name) : TYPES.filter((one) => one.port === port);
  const servers = serversAround(context);
  const fitting = servers.filter((server) => types.some(({ type }) => type === server.type));
  return [servers.filter((server) => server.name === name), fitting.filter(({ isConnected }) => isConnected), fitting]
    .find(({ length }) => length === 1)?.[0];
}

/** Returns the solution that passes entries of a server's binding as variables. */
export function passEntries(
  { workload }: ContainerContext, server: Server | undefined, env: { [variable: string]: string }, advice: string,
): Solution {
  const pairs = Object.entries(env).map(([variable, entry]) => `${variable}: ${literal(entry)}`).join(', ');
  const target = server === undefined ? '<server>' : variableFor(server.name);
  const code = `${variableFor(constructName(workload))}.connectTo(${target}, { env: { ${pairs} } });`;
  return { prop: 'connectTo', code, advice };
}

/** Returns the entry of a binding that the name of a variable refers to. */
export function entryFor(variable: string): string | undefined {
  const endings = {
    jdbc: /JDBC|DATASOURCE_URL$/i, uri: /(UR[LI]|DSN)$/i, host: /(HOST(NAME)?|SERVER)$/i, port: /PORT$/i,
    username: /USER(NAME)?$/i, password: /(PASS(WORD|WD)?|PWD)$/i, database: /(NAME|DATABASE|_DB)$/i,
  };
  return Object.entries(endings).find(([, ending]) => ending.test(variable))?.[0];
}

/** Returns the variables of a container that seem to be meant for one of these entries of a server. */
export function variablesFor({ container }: ContainerContext, server: Server, ...entries: string[]): any[] {
  const isMeant = (name: string): boolean => typesNamed(name).some(({ type }) => type === server.type);
  return (container.env ?? []).filter(({ name }: any) => isMeant(name) && entries.includes(entryFor(name)!));
}

/** Says how an app gets a server's address. It helps if the app reads another variable. */
export function passedAddress({ container }: ContainerContext, { name, entries, secret }: Server): string {
  const variables = (container.env ?? []).filter(({ value, valueFrom: { secretKeyRef: source } = {} as any }: any) =>
    (entries.host && value?.includes(entries.host)) || (source?.key === 'uri' && source.name === secret));
  return `${variables.map((one: any) => one.name).join(' and ') || 'no variable'} has the address of ${name}`;
}
