import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, attempt, checkScope, warn } from '../core';
import type { ConnectOptions, IConnectable, NetworkPolicy } from '../pod/network';
import { Health, Port, ResolvedHealth, ResolvedPort, resolvePorts } from '../pod';
import {
  AdoptedPods, Autoscaling, EventScaling, IWorkload, Metrics, QueueScaling, ResolvedRollout, ResolvedScale, Rollout, StatelessWorkload,
  VerticalScaling, checkAppMetrics, checkVerticalScaling, emitAutoscaler, emitEventScaling, emitQueueScaling, emitVerticalScaling, resolveRollout,
  resolveScale, scaleExemptions,
} from '../workload';
import { Program } from './program';
import { ProgramProps } from './program-props';

/** Props of a `Worker`. */
export interface WorkerProps extends ProgramProps {
  /**
   * The number of pods. Leave it out with `autoscaling`, `queueScaling` and `singleton`. With 0, the worker is scaled to zero.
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
   * Scales the pods by the length of a queue with a ScaledObject of KEDA, optionally to zero.
   *
   * @default - a fixed number of pods
   */
  readonly queueScaling?: QueueScaling;

  /**
   * Whether exactly one pod runs, even during a rollout, as for a scheduler or a consumer of ordered messages. A partitioned node can still run the
   * old pod while its replacement starts.
   *
   * @default false
   */
  readonly singleton?: boolean;

  /**
   * How many pods may be evicted at the same time, as in a node drain (`maxUnavailable` of the PodDisruptionBudget).
   *
   * @default 1
   */
  readonly maxUnavailable?: number;

  /**
   * Container ports for probes and metrics. A worker has no Service.
   *
   * @default - none
   */
  readonly ports?: Port[];

  /**
   * Health checks, such as a `livenessProbe` that detects a stuck app.
   *
   * @default - no probes: the container is restarted when the app exits
   */
  readonly health?: Health;

  /**
   * The `strategy` of the Deployment: a rolling update, or `Recreate`.
   *
   * @default - Rollout.rolling(); Rollout.recreate() for a singleton
   */
  readonly rollout?: Rollout;

  /**
   * Prometheus scraping (PodMonitor) and alerting rules (PrometheusRule).
   *
   * @default - metrics aren't scraped
   */
  readonly metrics?: Metrics;

  /**
   * Adopts an existing Deployment of the same name, without recreating it.
   *
   * @default - nothing is adopted
   */
  readonly adopt?: AdoptedPods;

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

/** Without a probe, a pod is ready at once, and a rollout notices a crash only within this time. */
const UNPROBED_READY_SECONDS = 20;

/** The props that only a worker has, with all defaults applied. */
interface ResolvedWorker {
  readonly ports: ResolvedPort[];
  readonly health: ResolvedHealth;
  readonly rollout: ResolvedRollout;
  readonly scale: ResolvedScale;
}

/** For the suffix of `<name>-binding-<target>`. */
const RESERVED_FOR_DERIVED_NAMES = 11;
const NO_PROBES = Health.none('it has no port, and its end says that it failed');

/**
 * A background worker, such as a queue consumer: a Deployment of hardened pods without a Service, which accepts no connections.
 *
 *     new Worker(chart, 'mailer', { image: 'ghcr.io/acme/api:1.4.2', command: ['api', 'mailer'] });
 */
export class Worker extends Construct implements IWorkload {
  /** The name of the Deployment. */
  public readonly name: string;
  /** The Deployment. It is the default child, which `ApiObject.of(worker)` returns. */
  public readonly deployment: ApiObject;
  /** The ServiceAccount of the pods. Undefined with `Account.existing()`. */
  public readonly serviceAccount?: ApiObject;
  /** The PodDisruptionBudget. Undefined for a singleton, and for a single pod in `Stage.DEVELOPMENT`. */
  public readonly disruptionBudget?: ApiObject;
  /** The NetworkPolicy of the pods. By default, it allows no incoming connections. */
  public readonly networkPolicy: NetworkPolicy;
  /** The HorizontalPodAutoscaler or KEDA's ScaledObject, if there is one. */
  public readonly autoscaler?: ApiObject;

  private readonly workload: StatelessWorkload;

