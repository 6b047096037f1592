import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { KubeObject, containersOf, selects } from '../analysis/objects';
import { templateOf } from '../workload';
import { leadsTo, ownObjects, ownRoutes } from './own-routes';

/** A port at which the pods of a foreign workload accept connections. */
export interface ServedPort {
  readonly port: number;
  readonly protocol: 'TCP' | 'UDP';
  /** The kind and the name of an object that points to it from outside of the cluster. */
  readonly publishedBy?: string;
}

const WORKLOAD = /^(CronJob|DaemonSet|Deployment|Job|Pod|Rollout|StatefulSet)$/;

/** Finds the user's own objects around a foreign workload. They can change until the synthesis, so it keeps nothing. */
export class ForeignNeighbours {
  /** `read` renders the workload without the library's additions. */
  public constructor(public readonly object: ApiObject, private readonly read: () => KubeObject) {}

  public get containers(): k8s.Container[] {
    return containersOf(templateOf(this.read())!.spec);
  }

  /** Whether the app has another workload that the library didn't create. */
  public get hasOtherWorkloads(): boolean {
    return ownObjects(this.object, WORKLOAD).some((other) => other !== this.object);
  }

  /** Whether a selector matches the pods. */
  public isSelectedBy(selector: k8s.LabelSelector): boolean {
    return selects(selector, templateOf(this.read())!.metadata?.labels);
  }

  /** Whether a NetworkPolicy of the user isolates the pods already. That of the library then only adds to it. */
  public isIsolated(direction: 'Ingress' | 'Egress'): boolean {
    return this.inNamespace(/^NetworkPolicy$/).some(({ spec = {} }) => this.isSelectedBy(spec.podSelector)
      && (spec.policyTypes ?? ['Ingress', ...spec.egress?.length ? ['Egress'] : []]).includes(direction));
  }

  /** The ports that its Services lead to, and those that its containers declare. */
  public get ports(): ServedPort[] {
    const declared = this.containers.flatMap(({ ports }) => ports ?? []);
    const services = this.inNamespace(/^Service$/).filter(({ spec }) =>
      Object.keys(spec?.selector ?? {}).length > 0 && this.isSelectedBy({ matchLabels: spec.selector }));
    const ofServices = services.flatMap((service): ServedPort[] => (service.spec.ports ?? []).flatMap((one: any) => {
      const { protocol = 'TCP', targetPort = one.port } = one;
      const port = declared.find(({ name }) => name === targetPort)?.containerPort ?? targetPort;
      return typeof port === 'number' ? { port, protocol, publishedBy: this.publisherOf(service, one) } : [];
    }));
    const ofContainers = declared.map(({ containerPort: port, protocol = 'TCP', hostPort }) =>
      ({ port, protocol, publishedBy: hostPort ? `hostPort ${hostPort}` : undefined }) as ServedPort);
    // the last one of a port wins
    const all = [...ofServices, ...ofContainers].sort((a, b) => Number(!b.publishedBy) - Number(!a.publishedBy));
    return [...new Map(all.map((one) => [`${one.port}/${one.protocol}`, one])).values()];
  }

  private publisherOf(service: KubeObject, port: k8s.ServicePort): string | undefined {
    const { metadata: { name }, spec } = service;
    if (['LoadBalancer', 'NodePort'].includes(spec.type) || spec.externalIPs?.length > 0) {
      return `Service ${name}`;
    }
    const route = ownRoutes(this.object).find((one) => leadsTo(one, service, port));
    return route && `${route.kind} ${route.name}`;
  }

  private inNamespace(kind: RegExp): KubeObject[] {
    return ownObjects(this.object, kind)
      .filter(({ metadata }) => metadata.namespace === this.object.metadata.namespace)
      .map((one) => one.toJson());
  }
}
