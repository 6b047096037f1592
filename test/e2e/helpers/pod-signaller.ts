import { KubeObject, OUTSIDE, exec } from './cluster';
import { IDLE, startPod, stopPod } from './load';

/** Delay until the signal, so that `kubectl exec` has started on all nodes. */
export const STRIKE_MS = 2500;

/** The only writable folder of a signalling pod is its shared memory. */
const REPORT = '/dev/shm/signal.json';

const nameOn = (node: string): string => `e2e-killer-${node}`;

const userOf = (pod: KubeObject): number => pod.spec.securityContext.runAsUser;

/** Options of a signal. */
interface SignalOptions {
  readonly signal?: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT';
  readonly later?: number;
  /** Only processes with this word in their command. */
  readonly word?: string;
}

/**
 * Sends a signal to all processes of pods, on all nodes at the same time, from pods with the host's PID namespace. After SIGKILL, no program can
 * clean up. (After a force deletion it can: processes get SIGTERM, and Patroni releases the leader lock.)
 */
export class PodSignaller {
  static async prepare(pods: KubeObject[]): Promise<PodSignaller> {
    const endpoints = new Map(pods.map((pod) => [pod.spec.nodeName as string, userOf(pod)]));
    await Promise.all([...endpoints].map(([node, user]) => startPod(nameOn(node), IDLE, { namespace: OUTSIDE, node, hostPid: true, user })));
    return new PodSignaller([...endpoints.keys()]);
  }

  private constructor(private readonly nodes: string[]) {}

  /** Sends the signal, after `later` more seconds; returns when, in milliseconds. */
  async send(pods: KubeObject[], { signal = 'SIGKILL', later = 0, word = '' }: SignalOptions = {}): Promise<number> {
    const at = String(Date.now() + STRIKE_MS + later * 1000);
    const signalled = await Promise.all(pods.map(async (pod) => JSON.parse(
      await exec(nameOn(pod.spec.nodeName), ['node', '/load/signal.js', pod.metadata.uid, signal, at, word], { namespace: OUTSIDE }))));
    return Math.min(...signalled.map(({ at: moment }) => moment));
  }

  /**
   * Arranges a SIGKILL in `seconds`, which needs no API server by then: `kubectl exec` ends without output or error after a minute of silence.
   * Returns a function that reads how many processes were killed.
   */
  async killLater({ metadata, spec }: KubeObject, seconds: number): Promise<() => Promise<number>> {
    const run = (...command: string[]): Promise<string> => exec(nameOn(spec.nodeName), command, { namespace: OUTSIDE });
    const at = String(Date.now() + STRIKE_MS + seconds * 1000);
    await run('sh', '-c', `node /load/signal.js "$@" > ${REPORT} 2>&1 &`, 'sh', metadata.uid, 'SIGKILL', at);
    return async () => JSON.parse(await run('cat', REPORT)).processes;
  }

  async remove(): Promise<void> {
    await Promise.all(this.nodes.map((node) => stopPod(nameOn(node), OUTSIDE)));
  }
}
