import { KubeObject, kubectl, list } from '../../test/e2e/helpers/cluster';
import { Group, requestsOf } from './requests';
import { YARDSTICK } from './subjects';

export const COLUMNS = {
  millicores: 'millicores',
  mebibytes: 'MiB',
  requests: 'requests',
  ownRequests: 'without Patroni\'s',
  writes: 'writes to etcd',
  lines: 'log lines',
  repeated: 'repeated',
};
/** The counts are for one minute. */
export type Cost = Record<keyof typeof COLUMNS, number>;

/** All that the programs and the operator write to. */
const RESOURCES = [
  ...['pods', 'configmaps', 'secrets', 'services', 'events', 'persistentvolumeclaims'].map((one) => `/api/v1/${one}`),
  '/apis/apps/v1/statefulsets', '/apis/coordination.k8s.io/v1/leases',
];
const OF_OPERATOR = ['/apis/postgresql.cnpg.io/v1/clusters', '/apis/postgresql.cnpg.io/v1/databases'];

const raw = (path: string, seconds = 60): Promise<string> => kubectl(['get', '--raw', path], { seconds });
const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);
const linesOf = (text: string): string[] => text.split('\n').filter(Boolean);

/** Returns the metadata of an object for each stored change during this time. */
async function changes(resource: string, seconds: number): Promise<{ name: string; namespace: string }[]> {
  const { resourceVersion } = JSON.parse(await raw(`${resource}?limit=1`)).metadata;
  const query = `watch=true&resourceVersion=${resourceVersion}&timeoutSeconds=${seconds}`;
  return linesOf(await raw(`${resource}?${query}`, seconds + 60)).map((line) => JSON.parse(line).object.metadata);
}

/** The metrics of the API server and of all kubelets. */
async function sample(): Promise<{ at: number; server: string; kubelets: string }> {
  const paths = (await list('nodes')).map(({ metadata }) => `/api/v1/nodes/${metadata.name}/proxy/metrics/resource`);
  const [server, ...kubelets] = await Promise.all(['/metrics', ...paths].map((path) => raw(path)));
  return { at: Date.now(), server, kubelets: kubelets.join('\n') };
}

/** Returns the value of a pod's metric, and its time in milliseconds. */
function metric(text: string, name: string, namespace: string, pod: KubeObject): number[] {
  const found = new RegExp(`^${name}{namespace="${namespace}",pod="${pod.metadata.name}"} (.+)$`, 'm').exec(text);
  if (!found) throw new Error(`the kubelet has no ${name} of ${pod.metadata.name}`);
  return found[1].split(' ').map(Number);
}

/** Returns what a pod has logged between two times. */
export async function logOf(namespace: string, pod: string, from: number, to: number): Promise<string[]> {
  const since = `--since-time=${new Date(from).toISOString()}`;
  const text = await kubectl(['logs', '-n', namespace, pod, '--all-containers', '--timestamps', since]);
  return linesOf(text).filter((line) => Date.parse(line.split(' ')[0]) <= to).map((line) => line.replace(/^\S+ /, ''));
}

/** Lines that differ only in their numbers are the same. */
const repetitions = (log: string[]): number => log.length - new Set(log.map((line) => line.replace(/\d+/g, ''))).size;

/** Measures all groups during the same time. */
export async function costsOf(groups: Group[], seconds: number): Promise<Map<string, Cost>> {
  const resources = [...RESOURCES, ...groups.some(({ title }) => title === YARDSTICK) ? OF_OPERATOR : []];
  const before = await sample();
  const written = (await Promise.all(resources.map((resource) => changes(resource, seconds)))).flat();
  const after = await sample();
  const minutes = (after.at - before.at) / 60_000;
  const costs = new Map<string, Cost>();
  for (const group of groups) {
    const { namespace, prefix } = group;
    const pods = (await list('pods', '', '-n', namespace))
      .filter(({ metadata, status }) => metadata.name.startsWith(prefix) && status.phase === 'Running');
    const logs = await Promise.all(pods.map(({ metadata }) => logOf(namespace, metadata.name, before.at, after.at)));
    const [first, last] = [before, after].map(({ server }) => requestsOf(group, server));
    const millicores = (pod: KubeObject): number => {
      const [[used, from], [total, to]] = [before, after]
        .map(({ kubelets }) => metric(kubelets, 'pod_cpu_usage_seconds_total', namespace, pod));
      return (total - used) / (to - from) * 1e6;
    };
    const bytes = (pod: KubeObject) => metric(after.kubelets, 'pod_memory_working_set_bytes', namespace, pod)[0];
    costs.set(group.title, {
      millicores: sum(pods.map(millicores)),
      mebibytes: sum(pods.map(bytes)) / 2 ** 20,
      requests: (last.all - first.all) / minutes,
      ownRequests: (last.all - first.all - (last.patroni - first.patroni)) / minutes,
      writes: written.filter((one) => one.namespace === namespace && one.name.startsWith(prefix)).length * 60 / seconds,
      lines: logs.flat().length / minutes,
      repeated: sum(logs.map(repetitions)) / minutes,
    });
  }
  return costs;
}
