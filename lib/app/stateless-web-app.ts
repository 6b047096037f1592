import { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, Labels, attempt, checkScope, quote, warn } from '../core';
import {
  DELAY_STOP, Expose, ResolvedService, ServiceOptions, emitHeadlessService, emitService, recordReadiness, resolveService, serviceName,
} from './exposure';
import { ConnectOptions, Connection, IConnectable, NetworkPolicy } from '../pod/network';
import { AppProtocol, ContainerKind, Health, PRE_STOP_SLEEP, Port, ResolvedHealth, ResolvedPort, resolvePorts } from '../pod';
import {
  AdoptedWebApp, Autoscaling, EventScaling, IWorkload, Metrics, ResolvedRollout, ResolvedScale, Rollout, StatelessWorkload, VerticalScaling,
  checkAdoptedService, checkAppMetrics, checkVerticalScaling, connectionTo, emitAutoscaler, emitEventScaling, emitVerticalScaling, resolveRollout,
  resolveScale, scaleExemptions,
} from '../workload';
import { warnOfDefaultProbes } from './known-images';
import { checkOwnRoutes } from './own-routes';
import { Program } from './program';
import type { ProgramProps } from './program-props';

/** Props of a `StatelessWebApp`. */
export interface StatelessWebAppProps extends ProgramProps {
  /** The port that the app listens on (`containerPort`). The Service forwards to it, by default from port 80. */
  readonly port: number;

  /**
   * Additional container ports.
   *
   * @default - none
   */
  readonly ports?: Port[];

  /**
   * Settings of the Service, such as its port, annotations and `sessionAffinity`.
   *
   * @default - a ClusterIP Service with port 80
   */
  readonly service?: ServiceOptions;

  /**
   * Health checks: `readinessProbe`, `livenessProbe` and `startupProbe`.
   *
   * @default - Health.http('/readyz', '/healthz'); Health.tcp() with `AppProtocol.TCP`
   */
  readonly health?: Health;

  /**
   * The `strategy` of the Deployment: a rolling update, or `Recreate`.
   *
   * @default - Rollout.rolling()
   */
  readonly rollout?: Rollout;

  /**
   * The number of pods. Leave it out with `autoscaling`. With 0, the app is scaled to zero and serves no requests.
   *
   * @default - 2, to survive the loss of a node; 1 in `Stage.DEVELOPMENT`, 3 in `Stage.PRODUCTION`
   */
  readonly replicas?: number;

  /**
   * Scales the pods by their load, with a HorizontalPodAutoscaler (HPA).
   *
   * @default - a fixed number of pods
   */
  readonly autoscaling?: Autoscaling;

  /**
   * How many pods may be evicted at the same time, as in a node drain (PodDisruptionBudget, PDB). With several pods, it must be
   * less than their minimum number.
   *
   * @default 1
   */
  readonly maxUnavailable?: number;

  /**
   * Exposes the app outside the cluster, with an Ingress, an HTTPRoute of the Gateway API, or a LoadBalancer Service.
   *
   * @default - only connected workloads in the cluster can reach it
   */
  readonly expose?: Expose;

  /**
   * Prometheus scraping (PodMonitor) and alerting rules (PrometheusRule).
   *
   * @default - metrics aren't scraped
   */
  readonly metrics?: Metrics;

  /**
   * Adopts an existing Deployment of the same name and its Service, without recreating them.
   *
   * @default - nothing is adopted
   */
  readonly adopt?: AdoptedWebApp;

  /**
   * Scales the pods with a ScaledObject of KEDA: by Kafka lag, a Redis list, a Prometheus query, the time of day or any other trigger.
   *
   * @default - a fixed number of pods
   */
  readonly eventScaling?: EventScaling;

  /**
   * Whether the Deployment has no `replicas`, so that an apply keeps the number that your own autoscaler or `kubectl scale` has set.
   *
   * @default false
   */
  readonly externalScaling?: boolean;

  /**
   * Recommends or sets the requests of the pods, with a VerticalPodAutoscaler (VPA).
   *
   * @default - fixed requests
   */
  readonly verticalScaling?: VerticalScaling;
}

/** The props that only a web app has, with all defaults applied. */
interface ResolvedWebApp {
  readonly service: ResolvedService;
  readonly health: ResolvedHealth;
  readonly rollout: ResolvedRollout;
  readonly scale: ResolvedScale;
}

/** For the suffix of `<name>-binding-<target>`. */
const RESERVED_FOR_DERIVED_NAMES = 11;

