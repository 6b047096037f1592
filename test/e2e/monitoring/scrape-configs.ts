import type { KubeObject } from '../helpers/cluster';

/** Returns the job for a PodMonitor. Debian's Prometheus can't discover pods, so it reads its targets from a file. */
export function podJob({ metadata: { namespace, name }, spec }: any, file: string): object {
  const [{ path, interval, honorLabels }] = spec.podMetricsEndpoints;
  return {
    job_name: `${namespace}/${name}`,
    metrics_path: path,
    scrape_interval: interval,
    honor_labels: honorLabels,
    file_sd_configs: [{ files: [file] }],
  };
}

/** Returns the targets of a PodMonitor among the pods of its namespace, with the labels that the operator adds. */
export function targetsOf({ metadata: { namespace }, spec: monitor }: any, pods: KubeObject[]): object[] {
  const isSelected = ({ metadata, status }: KubeObject) => status.podIP && !/Failed|Succeeded/.test(status.phase)
    && Object.entries(monitor.selector.matchLabels).every(([label, value]) => metadata.labels?.[label] === value);
  return pods.filter(isSelected).flatMap(({ metadata: { name: pod }, spec, status }) =>
    [...spec.containers, ...spec.initContainers ?? []].flatMap(({ name: container, ports = [] }) => {
      const port = ports.find(({ name }: any) => name === monitor.podMetricsEndpoints[0].port);
      const labels = { namespace, pod, container };
      return port ? [{ targets: [`${status.podIP}:${port.containerPort}`], labels }] : [];
    }));
}

/** Returns a job that keeps only the metrics of volumes and claims. */
export function volumeJob(name: string, address: string, path = '/metrics'): object {
  return {
    job_name: name,
    metrics_path: path,
    static_configs: [{ targets: [address] }],
    metric_relabel_configs: [
      { action: 'keep', source_labels: ['__name__'], regex: '(kubelet_volume_stats|kube_persistentvolumeclaim)_.*' },
    ],
  };
}
