import { ClusterShape, eligibleNodes } from './cluster-shape';
import type { Domain } from './spread';
import { counted } from './wording';
import type { Workload } from './workload';

/** `survives`: the scheduler enforces a spread that leaves enough pods. `survives if spread`: an even spread does, but isn't enforced. */
export type Verdict = 'survives' | 'survives if spread' | 'down' | 'unknown';

/** The state of a workload right after a loss, before any pod is replaced. */
export interface Survival {
  readonly verdict: Verdict;
  readonly reason: string;
}

/** Judges the loss of the node or zone that has the most pods. Jobs, DaemonSets and workloads without pods have no result. */
export function survivalOf(workload: Workload, domain: Domain, cluster: ClusterShape): Survival | undefined {
  const { replicas, spread, volumes, replication = { needed: 1 } } = workload;
  if (replicas === 0 || workload.kind === 'DaemonSet') {
    return undefined;
  }
  const nodes = eligibleNodes(workload, cluster);
  const domains = { node: nodes.length, zone: new Set(nodes.map((node) => cluster.nodeZones[node])).size };
  const claim = volumes.shared.find(({ isSingleNode }) => isSingleNode);
  if (nodes.length === 0 || claim) {
    return { verdict: 'down', reason: claim ? `only one node can mount the claim ${claim.name}` : 'the cluster has none of its zones' };
  }
  const running = Math.min(replicas, spread.node.isExclusive ? domains.node : replicas, spread.zone.isExclusive ? domains.zone : replicas);
  const { needed } = replication;
  const left = running - Math.ceil(running / domains[domain]);
  const remain = (count: number) => `${count} of ${counted(replicas, 'pod')} left${needed! > 1 ? `, ${needed} needed` : ''}`;
  if (left < (needed ?? 1)) {
    return { verdict: 'down', reason: remain(left) };
  }
  if (needed === undefined) {
    return { verdict: 'unknown', reason: `${remain(left)}, replication unknown` };
  }
  // a node is in one zone, so a limit for zones is one for nodes too
  const mostIn = (one: Domain) => spread[one].isExclusive ? 1 : mostWithSkew(running, domains[one], spread[one].maxSkew);
  const certain = running - Math.min(mostIn(domain), mostIn('zone'));
  return certain >= needed
    ? { verdict: 'survives', reason: remain(certain) }
    : { verdict: 'survives if spread', reason: `${remain(left)}, ${spread[domain].hasRule ? 'not enforced' : 'no spread rule'}` };
}

function mostWithSkew(pods: number, domains: number, maxSkew: number): number {
  return Math.floor((pods + (domains - 1) * Math.min(maxSkew, pods)) / domains);
}
