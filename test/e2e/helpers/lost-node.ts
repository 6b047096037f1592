import { execSync } from 'node:child_process';
import { KubeObject, get, isReady, waitFor } from './cluster';
import { CLUSTER_TOOL, whilePartitioned } from './faults';
import type { Gap, Ledger } from './ledger';
import { PodSignaller } from './pod-signaller';
import { SETTLED_SECONDS } from './time-budgets';

const { E2E_KUBELET_STOP: STOP, E2E_KUBELET_START: START } = process.env;

/** The first arguments of `scenarioIf`. */
export const CAN_LOSE_NODE = [Boolean(CLUSTER_TOOL && STOP && START), 'CLUSTER_TOOL, E2E_KUBELET_STOP or E2E_KUBELET_START is not set'] as const;

/**
 * Takes a pod's node away until Kubernetes has noticed that and writes continue, and returns their pause. Unlike in a partition, the pod can't step
 * down, and no probe makes it unready. When the node returns, the pod's processes start again, as after a reboot.
 */
export async function loseNodeOf(pod: KubeObject, ledger: Ledger): Promise<Gap> {
  const node: string = pod.spec.nodeName;
  const kubelet = (command: string): Buffer => execSync(command, { env: { ...process.env, NODE: node } });
  const nodeIs = (ready: boolean): Promise<true> =>
    waitFor(`${node} to be ${ready ? 'Ready' : 'NotReady'}`, SETTLED_SECONDS, async () => isReady(await get(`node/${node}`)) === ready);
  const signaller = await PodSignaller.prepare([pod]);
  await ledger.mark('lost node');
  await signaller.send([pod], { signal: 'SIGSTOP' });
  await whilePartitioned(node, async () => {
    kubelet(STOP!);
    try {
      await nodeIs(false);
      await ledger.waitForWrites(SETTLED_SECONDS);
    } finally {
      kubelet(START!);
    }
    await signaller.send([pod]);
  });
  await nodeIs(true);
  await signaller.remove();
  return ledger.gap();
}
