import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Exemption, exemptionAnnotations, intOrString } from '../core';
import { Kube, Names, emit } from '../core/manifest';
import type { ConnectOptions, IConnectable, NetworkPolicy } from '../pod/network';
import type { PodTemplate } from '../pod';
import { adoptedAnnotation } from './adoption';
import { Connector } from './connector';
import { emitDisruptionBudget } from './disruption-budget';
import { patchedExemptions, workloadExemptions } from './exemptions';
import { ProgramPodProps, emitAccount, createPodTemplate } from './program-pod';
import { ROLLING, ResolvedRollout } from './rollout';
import { withinQuota } from './surge';
import { setOrdered } from './workload';

export interface StatelessWorkloadProps extends ProgramPodProps {
  /** Undefined with an autoscaler. */
  readonly replicas?: number;
  /** `maxUnavailable` of the PodDisruptionBudget. Without it, none is created. */
  readonly disruptions?: number | string;
  /** Never two pods at a time, not even during a rollout. */
  readonly singleton?: boolean;
  /** The strategy of the Deployment. */
  readonly rollout?: ResolvedRollout;
}

/** A Deployment of hardened, evenly spread pods, with its ServiceAccount, PodDisruptionBudget and NetworkPolicy. */
export class StatelessWorkload extends Construct {
  public readonly deployment: ApiObject;
  /** Undefined if the pods use an existing ServiceAccount. */
  public readonly serviceAccount?: ApiObject;
  public readonly disruptionBudget?: ApiObject;
  public readonly networkPolicy: NetworkPolicy;
  public readonly pod: PodTemplate;
  private readonly connector: Connector;
  private readonly rollout: ResolvedRollout;

  public constructor(scope: Construct, id: string, private readonly props: StatelessWorkloadProps) {
    super(scope, id);
    const { name, labels, isAdopted = false, rollout = ROLLING, singleton = false } = props;
    this.rollout = withinQuota(scope, singleton ? { ...rollout, recreates: true } : rollout, props.replicas);
    this.pod = createPodTemplate(scope, props, true);
    Names.of(this).select(this, labels.selector, isAdopted);
    this.serviceAccount = emitAccount(this, props);
    this.deployment = emit(this, 'Resource', Kube.Deployment, {
      metadata: {
        name,
        labels: labels.all,
        annotations: { ...exemptionAnnotations(this.exemptions()), ...adoptedAnnotation(isAdopted, 'spec.selector') },
      },
      props: () => ({ spec: this.spec() }),
      exemptions: patchedExemptions,
    });
    if (props.disruptions !== undefined) {
      this.disruptionBudget = emitDisruptionBudget(this, name, labels, props.disruptions);
    }
    this.connector = new Connector(scope, this, this.pod, props);
    this.networkPolicy = this.connector.networkPolicy;
    setOrdered(scope, { object: this.deployment, pod: this.pod, rollout: this.rollout, hasPods: props.replicas !== 0 });
  }

  /** Allows traffic to a target and mounts its binding. */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.connector.connectTo(target, options);
    this.exempt();
  }

  /** Updates the linter exemptions. Call it after each change of the pod template. */
  public exempt(): void {
    Object.entries(exemptionAnnotations(this.exemptions())).forEach(([key, value]) => this.deployment.metadata.addAnnotation(key, value));
  }

  private spec(): k8s.DeploymentSpec {
    const { recreates, maxSurge, maxUnavailable, minReadySeconds, progressDeadlineSeconds, revisions } = this.rollout;
    return {
      replicas: this.props.replicas,
      revisionHistoryLimit: revisions,
      minReadySeconds,
      progressDeadlineSeconds,
      strategy: recreates ? { type: 'Recreate' } : {
        type: 'RollingUpdate',
        rollingUpdate: { maxSurge: intOrString(maxSurge), maxUnavailable: intOrString(maxUnavailable) },
      },
      selector: { matchLabels: this.props.labels.selector },
      template: this.pod.render(),
    };
  }

  private exemptions(): Exemption[] {
    const { singleton, replicas } = this.props;
    return [
      ...workloadExemptions(this.pod, this.props),
      ...(singleton ? [
        { kubeScore: 'deployment-replicas', reason: 'two would act at the same time' },
        { kubeScore: 'deployment-strategy', reason: 'two would act at the same time' },
      ] : []),
      ...(this.rollout.recreates && !singleton ? [{ kubeScore: 'deployment-strategy', reason: 'the old pods must stop first' }] : []),
      ...(replicas !== undefined && replicas < 2 && !singleton ? [{ kubeScore: 'deployment-replicas', reason: 'the user chose this number' }] : []),
    ];
  }
}
