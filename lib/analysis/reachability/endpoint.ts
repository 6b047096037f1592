import { podTemplateOf } from '../objects';
import { LabelSet, itemsOf } from './selector';

/** A destination port. */
export interface EndpointPort {
  readonly port: number;
  /** Defaults to TCP. */
  readonly protocol?: string;
  readonly name?: string;
  /** Whether a native sidecar declares it. */
  readonly isOfSidecar?: boolean;
}

/** One end of a connection: a pod if it has a namespace, otherwise a node or a host outside the cluster. */
export interface Endpoint {
  /** The same in all revisions: `shop/Deployment/api`, `10.0.0.0/8`, `pay.example.com`. */
  readonly id: string;
  readonly namespace?: string;
  readonly labels?: LabelSet;
  /** Labels of the namespace, in addition to those in the manifests. */
  readonly namespaceLabels?: LabelSet;
  /** The container ports. */
  readonly ports?: EndpointPort[];
  readonly address?: string;
  readonly hostName?: string;
  /** Cilium's entities for a node: `host` (that of the pod at the other end), `remote-node`, `kube-apiserver`. */
  readonly entities?: string[];
  /** The workload, if it is in the manifests. */
  readonly manifest?: any;
}

/** Returns one pod for each workload. */
export function podsOf(manifests: readonly any[], defaultNamespace: string): Endpoint[] {
  return manifests.filter((manifest) => podTemplateOf(manifest) !== undefined).map((manifest) => {
    const { metadata, spec } = podTemplateOf(manifest)!;
    const namespace = manifest.metadata?.namespace ?? defaultNamespace;
    const sidecars = itemsOf(spec?.initContainers).filter(({ restartPolicy }) => restartPolicy === 'Always');
    const ports = [...portsOf(spec?.containers), ...portsOf(sidecars).map((port) => ({ ...port, isOfSidecar: true }))];
    return { id: `${namespace}/${manifest.kind}/${manifest.metadata?.name}`, namespace, labels: metadata?.labels ?? {}, ports, manifest };
  });
}

function portsOf(containers: unknown): EndpointPort[] {
  return itemsOf(containers).flatMap((container) => itemsOf(container.ports))
    .map(({ containerPort, protocol, name }) => ({ port: containerPort, protocol: protocol ?? 'TCP', name }));
}