/**
 * A web app that stays available during rollouts, node drains and the loss of a node: a Deployment of hardened pods behind a Service. Its
 * NetworkPolicy allows only declared connections.
 *
 *     new StatelessWebApp(chart, 'web', { image: 'ghcr.io/acme/web:1.4.2', port: 8080 });
 */
export class StatelessWebApp extends Construct implements IConnectable, IWorkload {
  /** The name of the Deployment. The Service has the same name, unless `adopt.service.name` is set. */
  public readonly name: string;
  /** The Deployment. It is the default child, which `ApiObject.of(app)` returns. */
  public readonly deployment: ApiObject;
  /** The Service, by default on port 80. */
  public readonly service: ApiObject;
  /** The headless Service, whose DNS name resolves to the addresses of the pods, if there is one. */
  public readonly headlessService?: ApiObject;
  /** The ServiceAccount of the pods. Undefined with `Account.existing()`. */
  public readonly ownServiceAccount?: ApiObject;
  /** The PodDisruptionBudget. Undefined for a single pod in `Stage.DEVELOPMENT`. */
  public readonly podDisruptionBudget?: ApiObject;
  /** The NetworkPolicy of the pods, for ingress and egress. */
  public readonly networkPolicy: NetworkPolicy;
  /** The HorizontalPodAutoscaler or KEDA's ScaledObject, if there is one. */
  public readonly autoscaler?: ApiObject;
  /** The first Ingress, if there is one. */
  public readonly ingress?: ApiObject;
  /** The first HTTPRoute or other route, if there is one. */
  public readonly route?: ApiObject;
  /** The LoadBalancer Service, if there is one. */
  public readonly loadBalancer?: ApiObject;
  /** The connection to the main port, for clients. */
  public readonly endpoint: Connection;

  private readonly workload: StatelessWorkload;
  private readonly resolvedService: ResolvedService;
  private readonly labels: Labels;

  public constructor(scope: Construct, id: string, given: StatelessWebAppProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const props = check.constructProps(given, 'StatelessWebAppProps', new.target !== StatelessWebApp);
    const program = new Program(this, id, props, {
      component: 'web', reserved: RESERVED_FOR_DERIVED_NAMES, preStopSleep: PRE_STOP_SLEEP, adopted: props.adopt, container: this._container,
      sharesFolders: !Rollout._recreates(props.rollout),
    });
    const { service, health, rollout, scale } = checkWebApp(this, props, program);
    this.name = program.name;
    this.labels = program.labels;
    this.resolvedService = service;

    const own = service.ports.filter(({ name }) => !program.helperPorts.some((other) => other.name === name));
    const pods = program.workload(own, health);
    this.workload = new StatelessWorkload(this, 'Workload', {
      ...pods,
      exemptions: [...health.exemptions, ...scaleExemptions(scale)],
      rollout,
      replicas: scale.replicas,
      disruptions: program.folderNode.disruptions(scale),
    });
    program.addTo(this.workload);
    this.deployment = this.workload.deployment;
    this.node.defaultChild = this.deployment;
    this.ownServiceAccount = this.workload.serviceAccount;
    this.podDisruptionBudget = this.workload.disruptionBudget;
    this.networkPolicy = this.workload.networkPolicy;

    this.service = emitService(this, this.name, this.labels, service);
    this.headlessService = service.headless ? emitHeadlessService(this, this.name, this.labels, service) : undefined;
    this.networkPolicy._allowInternal(this.resolvedService.ports.filter(({ internal }) => internal));
    this.autoscaler = scale.autoscaling && emitAutoscaler(this, pods, scale.autoscaling);
    const { preStopSleep, preStopCommand, terminationGrace } = props.lifecycle ?? {};
    // without a rolling update, a longer sleep would only prolong the downtime
    if (!rollout.recreates && !(preStopSleep ?? preStopCommand ?? terminationGrace)) {
      DELAY_STOP.set(this.networkPolicy, (seconds) => this.workload.pod.delayStop(seconds));
    }
    recordReadiness(this.service, health.readiness, service.ports);
    ({ ingress: this.ingress, route: this.route, loadBalancer: this.loadBalancer } = props.expose?._emit(this, {
      name: this.name, labels: this.labels, service, serviceObject: this.service, networkPolicy: this.networkPolicy,
    }) ?? {});
    if (props.expose === undefined) {
      checkOwnRoutes({ app: this, service: this.service, policy: this.networkPolicy });
    }
    this.autoscaler ??= scale.eventScaling && emitEventScaling(this, pods, scale.eventScaling);
    emitVerticalScaling(this, this.deployment, program.labels, props);
    props.metrics?._emit(this, { name: this.name, labels: this.labels, ports: service.ports, networkPolicy: this.networkPolicy });
    this.endpoint = this.connection(service.target, service.port, service.appProtocol, this.name);
    if (props.replicas === 0) {
      warn(this, 'zero-replicas', 'it has no pods (replicas: 0), so it serves no requests until it is scaled up');
    }
  }

