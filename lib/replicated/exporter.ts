import { Construct } from 'constructs';
import type { Labels } from '../core';
import type { Files } from '../pod/config';
import type { StatelessWorkload } from '../workload';
import type { Cluster } from './cluster';

const NAME = 'exporter';
const PORT = { name: NAME, port: 9187 };

/** The controller whose pod runs the exporter. */
interface ExporterHost {
  readonly name: string;
  readonly labels: Labels;
  readonly workload: StatelessWorkload;
  /** The mount path of its programs. */
  readonly path: string;
  readonly configFile: string;
}

/** Returns the programs of the engine's exporter, if the cluster has `metrics`. */
export function exporterPrograms({ metrics, spec }: Cluster): Files | undefined {
  return metrics && spec.metrics?.exporter;
}

/** Adds the exporter and its PodMonitor. In the members' pods, adding it would restart them, and its crash would make them unready. */
export function addExporter(scope: Construct, cluster: Cluster, { name, labels, workload, path, configFile }: ExporterHost): void {
  const { metrics, tools, controllerResources } = cluster;
  if (exporterPrograms(cluster) === undefined) {
    return;
  }
  workload.pod.addHelper({
    name: NAME,
    role: 'sidecar',
    sharesAll: true,
    image: tools.image,
    command: [...tools.interpreter, `${path}/exporter.py`, `${path}/${configFile}`, String(PORT.port)],
    ports: [{ ...PORT, servicePort: PORT.port, protocol: 'TCP', internal: true }],
    resources: controllerResources,
    mounts: [],
  });
  const target = { name: `${name}-${NAME}`, labels, ports: [PORT], networkPolicy: workload.networkPolicy, honorLabels: true };
  metrics!._emitFor(new Construct(scope, 'Exporter'), target, []);
}
