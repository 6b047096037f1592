import {
  KubeObject, ObjectSet, claimsOf, componentOf, idOf, isOfMembers, namespaceOf, podSpecOf, typeOf,
} from '../../../analysis/objects';
import { ClusterView, OPERATOR_CLUSTER, Status, constructName, isResticStatus, leadsTo } from '../../progress/diagnosis';
import { ObjectChange, lastApplied } from '../../../analysis/updates';

const CLIENTS = ['job', 'launcher', 'stateful', 'web', 'worker'];

/** Identifies the construct that an object belongs to. */
export const constructOf = (object: KubeObject): string => `${namespaceOf(object)}/${constructName(object)}`;

/** Whether an object overrides `replicas` for as long as it exists. */
export const isAutoscaler = (object: KubeObject): boolean => ['HorizontalPodAutoscaler', 'ScaledObject.keda.sh'].includes(typeOf(object));

/** Returns the new apps that would crash or wait without a database, a broker, a store or a restored folder, and the objects of these servers. */
export function startOrder(manifests: KubeObject[], live: ObjectSet): { servers: KubeObject[]; clients: KubeObject[] } {
  const view = new ClusterView({ now: 0, namespaces: [], live: manifests, unread: [], logs: {} });
  const added = manifests.filter((object) => !live.get(idOf(object)));
  const apps = added.filter((object) => object.spec?.template?.spec && CLIENTS.includes(componentOf(object)!));
  const stores = [...view.live.ofType('StatefulSet').filter(isOfMembers), ...view.live.ofType(OPERATOR_CLUSTER)];
  // the launcher of a BootstrapJob starts the pods of a CronJob
  const connects = (app: KubeObject, store: KubeObject): boolean =>
    leadsTo(view, (componentOf(app) === 'launcher' && view.find('CronJob', constructName(app), app)) || app, store);
  const folders = manifests.filter(isResticStatus);
  const needs = (app: KubeObject, server: KubeObject): boolean => folders.includes(server)
    ? namespaceOf(app) === namespaceOf(server) && claimsOf(podSpecOf(app)).includes(constructName(server))
    : connects(app, server);
  const needed = [...stores, ...folders].filter((server) => apps.some((app) => needs(app, server))).map(constructOf);
  const waiting = apps.filter((app) => [...stores, ...folders].some((server) => needs(app, server)));
  const autoscalers = added.filter((object) => isAutoscaler(object) && waiting.map(constructOf).includes(constructOf(object)));
  const clients = [...waiting, ...autoscalers];
  return { clients, servers: manifests.filter((object) => needed.includes(constructOf(object)) && !clients.includes(object)) };
}

/** Whether the objects of servers were done before a deploy that changes none of them. */
export function areUntouched(servers: KubeObject[], changes: ObjectChange[], { constructs }: Status): boolean {
  const [ids, names] = [new Set(servers.map(idOf)), new Set(servers.map(constructOf))];
  return !changes.some(({ object }) => ids.has(idOf(object)))
    && constructs.every(({ namespace, name, state }) => state === 'done' || !names.has(`${namespace}/${name}`));
}

/** Returns the previous manifests, without `replicas`, of the Deployments that leave this field to an autoscaler from now on. */
export function releasedReplicas(manifests: KubeObject[], live: ObjectSet): KubeObject[] {
  return manifests.filter((object) => typeOf(object) === 'Deployment' && componentOf(object) && object.spec.replicas === undefined)
    .flatMap((object) => live.get(idOf(object)) ?? []).map(lastApplied)
    .filter(({ metadata, spec }) => metadata.name && spec?.replicas > 1)
    .map((object) => ({ ...object, spec: { ...object.spec, replicas: undefined } }));
}
