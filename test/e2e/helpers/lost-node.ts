import { KubeObject, get, isReady, waitFor } from './cluster';
import { tellCluster, withFeatures } from './cluster-program';
import { whilePartitioned } from './faults';
import type { Gap, Ledger } from './ledger';
import { PodSignaller, STRIKE_MS } from './pod-signaller';
import { SETTLED_SECONDS } from './time-budgets';

/** The first arguments of `scenarioIf`. */
export const CAN_LOSE_NODE = withFeatures('partition', 'kubelet');

const nodeIs = (node: string, ready: boolean): Promise<true> =>
  waitFor(`${node} to be ${ready ? 'Ready' : 'NotReady'}`, SETTLED_SECONDS, async () => isReady(await get(`node/${node}`)) === ready);

/**
 * Runs `body` while a node is lost, with the time of the loss in milliseconds. Unlike in a partition, no probe makes its pods unready, and the
 * `frozen` ones can't step down. When the node returns, their processes start again, as after a reboot.
 */
export async function withoutNode(node: string, frozen: KubeObject[], body: (since: number) => Promise<void>): Promise<void> {
  const signaller = await PodSignaller.prepare(frozen);
  // first, or the kernel of a frozen pod would still acknowledge what clients send
  await whilePartitioned(node, async () => {
    const since = Date.now();
    await signaller.send(frozen, { signal: 'SIGSTOP', later: -STRIKE_MS / 1000 });
    await tellCluster('stop-kubelet', node);
    try {
      await body(since);
    } finally {
      await tellCluster('start-kubelet', node);
      await signaller.send(frozen);
    }
  });
  await nodeIs(node, true);
  await signaller.remove();
}

/** Takes a pod's node away until Kubernetes has noticed that and writes continue, and returns their pause. */
export async function loseNodeOf(pod: KubeObject, ledger: Ledger): Promise<Gap> {
  await ledger.mark('lost node');
  await withoutNode(pod.spec.nodeName, [pod], async () => {
    await nodeIs(pod.spec.nodeName, false);
    await ledger.waitForWrites(SETTLED_SECONDS);
  });
  return ledger.gap();
}
