import { Construct } from 'constructs';
import type { Files } from '../pod/config';
import type { StatelessWorkload, ToolPod } from '../workload';
import type { Cluster } from './cluster';

const NAME = 'exporter';
const PORT = { name: NAME, port: 9187 };

/** Returns the programs of the engine's exporter, if the cluster has `metrics`. */
export function exporterPrograms({ metrics, spec }: Cluster): Files | undefined {
  return metrics && spec.metrics?.exporter;
}

/** Adds the exporter and its PodMonitor. In the members' pods, adding it would restart them, and its crash would make them unready. */
export function addExporter(scope: Construct, cluster: Cluster, workload: StatelessWorkload, tool: ToolPod, configFile: string): void {
  const { metrics, controllerResources } = cluster;
  const { name, labels } = tool.props;
  if (exporterPrograms(cluster) === undefined) {
    return;
  }
  workload.pod.addHelper({
    ...tool.container('exporter.py', `${tool.path}/${configFile}`, String(PORT.port)),
    name: NAME,
    role: 'sidecar',
    sharesAll: true,
    ports: [{ ...PORT, servicePort: PORT.port, protocol: 'TCP', internal: true }],
    resources: controllerResources,
    mounts: [],
  });
  const target = { name: `${name}-${NAME}`, labels, ports: [PORT], networkPolicy: workload.networkPolicy, honorLabels: true };
  metrics!._emitFor(new Construct(scope, 'Exporter'), target, []);
}
