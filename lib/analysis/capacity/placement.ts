import { Amounts, ClusterShape, DOMAINS, TopologyError, Workload, counted, eligibleNodes } from '../topology';

/** A pod that has no node. */
export interface PendingPod {
  readonly workload: Workload;
  readonly reason: string;
}

/** Limits the time and the memory of the simulation. */
const MAX_PODS = 20_000;

/** A model of the scheduler: it places large pods first, and spreads each workload evenly over zones and nodes. */
export class Placement {
  public static of(workloads: Workload[], cluster: ClusterShape): Placement {
    const pods = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
    if (pods > MAX_PODS) {
      throw new TopologyError(`the manifests have ${counted(pods, 'pod')}, and at most ${MAX_PODS} can be placed: give a part of them`);
    }
    const placement = new Placement(cluster, cluster.nodeZones.map(() => []), new Map(), []);
    for (const workload of [...workloads].sort(largestFirst)) {
      placement.schedule(workload, isDaemon(workload) ? eligibleNodes(workload, cluster).length : workload.replicas);
    }
    return placement;
  }

  public readonly pending: PendingPod[] = [];
  private readonly used: Amounts[];

  private constructor(
    private readonly cluster: ClusterShape,
    /** The pods of each node. */
    public readonly nodes: Workload[][],
    /** The node of each claim that only one node can mount. */
    public readonly attached: Map<string, number>,
    private readonly lost: number[],
  ) {
    this.used = nodes.map((pods) => pods.reduce(withPod, { cpu: 0, memory: 0 }));
  }

  /** Returns the state after nodes are lost, and their pods are replaced. Volumes stay in their zone. */
  public without(lost: number[]): Placement {
    const attached = new Map([...this.attached].filter(([, node]) => !lost.includes(node)));
    const after = new Placement(this.cluster, this.nodes.map((pods, node) => lost.includes(node) ? [] : [...pods]), attached, lost);
    const displaced = lost.flatMap((node) => this.nodes[node]).filter((pod) => !isDaemon(pod));
    after.pending.push(...this.pending);
    for (const workload of [...new Set(displaced)].sort(largestFirst)) {
      const isZonal = workload.volumes.perPod.length > 0 || workload.volumes.shared.some(({ isSingleNode }) => isSingleNode);
      after.schedule(workload, displaced.filter((pod) => pod === workload).length, isZonal ? this.cluster.nodeZones[lost[0]] : undefined);
    }
    return after;
  }

  private schedule(workload: Workload, count: number, volumeZone?: string): void {
    const { nodeZones, nodeSize } = this.cluster;
    const eligible = eligibleNodes(workload, this.cluster);
    const lost = new Set(this.lost);
    const claims = workload.volumes.shared.filter(({ isSingleNode }) => isSingleNode);
    const onNode = this.nodes.map((pods) => pods.filter((pod) => pod === workload).length);
    for (let i = 0; i < count; i++) {
      const inZone = new Map<string, number>();
      onNode.forEach((pods, node) => inZone.set(nodeZones[node], (inZone.get(nodeZones[node]) ?? 0) + pods));
      const peers = { node: (node: number) => onNode[node], zone: (node: number) => inZone.get(nodeZones[node])! };
      // a lost node counts for the skew until its Node object is deleted
      const limits = DOMAINS.map((domain) =>
        workload.spread[domain].isExclusive ? 1 : Math.min(...eligible.map(peers[domain])) + workload.spread[domain].maxSkew);
      const found = narrow(eligible, {
        'no node matches its node selection': (node) => !lost.has(node),
        'no node is left in the zone of its volume': (node) => (volumeZone ?? nodeZones[node]) === nodeZones[node],
        'its claim is mounted on another node': (node) => claims.every(({ id }) => (this.attached.get(id) ?? node) === node),
        'no node satisfies its anti-affinity or spread': (node) => DOMAINS.every((domain, k) => peers[domain](node) < limits[k]),
        'no node has enough CPU': (node) => this.used[node].cpu + workload.requests.cpu <= nodeSize.cpu,
        'no node has enough memory': (node) => this.used[node].memory + workload.requests.memory <= nodeSize.memory,
      });
      if (typeof found === 'string') {
        this.pending.push({ workload, reason: found });
        continue;
      }
      const node = found.reduce((a, b) => (peers.zone(a) - peers.zone(b) || onNode[a] - onNode[b] || this.compareLoad(a, b)) <= 0 ? a : b);
      onNode[node]++;
      this.nodes[node].push(workload);
      this.used[node] = withPod(this.used[node], workload);
      claims.forEach(({ id }) => this.attached.set(id, node));
    }
  }

  private compareLoad(a: number, b: number): number {
    return this.used[a].memory - this.used[b].memory || this.used[a].cpu - this.used[b].cpu || this.nodes[a].length - this.nodes[b].length;
  }
}

const isDaemon = ({ kind }: Workload): boolean => kind === 'DaemonSet';
const withPod = ({ cpu, memory }: Amounts, { requests }: Workload): Amounts => ({ cpu: cpu + requests.cpu, memory: memory + requests.memory });

function largestFirst(a: Workload, b: Workload): number {
  return Number(isDaemon(b)) - Number(isDaemon(a)) || b.requests.memory - a.requests.memory || b.requests.cpu - a.requests.cpu;
}

/** Returns the nodes that pass all filters, or the name of the filter that leaves none. */
function narrow(nodes: number[], filters: { [reason: string]: (node: number) => boolean }): number[] | string {
  let left = nodes;
  for (const [reason, passes] of Object.entries(filters)) {
    left = left.filter(passes);
    if (left.length === 0) {
      return reason;
    }
  }
  return left;
}