  /**
   * Returns the connection to an additional port: `admin.connectTo(app.port('metrics'))`. Its binding is named `<name>-<port>`.
   *
   * @throws when there is no port with this name, or the port is internal
   */
  public port(name: string): Connection {
    const check = new Check(this);
    const { ports, target } = this.resolvedService;
    const clientPorts = ports.slice(1).filter((port) => port.name !== target.name && !port.internal);
    const found = clientPorts.find((port) => port.name === name);
    check.that(found !== undefined, `port(${quote(name)}): it has ${clientPorts.map((port) => port.name).join(', ') || 'no additional port for clients'}: add it to ports, or use one of these`);
    return this.connection(found!, found!.servicePort, found!.appProtocol, `${this.name}-${name}`);
  }

  /**
   * Connects the app to a database, another app or an external service. Opens only that port in the NetworkPolicies of both sides, and mounts the
   * connection details as Service Binding files: `$SERVICE_BINDING_ROOT/<name>/host`, `username`, `password`, …
   *
   * @see https://servicebinding.io/spec/core/1.1.0/
   * @throws when the target isn't connectable, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
  }

  /**
   * Lets a subclass replace the default resources. The constructor reads it before the subclass is initialised.
   *
   * @internal
   */
  protected get _container(): ContainerKind | undefined {
    return undefined;
  }

  private connection(port: ResolvedPort, servicePort: number, appProtocol: AppProtocol | undefined, name: string): Connection {
    const { labels, networkPolicy } = this;
    return connectionTo(this, { name, service: serviceName(this.name, this.resolvedService), labels, port, servicePort, appProtocol, networkPolicy });
  }
}

/** Checks all props, and reports the errors of independent props together. */
function checkWebApp(app: Construct, props: StatelessWebAppProps, program: Program): ResolvedWebApp {
  const check = new Check(app);
  const { health: probes = props.service?.appProtocol === AppProtocol.TCP ? Health.tcp() : Health.of({}), expose } = props;
  const ports = attempt(() => resolvePorts(check, 'ports', props.ports ?? []));
  const adopted = attempt(() => checkAdoptedService(check, props.adopt?.service));
  const service = attempt(() => resolveService(check, props.port, props.service, { own: ports.get(), helpers: program.helperPorts }, adopted.get()));
  const health = attempt(() => {
    check.instance('health', probes, Health, 'a factory such as Health.http(\'/readyz\', \'/healthz\')');
    check.that(expose === undefined || !probes._lacksReadiness, 'health has no readiness probe, but the app is exposed: a pod that can\'t serve would get requests, so add one');
    const { ports: [main], target } = service.get();
    // behind a proxy, `service.appProtocol` may be only the protocol of the proxy
    const first = target === main ? main : { ...main, appProtocol: undefined };
    return probes._resolve(check, program.plain, [first, ...ports.get(), ...program.helperPorts]);
  });
  const rollout = attempt(() => resolveRollout(check, props.rollout ?? Rollout.rolling(), health.ifValid?.startSeconds));
  const scale = attempt(() => resolveScale(app, props, program.resources.ifValid));
  check.all(
    () => program.validate(),
    () => check.port('port', props.port),
    ports.get, adopted.get, service.get, health.get, rollout.get, scale.get,
    () => program.folderNode.checkPods(scale.get().maxPods, rollout.get(), props.maxUnavailable),
    () => checkExpose(app, expose),
    () => checkVerticalScaling(check, props),
    () => checkAppMetrics(check, props.metrics, () => service.get().ports),
  );
  if (props.health === undefined && props.service?.appProtocol !== AppProtocol.TCP) {
    warnOfDefaultProbes(check, props);
  }
  return { service: service.get(), health: health.get(), rollout: rollout.get(), scale: scale.get() };
}

function checkExpose(app: Construct, expose: Expose | undefined): void {
  if (expose !== undefined) {
    new Check(app).instance('expose', expose, Expose, 'Expose.ingress()');
    expose._check(app);
  }
}
