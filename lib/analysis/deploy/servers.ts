import { KubeObject, containersOf, podTemplateOf } from '../objects';
import { Change, ObjectSet, dataMounts, idOf } from '../updates';
import { selectsPodsOf } from './leftovers';

/** The URL of a database, a broker or a store. The group leaves out its credentials and options. */
const SERVER_URL =
  /\b(?:amqp|mariadb|mongodb|mysql|postgres|redis|sqlserver|valkey)[\w+]*:\/\/(?:[^\s@/]*@)?([^\s?;"']+)/g;

/** Whether a change sends writes to another place: it replaces a server, and doesn't only add or remove one. */
export function changesServer({ type, before, after, fields }: Change, live: ObjectSet): boolean {
  if (type === 'ConfigMap' && after.metadata.name.includes('-binding-')) {
    return fields.some((field) => /^data\.(host|database|bucket|shared-by)$/.test(field));
  }
  const [old, next] = [before, after].map((object) =>
    type === 'Service' ? serversBehind(object, live) : serversIn(object));
  return old.some((server) => !next.includes(server)) && next.some((server) => !old.includes(server));
}

function serversBehind(service: KubeObject, live: ObjectSet): string[] {
  return service.spec?.externalName ? [service.spec.externalName]
    : live.workloads.filter((one) => selectsPodsOf(service, one) && dataMounts(one).length > 0).map(idOf);
}

function serversIn(object: KubeObject): string[] {
  const pod = podTemplateOf(object)?.spec;
  const volumes: string[] = (pod?.volumes ?? []).map(({ name }: any) => name);
  const settings = containersOf(pod).flatMap(({ command, args, env }) =>
    [command, args, env?.map(({ value }: any) => value)].flat());
  const text = [...settings, ...Object.values(object.data ?? {})].join('\n');
  const urls = [...text.matchAll(SERVER_URL)].map(([, server]) => server);
  return [...volumes.filter((name) => name.startsWith('binding-')), ...urls];
}
