import {
  KubeObject, componentOf, followsRollout, isController, isOfMembers, namespaceOf, podSpecOf, podTemplateOf, selects, typeOf,
} from '../../../analysis/objects';
import { NAMESPACE_NAME } from '../../../analysis/reachability';
import { ClusterView, conditionOf, timeOf } from './cluster-view';
import { OPERATOR_CLUSTER, constructName, isRunningJob, progressOf } from './progress';

const INSTANCE = 'app.kubernetes.io/instance';
const OPERATOR_LABEL = 'cnpg.io/cluster';
/** Until all nodes route to a server that has become ready. */
export const ENDPOINT_SECONDS = 5;

/** The state of the servers and Jobs without which a workload may crash. */
export interface Prerequisites {
  /** The names of those that aren't done. */
  readonly pending: string[];
  /** The time at which the last one became ready, or the workload's NetworkPolicy changed. */
  readonly doneAt: number;
}

/** Returns the state of a workload's prerequisites. Workloads that call each other don't excuse each other. */
export function prerequisitesOf(view: ClusterView, workload: KubeObject): Prerequisites {
  if (isOfMembers(workload) || isController(workload)) {
    return { pending: [], doneAt: 0 };
  }
  const servers = serversOf(view, workload).filter((server) => !leadsTo(view, server, workload));
  // a Job that uses the same database may be creating its schema
  const jobs = workload.kind === 'Job' || servers.length === 0 ? [] : view.list('Job', workload).filter((job) =>
    componentOf(job) === 'job' && !job.metadata.ownerReferences && !followsRollout(job)
    && serversOf(view, job).some((server) => servers.includes(server)));
  const controllers = servers.flatMap((server) => view.find('Deployment', `${server.metadata.name}-controller`, server) ?? []);
  const pods = [...servers, ...controllers].flatMap((server) => progressOf(view, server).pods);
  const changes = policiesOf(view, workload).filter(({ metadata }) => metadata.generation! > 1)
    .flatMap(({ metadata }) => metadata.managedFields ?? []);
  const times = [
    ...pods.map((pod) => conditionOf(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp),
    ...jobs.map(({ status }) => status?.completionTime),
    ...changes.map(({ time }) => time),
  ];
  const pending = [...servers.filter((server) => !isServing(view, server)), ...jobs.filter(isRunningJob)];
  return { pending: [...new Set([...pending.map(constructName), ...unreadServers(view, workload)])], doneAt: Math.max(0, ...times.map(timeOf)) };
}

function isServing(view: ClusterView, server: KubeObject): boolean {
  const { pending, wanted } = progressOf(view, server);
  return pending === undefined && wanted > 0;
}

/** Whether a workload connects to another, directly or through apps. */
export function leadsTo(view: ClusterView, start: KubeObject, goal: KubeObject): boolean {
  const reached = new Set([start]);
  for (const object of reached) {
    const isStore = isOfMembers(object) || typeOf(object) === OPERATOR_CLUSTER;
    (isStore ? [] : serversOf(view, object)).forEach((server) => reached.add(server));
  }
  return reached.has(goal);
}

/** Returns the NetworkPolicies of a workload's pods. */
export function policiesOf(view: ClusterView, workload: KubeObject): KubeObject[] {
  const { labels } = podTemplateOf(workload)!.metadata ?? {};
  return view.list('NetworkPolicy', workload).filter(({ spec }) => selects(spec.podSelector, labels));
}

/** Returns the pods that the egress rules of a workload select by their labels. */
function peersOf(view: ClusterView, workload: KubeObject): { namespace: string; labels: { [key: string]: string } }[] {
  return policiesOf(view, workload).flatMap(({ spec }) => spec.egress ?? []).flatMap(({ to }) => to ?? [])
    .filter(({ podSelector }) => podSelector?.matchLabels)
    .map(({ podSelector, namespaceSelector }) =>
      ({ namespace: namespaceSelector?.matchLabels?.[NAMESPACE_NAME] ?? namespaceOf(workload), labels: podSelector.matchLabels }));
}

/** Returns the servers that a workload's NetworkPolicy opens, or whose binding it mounts. A pooler stands for its database too. */
export function serversOf(view: ClusterView, workload: KubeObject): KubeObject[] {
  const bindings = (podSpecOf(workload).volumes ?? []).flatMap(({ name }) => /^binding-(.+)/.exec(name)?.[1] ?? []);
  const peers: ReturnType<typeof peersOf> = [
    ...peersOf(view, workload),
    ...bindings.map((name) => ({ namespace: namespaceOf(workload), labels: { [INSTANCE]: name } })),
  ];
  return view.live.ofType('Deployment', 'StatefulSet', OPERATOR_CLUSTER).filter((server) => peers.some(({ namespace, labels }) =>
    namespace === namespaceOf(server) && server !== workload
    && (server.metadata.name === (labels[OPERATOR_LABEL] ?? labels[INSTANCE])
      || selects({ matchLabels: labels }, server.spec.template?.metadata.labels))));
}

/** Returns the connected servers in namespaces that weren't read. */
function unreadServers(view: ClusterView, workload: KubeObject): string[] {
  const peers = peersOf(view, workload).filter(({ namespace, labels }) =>
    !view.snapshot.namespaces.includes(namespace) && (labels[INSTANCE] ?? labels[OPERATOR_LABEL]));
  peers.forEach(({ namespace }) => view.missingNamespaces.add(namespace));
  return peers.map(({ namespace, labels }) => `${namespace}/${labels[INSTANCE] ?? labels[OPERATOR_LABEL]}, which can't be read`);
}
