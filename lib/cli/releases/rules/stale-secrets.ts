import {
  KubeObject, ObjectSet, idFor, idOf, namespaceOf, podSpecOf, targetsOfPod,
} from '../../../analysis/objects';
import { ClusterView, isOfTeam, progressOf, statusesOf, timeOf } from '../../progress/diagnosis';
import { changedAt } from './secret-changes';

const LONG_RUNNING = ['DaemonSet', 'Deployment', 'StatefulSet'];

/** The use of a Secret outside of the manifests by the running pods of an app. */
export interface SecretUse {
  /** Its type and name. */
  readonly secret: KubeObject;
  readonly key?: string;
  readonly isOptional: boolean;
  /** Whether the kubelet updates it in running pods. Their program may have read it only once. */
  readonly isMounted: boolean;
  readonly workload: KubeObject;
  readonly pods: KubeObject[];
}

const newestPods = (view: ClusterView, workload: KubeObject): KubeObject[] => progressOf(view, workload).pods;

/** Returns also the pods that a failed rollout has left running. */
export function allPods(view: ClusterView, workload: KubeObject): KubeObject[] {
  return [workload, ...view.ownedBy(workload, 'ReplicaSet')].flatMap((owner) => view.ownedBy(owner, 'Pod'))
    .filter(({ metadata }) => !metadata.deletionTimestamp);
}

/** Returns the Secrets that the apps read, and whose change no plan shows. */
export function secretUses(manifests: KubeObject[], live: ObjectSet, podsOf = newestPods): SecretUse[] {
  const declared = new ObjectSet(manifests);
  const view = new ClusterView({ now: 0, namespaces: [], live: live.all, unread: [], logs: {} });
  const apps = declared.ofType(...LONG_RUNNING).filter(isOfTeam).flatMap((object) => live.get(idOf(object)) ?? []);
  return apps.flatMap((workload) => {
    const [pods, namespace] = [podsOf(view, workload), namespaceOf(workload)];
    return targetsOfPod(podSpecOf(workload))
      .filter(({ type, name, read }) => type === 'Secret' && name !== undefined && read !== undefined)
      .filter(({ name }) => !declared.get(idFor('Secret', namespace, name)))
      .map(({ name, part, optional = false, read }) => ({
        secret: { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace } },
        key: part?.replace('key ', ''),
        isOptional: optional,
        isMounted: read === 'continuously',
        workload,
        pods,
      }));
  }).filter(({ pods }) => pods.length > 0);
}

/** Returns the pods with a container that has started before the last change of the Secret's values. */
export function stalePods({ key, isMounted, pods }: SecretUse, secret: KubeObject): KubeObject[] {
  // a certificate is renewed all the time, and servers reload it
  if (isMounted && secret.type === 'kubernetes.io/tls') {
    return [];
  }
  const time = changedAt(secret, key);
  return pods.filter((pod) =>
    statusesOf(pod).some(({ state }) => state?.running && timeOf(state.running.startedAt) < time));
}