  public constructor(scope: Construct, id: string, given: WorkerProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const props = check.constructProps(given, 'WorkerProps', new.target !== Worker);
    const program = new Program(this, id, props, {
      component: 'worker', reserved: RESERVED_FOR_DERIVED_NAMES, preStopSleep: Duration.seconds(0), adopted: props.adopt,
      sharesFolders: !Rollout._recreates(props.rollout),
    });
    const { ports, health, rollout, scale } = checkWorker(this, props, program);
    this.name = program.name;
    const pods = program.workload(ports, health);
    this.workload = new StatelessWorkload(this, 'Workload', {
      ...pods,
      exemptions: [...pods.exemptions ?? [], ...scaleExemptions(scale)],
      singleton: props.singleton,
      rollout,
      replicas: scale.replicas,
      disruptions: program.folderNode.disruptions(scale),
    });
    program.addTo(this.workload);
    this.deployment = this.workload.deployment;
    this.node.defaultChild = this.deployment;
    this.serviceAccount = this.workload.serviceAccount;
    this.disruptionBudget = this.workload.disruptionBudget;
    this.networkPolicy = this.workload.networkPolicy;
    this.autoscaler = scale.queueScaling === undefined
      ? scale.autoscaling && emitAutoscaler(this, pods, scale.autoscaling)
      : emitQueueScaling(this, program, scale.queueScaling);
    const listening = [...ports, ...program.helperPorts];
    this.autoscaler ??= scale.eventScaling && emitEventScaling(this, pods, scale.eventScaling);
    emitVerticalScaling(this, this.deployment, program.labels, props);
    props.metrics?._emit(this, { name: this.name, labels: program.labels, ports: listening, networkPolicy: this.networkPolicy });
    if (props.replicas === 0) {
      warn(this, 'zero-replicas', 'it has no pods (replicas: 0), so it does no work until it is scaled up');
    }
  }

  /**
   * Connects the worker to a database, an app or an external service. See `StatelessWebApp.connectTo`.
   *
   * @throws when the target isn't connectable, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
  }
}

/** Checks all props, and reports the errors of independent props together. */
function checkWorker(worker: Construct, props: WorkerProps, program: Program): ResolvedWorker {
  const check = new Check(worker);
  const { health: probes = NO_PROBES, singleton = false, rollout: strategy = singleton ? Rollout.recreate() : Rollout.rolling() } = props;
  const ports = attempt(() => resolvePorts(check, 'ports', props.ports ?? []));
  const health = attempt(() => {
    check.instance('health', probes, Health, 'a factory such as Health.exec([\'check\'])');
    return probes._resolve(check, program.plain, program.probedPorts(ports.get()));
  });
  const readySeconds = health.ifValid?.readiness === undefined ? UNPROBED_READY_SECONDS : undefined;
  const rollout = attempt(() => resolveRollout(check, strategy, health.ifValid?.startSeconds, readySeconds));
  const scale = attempt(() => singleton === true ? resolveSingleton(check, props) : resolveScale(worker, props, program.resources.ifValid));
  check.all(
    () => program.validate(),
    () => check.boolean('singleton', singleton),
    ports.get, health.get, rollout.get, scale.get,
    () => check.that(singleton !== true || rollout.get().recreates,
      'rollout is rolling, which would run two pods of a singleton at the same time: leave rollout out, or use Rollout.recreate()'),
    () => program.folderNode.checkPods(scale.get().maxPods, rollout.get(), props.maxUnavailable),
    () => checkVerticalScaling(check, props),
    () => checkAppMetrics(check, props.metrics, () => [...ports.get(), ...program.helperPorts]),
  );
  return { ports: ports.get(), health: health.get(), rollout: rollout.get(), scale: scale.get() };
}

function resolveSingleton(check: Check, props: WorkerProps): ResolvedScale {
  check.each(['replicas', 'autoscaling', 'queueScaling', 'eventScaling', 'externalScaling', 'maxUnavailable'] as const, (prop) =>
    check.that((props[prop] ?? false) === false, `singleton and ${prop} contradict each other: there is one pod, so leave ${prop} out`));
  return { replicas: 1, maxPods: 1 };
}
