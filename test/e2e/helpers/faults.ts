import { Faults } from '../../../lib/cli/commands/prove/faults';
import { KubeObject, OUTSIDE, exec, kubectl } from './cluster';
import { tellCluster } from './cluster-program';
import { IDLE, startPod, stopPod } from './load';

const SIGNALLER = 'e2e-signaller';

/** The faults that `cdk8s-patterns prove` causes too. */
export const faults = new Faults(kubectl);
export const deleteByForce = faults.deleteByForce.bind(faults);
export const deleteGracefully = faults.deleteGracefully.bind(faults);

/**
 * Prepares a signal to the server of a pod, without its proxy, and returns the function that sends it. The signal comes from a pod with the host's
 * PID namespace, on the same node and with the same user, because process 1 of a container can't be stopped or killed from inside. Pod Security
 * allows this only in the outside namespace.
 */
export async function prepareSignal(pod: KubeObject, signal: 'SIGSTOP' | 'SIGKILL'): Promise<() => Promise<unknown>> {
  const user = Number(await exec(pod.metadata.name, ['node', '-p', 'process.getuid()']));
  await startPod(SIGNALLER, IDLE, { namespace: OUTSIDE, node: pod.spec.nodeName, hostPid: true, user });
  return () => exec(SIGNALLER, ['node', '/load/signal.js', pod.metadata.uid, signal, '0', 'server.js'], { namespace: OUTSIDE });
}

export const removeSignaller = (): Promise<string> => stopPod(SIGNALLER, OUTSIDE);

/** Runs `body` while the pods of a node are partitioned from all others. */
export async function whilePartitioned(node: string, body: () => Promise<void>): Promise<void> {
  await tellCluster('partition', node);
  try {
    await body();
  } finally {
    await tellCluster('heal', node);
  }
}

/** Marks a node as unschedulable; its pods continue to run. */
export const cordon = (node: string): Promise<string> => kubectl(['cordon', node]);
export const uncordon = (node: string): Promise<string> => kubectl(['uncordon', node]);
