import type { Amounts } from './pod-resources';
import { TopologyError, counted } from './wording';
import type { Workload } from './workload';

/** What the user knows about the cluster. */
export interface ClusterOptions {
  /** The number of zones, or their names. */
  readonly zones?: number | string[];
  readonly nodes?: number;
  /** The allocatable resources of each node. */
  readonly nodeSize?: Partial<Amounts>;
}

/** A cluster of equal nodes, which are spread evenly over its zones. */
export interface ClusterShape {
  readonly zones: string[];
  /** The zone of each node. */
  readonly nodeZones: string[];
  /** Infinity if it is unknown. */
  readonly nodeSize: Amounts;
}

export const MAX_NODES = 1000;
const DEFAULT_ZONES = 3;

/** By default, a cluster has three zones, and as few nodes as the anti-affinity of its workloads allows. */
export function clusterShape(workloads: Workload[], { zones: given, nodes, nodeSize }: ClusterOptions): ClusterShape {
  const named = [...new Set(workloads.flatMap(({ spread }) => spread.zone.only ?? []))].sort();
  const zones = Array.isArray(given) ? given : zoneNames(named, given ?? Math.min(nodes ?? MAX_NODES, Math.max(DEFAULT_ZONES, named.length)));
  if (nodes !== undefined && nodes < zones.length) {
    throw new TopologyError(`${counted(nodes, 'node')} can't be in ${zones.length} zones: give more nodes, or fewer zones`);
  }
  const perZone = workloads.filter(({ spread }) => spread.node.isExclusive)
    .reduce((most, { replicas, spread }) => Math.max(most, Math.ceil(replicas / (spread.zone.only ?? zones).length)), 1);
  return {
    zones,
    nodeZones: Array.from({ length: nodes ?? Math.min(MAX_NODES, perZone * zones.length) }, (_, i) => zones[i % zones.length]),
    nodeSize: { cpu: nodeSize?.cpu ?? Infinity, memory: nodeSize?.memory ?? Infinity },
  };
}

function zoneNames(named: string[], count: number): string[] {
  return [...new Set([...named, ...Array.from({ length: count }, (_, i) => `zone-${i + 1}`)])].slice(0, count);
}

export const describeCluster = ({ zones, nodeZones }: ClusterShape): string => `${counted(nodeZones.length, 'node')} in ${counted(zones.length, 'zone')}`;

/** Returns the indexes of the nodes on which a workload may run. */
export function eligibleNodes({ spread }: Workload, { nodeZones }: ClusterShape): number[] {
  return [...nodeZones.keys()].filter((node) => spread.zone.only?.includes(nodeZones[node]) ?? true).slice(0, spread.node.only?.length);
}
