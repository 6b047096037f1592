import { KubeObject, podTemplateOf } from '../objects';
import { grouped } from '../status';
import { Change, ObjectSet, Update, dataMounts, idOf } from '../updates';
import { selectsPodsOf } from './leftovers';
import { Lookup, settingsOf } from './settings';

/**
 * Any URL may be that of a database, a broker or a store, except for those of the web and of code. An `@` after a
 * separator may be in an option instead of ending the credentials, so the text on both of its sides counts.
 */
const SERVER_URL =
  /\b[a-z][\w+]{1,40}(?<!https?|wss?|grpcs?|file|git|ssh|oci|docker):\/\/(?:[^\s@/?;,"']*@)?((?:[^\s/]*@)?[^\s?;"']*)/g;
/** The options of a URL that select its server or its database. */
const PLACE_OPTION = /(?<=[?&;])(host(addr)?|port|(db|database|server)(name)?|\w*socket|\w*instance(name)?)=[^&;]*/gi;

/** A server, and the setting that names it. */
interface Connection {
  readonly setting: string;
  readonly server: string;
}

/** Whether a change sends writes to another place: it replaces a server, and doesn't only add or remove one. */
export function changesServer({ type, before, after, fields }: Change, update: Update, live: ObjectSet): boolean {
  if (type === 'ConfigMap' && after.metadata.name.includes('-binding-')) {
    return fields.some((field) => /^data\.(host|database|bucket|shared-by)$/.test(field));
  }
  if (type === 'Service') {
    return replaces(serversBehind(before, update.before, live), serversBehind(after, update.after, live));
  }
  return switchesServer([before], [after], update, live);
}

/** Whether objects of the new version have another server in place of one that objects of the previous version have. */
export function switchesServer(before: KubeObject[], after: KubeObject[], update: Update, live: ObjectSet): boolean {
  const old = before.flatMap((object) => connectionsOf(object, (id) => update.before.get(id) ?? live.get(id)));
  const next = after.flatMap((object) => connectionsOf(object, (id) => update.after.get(id) ?? live.get(id)));
  // a setting can be renamed with its change, and the previous server can remain in another
  return replaces(serversOf(old), serversOf(next)) || [...grouped(old, ({ setting }) => setting)]
    .some(([name, some]) => replaces(serversOf(some), serversOf(next.filter(({ setting }) => setting === name))));
}

const serversOf = (connections: Connection[]): string[] => connections.map(({ server }) => server);

function replaces(old: string[], next: string[]): boolean {
  return old.some((server) => !next.includes(server)) && next.some((server) => !old.includes(server));
}

/** Without a workload with a volume, a Service may still lead to data, through a proxy or manual endpoints. */
function serversBehind(service: KubeObject, version: ObjectSet, live: ObjectSet): string[] {
  if (service.spec?.externalName) {
    return [service.spec.externalName];
  }
  const servers = live.workloads
    .filter((one) => selectsPodsOf(service, version.get(idOf(one)) ?? one) && dataMounts(one).length > 0);
  return servers.length > 0 ? servers.map(idOf) : ['an unknown server'];
}

/** In a file or a command line, the word before a URL distinguishes it from the others. */
function connectionsOf(object: KubeObject, find: Lookup): Connection[] {
  const volumes: string[] = (podTemplateOf(object)?.spec?.volumes ?? []).map(({ name }: any) => name);
  const bindings = volumes.filter((name) => name.startsWith('binding-')).map((server) => ({ setting: '', server }));
  const urls = settingsOf(object, find).flatMap(([name, text]) => [...String(text).matchAll(SERVER_URL)].map((url) => {
    const word = String(text).slice(0, url.index).replace(/jdbc:$/, '').match(/[\w.-]+/g)?.pop() ?? '';
    const [options] = String(text).slice(url.index! + url[0].length).split(/[\s"']/, 1);
    return { setting: `${name} ${word}`, server: [url[1], ...options.match(PLACE_OPTION)?.sort() ?? []].join() };
  }));
  return [...bindings, ...urls];
}
