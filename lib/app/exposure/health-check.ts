import type { ApiObject } from 'cdk8s';
import { Check, Slot } from '../../core';
import { fieldsOf } from '../../core/manifest';
import type { ContainerPort, Probe } from '../../pod';

/** A readiness probe that a cloud load balancer can repeat. These ignore the readiness of pods, and by default request `/`. */
export interface HealthCheck {
  readonly protocol: 'HTTP' | 'HTTPS' | 'GRPC';
  /** The container port. */
  readonly port: number;
  /** Whether it is the port that gets the requests. */
  readonly isServingPort: boolean;
  readonly path?: string;
  readonly grpcService?: string;
  /** The request headers, with names in lower case. */
  readonly headers: { [name: string]: string };
}

const READINESS = new Slot<{ readonly probe: Probe; readonly ports: ContainerPort[] }>('readiness');

/** Records the readiness probe of the pods behind a Service. */
export function recordReadiness(service: ApiObject | undefined, probe: Probe | undefined, ports: ContainerPort[]): void {
  if (service !== undefined && probe !== undefined) {
    READINESS.set(service, { probe, ports });
  }
}

/** Returns the health check of a Service. A probe of a port that the Service doesn't publish isn't used: it would open that port. */
export function healthCheckOf(service: ApiObject, servingPort: number): HealthCheck | undefined {
  const { probe, ports = [] } = READINESS.get(service) ?? {};
  const { httpGet, grpc } = probe?._render(new Check(service), 'readiness', ports) ?? {};
  const probed = ports.find((port) => isNamedBy(port, grpc?.port ?? httpGet?.port.value));
  if (probed === undefined || !fieldsOf(service).spec.ports.some(({ targetPort }: any) => isNamedBy(probed, targetPort))) {
    return undefined;
  }
  return {
    protocol: grpc !== undefined ? 'GRPC' : httpGet?.scheme === 'HTTPS' ? 'HTTPS' : 'HTTP',
    port: probed.port,
    isServingPort: probed.port === servingPort,
    path: httpGet?.path,
    grpcService: grpc?.service,
    headers: Object.fromEntries((httpGet?.httpHeaders ?? []).map(({ name, value }) => [name.toLowerCase(), value])),
  };
}

function isNamedBy({ name, port }: ContainerPort, reference: unknown): boolean {
  return reference === name || reference === port;
}
