import type { Construct } from 'constructs';
import { millicores } from '../../core';
import { SERVICE_MESH } from '../../pod/network';
import { PROXIED_HOSTS } from '../connector';
import type { ProgramPodProps } from '../program-pod';

/** Labels and annotations of pods that make Istio, Linkerd, Vault, Dapr and OpenTelemetry add a container. */
const INJECTS = /\/(agent-)?inject$|^dapr\.io\/enabled$/;

/**
 * Returns the containers whose utilization an autoscaler measures, or undefined if the main container is alone. The
 * requests of a sidecar would distort the utilization of the pod, and one without requests stops the autoscaler.
 * A sidecar with at least the CPU request of the main container may do the work, so it is measured too. Call the result
 * at synthesis, because `connectTo` can add a sidecar.
 */
export function measuredContainers(scope: Construct, pods: ProgramPodProps): () => string[] | undefined {
  const { container, helpers = [], labels, podAnnotations } = pods;
  const sidecars = helpers.filter(({ role }) => role === 'sidecar');
  const hasProxy = SERVICE_MESH.of(scope)?._resolved.sidecar !== undefined;
  if (hasProxy) {
    SERVICE_MESH.note(scope, 'autoscaled container', container.name);
  }
  const isInjected = Object.entries({ ...labels.pod, ...podAnnotations })
    .some(([key, value]) => INJECTS.test(key) && !['false', 'disabled'].includes(value));
  const busy = sidecars.filter(({ resources }) => millicores(resources.cpu) >= millicores(container.resources.cpu));
  return () => hasProxy || isInjected || sidecars.length > 0 || PROXIED_HOSTS.has(scope) ? [container, ...busy].map(({ name }) => name) : undefined;
}
