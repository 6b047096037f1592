import { Capacity, NamedUsage, Outcome, pendingPods } from '../../../analysis/capacity';
import { ClusterShape, describeCluster, formatBytes } from '../../../analysis/topology';
import type { Table } from '../../terminal';

const cores = (millicores: number): string => String(millicores / 1000);
/** Prices for an hour need more than two decimals. */
const money = (cost: number): string => cost.toFixed(cost > 0 && cost < 0.1 ? 4 : 2);

/** Returns the tables that have rows. With a `unit`, they have costs. */
export function capacityTables(capacity: Capacity, cluster: ClusterShape, unit?: string): Table[] {
  const { total, peak, namespaces, zones, items, outcomes, warnings } = capacity;
  const states = Object.entries({ 'no loss': outcomes.intact, 'node lost': outcomes.nodeLost, 'zone lost': outcomes.zoneLost });
  const used = items.filter(({ pods, volumes, loadBalancers }) => pods + volumes + loadBalancers > 0);
  const isUnlimited = peak.podsWithoutCpuLimit + peak.podsWithoutMemoryLimit > 0;
  return [{
    ...usageTable('Namespaces', [...namespaces, { ...total, name: '(total)' }, { ...peak, name: '(peak)' }], unit),
    note: `Peak: autoscalers at their maximum, during rolling updates, with all Jobs.${isUnlimited ? ' A + marks sums with pods that have no limit.' : ''}`,
  },
  usageTable(`Zones, with an even spread over ${describeCluster(cluster)}`, zones, unit),
  usageTable('Workloads', used.map((item) => ({ ...item, name: `${item.namespace}/${item.name}${item.pods > 0 ? '' : ` (${item.kind})`}` })), unit),
  {
    title: 'Right after a loss',
    rows: [['workload', 'node lost', 'zone lost'], ...items.filter(({ nodeLost }) => nodeLost).map(({ namespace, name, nodeLost, zoneLost }) =>
      [`${namespace}/${name}`, ...[nodeLost!, zoneLost!].map(({ verdict, reason }) => `${verdict}: ${reason}`)])],
  }, {
    title: 'After pods are replaced, in the worst case',
    numbersFrom: 1,
    rows: [['state', 'nodes', 'running', 'Pending', 'CPU', 'free', 'memory', 'free'], ...states.map(outcomeRow)],
    note: Object.values(cluster.nodeSize).includes(Infinity) ? 'Nodes are unlimited without --node-cpu and --node-memory.' : undefined,
  }, {
    title: 'Pending pods',
    rows: [['state', 'workload', 'pods', 'reason'],
      ...states.flatMap(([state, { pending }]) => pending.map(({ workload, pods, reason }) => [state, workload, String(pods), reason]))],
  }, {
    title: 'Warnings',
    rows: [[''], ...warnings.map((warning) => [warning])],
  }].filter(({ rows }) => rows.length > 1);
}

function usageTable(title: string, usages: NamedUsage[], unit?: string): Table {
  const limit = (text: string, unlimited: number) => unlimited === 0 ? text : text === '0' ? 'none' : `${text}+`;
  const rows = [['name', 'pods', 'members', 'CPU', 'limit', 'memory', 'limit', 'volumes', 'storage', unit ?? ''], ...usages.map((one) => [
    one.name, String(one.pods), String(one.members),
    cores(one.cpuRequests), limit(cores(one.cpuLimits), one.podsWithoutCpuLimit),
    formatBytes(one.memoryRequests), limit(formatBytes(one.memoryLimits), one.podsWithoutMemoryLimit),
    String(one.volumes), formatBytes(one.storage), money(one.cost),
  ])];
  return { title, numbersFrom: 1, rows: unit === undefined ? rows.map((row) => row.slice(0, -1)) : rows };
}

function outcomeRow([state, outcome]: [string, Outcome]): string[] {
  const { nodes, running, requests, free } = outcome;
  return [
    state, String(nodes), String(running), String(pendingPods(outcome)),
    cores(requests.cpu), free.cpu === undefined ? '?' : cores(free.cpu),
    formatBytes(requests.memory), free.memory === undefined ? '?' : formatBytes(free.memory),
  ];
}
