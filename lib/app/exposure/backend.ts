import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Slot, digest } from '../../core';
import { emit, fieldsOf, isInTree } from '../../core/manifest';
import { Peer, meshProtocol } from '../../pod/network';
import { AppProtocol, usesTls } from '../../pod';
import { Annotations } from './annotations';
import { Cloud, Draining, useDraining } from './cloud-rollout';
import type { Exposed } from './exposed';
import { HealthCheck, healthCheckOf } from './health-check';
import { backendPort, serviceName } from './service';

/** Settings that a controller reads from the Service, or from objects that refer to it. */
interface ServiceSettings {
  /** The controller, as the prefix of its annotations. */
  readonly reader: string;
  /** Everything that `apply` depends on. Exposures with equal values can share a Service. */
  readonly values: unknown;
  /** The `appProtocol` that the controller needs. Defaults to that of the port. */
  readonly appProtocol?: string;
  apply(annotations: Annotations): void;
}

/** The first exposure that configured a Service for a controller. */
interface Use {
  readonly scope: Construct;
  readonly values: string;
  /** The annotations of the Service before that. */
  readonly given: { [key: string]: string };
}

const USES = new Slot<Map<string, Use>>('service-uses');
const MAX_SERVICE_NAME = 63;

/** The Service and the port that an Ingress or a route forwards to. */
export class Backend {
  public readonly check: Check;
  public readonly port: number;
  public readonly appProtocol: AppProtocol;
  /** The name of the Service. `configure()` can change it. */
  public service: string;

  /** `name` and `kind` are those of the Ingress or the route. */
  public constructor(
    public readonly scope: Construct, private readonly app: Exposed, public readonly name: string, private readonly kind: string,
    public readonly peer: Peer,
  ) {
    this.check = new Check(scope);
    this.port = app.service.port;
    this.appProtocol = app.service.appProtocol;
    this.service = serviceName(app.name, app.service);
    app.networkPolicy._allow('from', peer, [app.service.target]);
  }

  public get hasTls(): boolean {
    return usesTls(this.appProtocol);
  }

  /** Whether the port needs HTTP/2 without TLS. */
  public get isH2c(): boolean {
    return this.appProtocol === AppProtocol.H2C || this.appProtocol === AppProtocol.GRPC;
  }

  /** The name of the Service's port. */
  public get portName(): string | undefined {
    return this.servicePort.name;
  }

  /** The session affinity of the Service. Controllers connect to the pods directly, so it has no effect on their requests. */
  public get stickySeconds(): number | undefined {
    return fieldsOf(this.app.serviceObject).spec.sessionAffinityConfig?.clientIP?.timeoutSeconds;
  }

  /** Whether the app's Service has an annotation. */
  public isAnnotated(key: string): boolean {
    return this.app.serviceObject.toJson().metadata.annotations?.[key] !== undefined;
  }

  public get ingressBackend(): k8s.IngressBackend {
    return { service: { name: this.service, port: backendPort(this.app.service) } };
  }

  /** Returns the readiness probe if the load balancer can repeat it, and opens its port to the load balancer. */
  public useHealthCheck(protocols: HealthCheck['protocol'][], headers: string[] = []): HealthCheck | undefined {
    const health = healthCheckOf(this.app.serviceObject, this.app.service.target.port);
    if (health === undefined || !protocols.includes(health.protocol) || Object.keys(health.headers).some((name) => !headers.includes(name))) {
      return undefined;
    }
    if (!health.isServingPort) {
      this.app.networkPolicy.allowFrom(this.peer, [health.port]);
    }
    return health;
  }

  /** Adapts the shutdown of the pods to the load balancer of a cloud. */
  public useDraining(cloud: Cloud): Draining | undefined {
    return useDraining(this.scope, this.app.networkPolicy, cloud);
  }

  /** Applies settings to the app's Service. If they conflict with its `appProtocol` or with another exposure, this one gets a Service of its own. */
  public configure({ reader, values, appProtocol = this.appProtocol, apply }: ServiceSettings): void {
    const shared = this.app.serviceObject;
    const uses = USES.get(shared) ?? new Map<string, Use>();
    const first = uses.get(reader);
    const given: Use['given'] = first?.given ?? shared.toJson().metadata.annotations ?? {};
    const isSeparate = appProtocol !== this.appProtocol || (first !== undefined && first.values !== digest([values]));
    if (!isSeparate) {
      if (first !== undefined && isInTree(first.scope)) {
        return;
      }
      USES.set(shared, uses.set(reader, { scope: this.scope, values: digest([values]), given }));
    }
    const service = isSeparate ? this.emitService(appProtocol) : shared;
    const annotations = new Annotations(this.check, Object.fromEntries(Object.entries(given).filter(([key]) => key.includes(reader))));
    apply(annotations);
    Object.entries(isSeparate ? annotations.all : annotations.added).forEach(([key, value]) => service.metadata.addAnnotation(key, value));
  }

  /** Creates an object with the labels of the app, such as a custom resource of the controller. */
  public emit(apiVersion: string, kind: string, name: string, spec: object, annotations?: { [key: string]: string }): ApiObject {
    const id = `${kind}-${name}`;
    this.check.that(this.scope.node.tryFindChild(id) === undefined, `expose: a second ${kind} is called '${name}': give one of the exposures another name`);
    const metadata = { name, labels: this.app.labels.all, annotations };
    return emit<{ spec: object }>(this.scope, id, { GVK: { apiVersion, kind } }, { metadata, props: { spec } });
  }

  private get servicePort(): k8s.ServicePort {
    const { protocol = 'TCP' } = this.app.service.target;
    return fieldsOf(this.app.serviceObject).spec.ports.find((one: k8s.ServicePort) => one.port === this.port && one.protocol === protocol) ?? {};
  }

  private emitService(appProtocol: string): ApiObject {
    const name = `${this.name}-${this.kind.toLowerCase()}`;
    const suffix = `-${digest(name)}`;
    this.service = name.length <= MAX_SERVICE_NAME ? name : `${name.slice(0, MAX_SERVICE_NAME - suffix.length)}${suffix}`;
    const { selector, ipFamilyPolicy } = fieldsOf(this.app.serviceObject).spec;
    const ports = [{ ...this.servicePort, appProtocol: meshProtocol(this.scope, appProtocol) }];
    return this.emit('v1', 'Service', this.service, { type: 'ClusterIP', ipFamilyPolicy, selector, ports });
  }
}
