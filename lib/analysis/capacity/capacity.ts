import { Amounts, ClusterShape, Survival, Topology, Workload, eligibleNodes, survivalOf } from '../topology';
import { Placement } from './placement';
import type { Prices } from './prices';
import { Meter, Usage, sumOf } from './usage';

export interface NamedUsage extends Usage {
  readonly name: string;
}

/** The cluster when the pods of lost nodes are replaced where possible. */
export interface Outcome {
  readonly nodes: number;
  readonly running: number;
  /** The requests of the running pods. */
  readonly requests: Amounts;
  /** Only for a known size of nodes. */
  readonly free: Partial<Amounts>;
  readonly pending: { readonly workload: string; readonly pods: number; readonly reason: string }[];
}

/** What manifests need. It is also the JSON output. */
export interface Capacity {
  /** Autoscalers are at their minimum, and no Job runs. */
  readonly total: Usage;
  /** Autoscalers are at their maximum, all Deployments roll out, and all Jobs run. */
  readonly peak: Usage;
  readonly namespaces: (NamedUsage & { readonly peak: Usage })[];
  readonly zones: NamedUsage[];
  /** The items that add up to `total`: workloads, claims and load balancers. */
  readonly items: Item[];
  /** The losses are those that leave the most pods Pending. */
  readonly outcomes: { readonly intact: Outcome; readonly nodeLost: Outcome; readonly zoneLost: Outcome };
  readonly warnings: string[];
}

interface Item extends NamedUsage {
  readonly namespace: string;
  readonly kind: string;
  readonly peak: Usage;
  readonly nodeLost?: Survival;
  readonly zoneLost?: Survival;
}

export function capacityOf(topology: Topology, prices?: Prices): Capacity {
  const { workloads, cluster } = topology;
  const [meter, placement] = [new Meter(prices), Placement.of(workloads, cluster)];
  const items = itemsOf(topology, meter);
  const nodes = [...cluster.nodeZones.keys()];
  const worst = (losses: number[][]): Outcome => losses.map((lost) => outcomeOf(placement.without(lost), nodes.length - lost.length, cluster))
    .reduce((a, b) => (pendingPods(b) - pendingPods(a) || a.nodes - b.nodes) > 0 ? b : a);
  return {
    total: sumOf(items),
    peak: sumOf(items.map(({ peak }) => peak)),
    namespaces: [...new Set(items.map(({ namespace }) => namespace))].sort().map((name) => {
      const own = items.filter(({ namespace }) => namespace === name);
      return { name, ...sumOf(own), peak: sumOf(own.map(({ peak }) => peak)) };
    }),
    zones: zonesOf(topology, placement, meter, items.filter(({ loadBalancers }) => loadBalancers > 0)),
    items,
    outcomes: {
      intact: outcomeOf(placement, nodes.length, cluster),
      nodeLost: worst(nodes.map((node) => [node])),
      zoneLost: worst(cluster.zones.map((zone) => nodes.filter((node) => cluster.nodeZones[node] === zone))),
    },
    warnings: [...warningsOf(topology), ...[...prices ? meter.unpriced : []].map((name) => `the costs lack ${name}: add its price to the table`)],
  };
}

export const pendingPods = ({ pending }: Outcome): number => pending.reduce((sum, { pods }) => sum + pods, 0);

const nameOf = ({ namespace, name }: Pick<Workload, 'namespace' | 'name'>): string => `${namespace}/${name}`;

function itemsOf({ workloads, claims, objects, cluster }: Topology, meter: Meter): Item[] {
  const item = ({ namespace, name }: Pick<Item, 'namespace' | 'name'>, kind: string, usage: Usage, peak = usage): Item =>
    ({ namespace, name, kind, ...usage, peak });
  return [
    ...workloads.map((workload) => {
      const { kind, replicas, maxReplicas, surge } = workload;
      const times = kind === 'DaemonSet' ? eligibleNodes(workload, cluster).length : 1;
      return {
        ...item(workload, kind, meter.pods(workload, times * replicas), meter.pods(workload, times * maxReplicas + surge)),
        nodeLost: survivalOf(workload, 'node', cluster),
        zoneLost: survivalOf(workload, 'zone', cluster),
      };
    }),
    ...claims.map((claim) => item(claim, 'PersistentVolumeClaim', meter.claim(claim))),
    ...objects.ofType('Service').filter(({ spec }) => spec.type === 'LoadBalancer')
      .map(({ metadata }) => item(metadata as Pick<Item, 'namespace' | 'name'>,
        'LoadBalancer', meter.loadBalancer())),
  ];
}

/** Pending pods, load balancers, and claims that are shared or unused are in no zone. */
function zonesOf({ cluster: { zones, nodeZones }, claims }: Topology, placement: Placement, meter: Meter, loadBalancers: Usage[]): NamedUsage[] {
  const counted = new Map<Workload, number>();
  const usage = (pods: Workload[], zone?: string): Usage[] => [
    ...pods.map((pod) => meter.pods(pod, 1, counted.set(pod, (counted.get(pod) ?? -1) + 1).get(pod))),
    ...claims.filter(({ id }) => nodeZones[placement.attached.get(id) ?? -1] === zone).map((claim) => meter.claim(claim)),
  ];
  const rest = [...usage(placement.pending.map(({ workload }) => workload)), ...loadBalancers];
  return [
    ...zones.map((name) => ({ name, ...sumOf(usage(placement.nodes.filter((_, node) => nodeZones[node] === name).flat(), name)) })),
    ...rest.length > 0 ? [{ name: '(no zone)', ...sumOf(rest) }] : [],
  ];
}

function outcomeOf(placement: Placement, nodes: number, { nodeSize }: ClusterShape): Outcome {
  const pods = placement.nodes.flat();
  const requested = (resource: keyof Amounts) => pods.reduce((sum, { requests }) => sum + requests[resource], 0);
  const free = (resource: keyof Amounts) => nodeSize[resource] === Infinity ? undefined : nodes * nodeSize[resource] - requested(resource);
  const pending = new Map<string, Outcome['pending'][0]>();
  for (const { workload, reason } of placement.pending) {
    pending.set(workload.id + reason, { workload: nameOf(workload), pods: 1 + (pending.get(workload.id + reason)?.pods ?? 0), reason });
  }
  return {
    nodes,
    running: pods.length,
    requests: { cpu: requested('cpu'), memory: requested('memory') },
    free: { cpu: free('cpu'), memory: free('memory') },
    pending: [...pending.values()],
  };
}

function warningsOf({ warnings, workloads, claims }: Topology): string[] {
  const listed = (text: string, names: string[]) => names.length > 0 ? [`${text}: ${names.join(', ')}`] : [];
  return [
    ...warnings,
    ...listed('missing requests of CPU or memory count as 0', workloads.filter(({ requests }) => !requests.cpu || !requests.memory).map(nameOf)),
    ...listed('claims whose size isn\'t in the manifests count as 0', claims.filter(({ bytes }) => bytes === undefined).map(nameOf)),
  ];
}
