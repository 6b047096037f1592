import { OUTSIDE, list } from './cluster';
import { Ledger, LedgerOptions } from './ledger';
import { startPod, stopPod } from './load';
import { underLoad } from './under-load';
import { spreadMembers } from './volumes';

const nameOn = (node: string): string => `e2e-burner-${node}`;

/**
 * Keeps all CPU cores of all nodes busy by pods with small CPU requests: time budgets have to hold on such nodes too. `E2E_BUSY=0` disables it
 * on a shared machine.
 */
export class BusyNodes {
  static async start(): Promise<BusyNodes> {
    const nodes = process.env.E2E_BUSY === '0' ? [] : (await list('nodes')).filter(({ spec }) => !spec.unschedulable).map(({ metadata }) => metadata.name);
    await Promise.all(nodes.map((node) => startPod(nameOn(node), ['node', '/load/burn.js'], { namespace: OUTSIDE, node, cpu: '10m' })));
    return new BusyNodes(nodes);
  }

  private constructor(private readonly nodes: string[]) {}

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => stopPod(nameOn(node), OUTSIDE)));
  }
}

/** Like `underLoad`, with each member on a node of its own, and all CPU cores busy. */
export function underBusyLoad(options: LedgerOptions): () => Ledger {
  let busyNodes: BusyNodes | undefined;
  return underLoad({
    ...options,
    before: async () => {
      await spreadMembers();
      busyNodes = await BusyNodes.start();
    },
    after: async () => busyNodes?.stop(),
  });
}
