import { KubeObject, NAMESPACE, find, list, tryKubectl, waitFor } from './cluster';
import { cordon } from './faults';

/** The termination grace period of a member, after a budget that waits for another member. */
const EVICTED_SECONDS = 300;

const path = (pod: KubeObject): string => `/api/v1/namespaces/${NAMESPACE}/pods/${pod.metadata.name}/eviction`;

const eviction = (pod: KubeObject): string =>
  JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod.metadata.name, namespace: NAMESPACE } });

/** Requests a pod's eviction once; returns whether the PodDisruptionBudget allowed it. */
export async function evict(pod: KubeObject): Promise<boolean> {
  const answer = await tryKubectl(['create', '--raw', path(pod), '-f', '-'], { input: eviction(pod) });
  if (answer.code !== 0 && !/disruption budget|not found/i.test(answer.stderr)) throw new Error(answer.stderr);
  return answer.code === 0;
}

async function isReplaced(pod: KubeObject): Promise<boolean> {
  const now = await find(`pod/${pod.metadata.name}`);
  return now === undefined || now.metadata.uid !== pod.metadata.uid;
}

/** Retries a pod's eviction until the budget allows it, and waits until the pod is gone; returns how often the budget rejected it. */
async function evictUntilGone(pod: KubeObject): Promise<number> {
  let rejected = 0;
  await waitFor(`the budget to allow the eviction of ${pod.metadata.name}`, EVICTED_SECONDS, async () => {
    const evicted = await evict(pod) || await isReplaced(pod);
    if (!evicted) rejected += 1;
    return evicted;
  });
  await waitFor(`${pod.metadata.name} to be gone`, EVICTED_SECONDS, () => isReplaced(pod));
  return rejected;
}

/**
 * Like `kubectl drain`, for the app's pods only: cordons the node and evicts all pods that have a controller. Returns how often a budget rejected
 * an eviction.
 */
export async function drain(node: string): Promise<number> {
  await cordon(node);
  const pods = (await list('pods', '', '--field-selector', `spec.nodeName=${node}`)) as (KubeObject & { metadata: { ownerReferences?: object[] } })[];
  const rejections = await Promise.all(pods.filter((pod) => pod.metadata.ownerReferences && pod.status.phase === 'Running').map(evictUntilGone));
  return rejections.reduce((sum, count) => sum + count, 0);
}
