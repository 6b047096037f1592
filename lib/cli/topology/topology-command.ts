import { parseQuantity } from '../../analysis/objects';
import { ClusterOptions, MAX_NODES, Topology, TopologyError, topologyOf } from '../../analysis/topology';
import { manifestsOf } from '../cluster';
import { SOURCES_HELP } from '../manifests';
import { Command, ExitCode, InputError, Invocation, STAGE_OPTIONS } from '../terminal';

/** Returns a command that reads manifests and the shape of a cluster, and prints what `report` returns. */
export function topologyCommand(options: Command['options'], report: (topology: Topology, invocation: Invocation) => string): Command {
  return {
    usage: ['[SOURCE...]'],
    details: `${SOURCES_HELP} The default is the stage, or dist.`,
    options: {
      ...options,
      zones: { value: 'ZONES', description: 'The number of zones, or their names with commas (3 by default)' },
      nodes: { value: 'NUMBER', description: 'The number of nodes (by default, as few as the zones and anti-affinity allow)' },
      namespace: { value: 'NAME', short: 'n', default: 'default', description: 'The namespace of objects without one' },
      ...STAGE_OPTIONS,
    },
    async run(invocation) {
      const { options: given, print } = invocation;
      const cluster = clusterOptions(given);
      const objects = (await manifestsOf(invocation)).flatMap((manifests) => manifests.objects);
      try {
        print(report(topologyOf(objects, cluster, given.namespace), invocation));
      } catch (error) {
        throw error instanceof TopologyError ? new InputError(error.message) : error;
      }
      return ExitCode.OK;
    },
  };
}

function clusterOptions({ zones, nodes, 'node-cpu': cpu, 'node-memory': memory }: Invocation['options']): ClusterOptions {
  return {
    zones: zones && (/^[-+.\d]+$/.test(zones) ? count('zones', zones) : zoneNames(zones)),
    nodes: nodes && count('nodes', nodes),
    nodeSize: { cpu: cpu && Math.round(1000 * quantity('node-cpu', cpu, '1m', '3900m')), memory: memory && quantity('node-memory', memory, '1Mi', '14Gi') },
  };
}

function count(option: string, value: string): number {
  if (!/^[1-9]\d*$/.test(value) || Number(value) > MAX_NODES) {
    throw new InputError(`--${option} must be a whole number from 1 to ${MAX_NODES}, got '${value}'`);
  }
  return Number(value);
}

function zoneNames(value: string): string[] {
  const names = value.split(',').map((name) => name.trim());
  if (names.includes('') || new Set(names).size < names.length) {
    throw new InputError(`--zones has an empty or repeated name, got '${value}': name each zone once`);
  }
  return names;
}

function quantity(option: string, value: string, minimum: string, example: string): number {
  const amount = parseQuantity(value) ?? 0;
  if (amount < parseQuantity(minimum)!) {
    throw new InputError(`--${option} must be a quantity of at least ${minimum}, got '${value}': use one such as ${example}`);
  }
  return amount;
}
