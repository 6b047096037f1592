import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Labels, exemptionAnnotations, warnNow } from '../core';
import { Fields, Kube, Names, changeLate, emit, withLiteralDollars } from '../core/manifest';
import type { ConnectOptions, IConnectable, NetworkPolicy } from '../pod/network';
import { NODE_AUTOSCALER, NodeAutoscaler, PodTemplate, annotatePod, noEvictionAnnotation } from '../pod';
import { Connector } from './connector';
import { patchedExemptions, workloadExemptions } from './exemptions';
import { templateOf } from './foreign-pod';
import { emitNamedByTemplate } from './hashed-job';
import { emitOnDemand } from './on-demand';
import { ProgramPodProps, emitAccount, createPodTemplate } from './program-pod';
import { setOrdered } from './workload';

/** The deadline, retries and TTL of a Job. */
export interface RunProps {
  readonly deadlineSeconds?: number;
  readonly retries: number;
  readonly keepForSeconds?: number;
  /** Parallel pods and the handling of failures. */
  readonly policy?: Omit<k8s.JobSpec, 'template'>;
}

/** The settings of a CronJob. */
export type RepeatProps = Omit<k8s.CronJobSpec, 'jobTemplate'>;

export interface JobWorkloadProps extends ProgramPodProps {
  readonly run: RunProps;
  /** The settings of the CronJob. Without them, a Job is created. */
  readonly repeat?: RepeatProps;
  /** Completes the patched CronJob, or the Job when it has its name. */
  readonly afterPatches?: (manifest: any) => any;
  /** Whether the spec has the stored format of a `OneOffJob`, which would run again with another. */
  readonly keepsTemplate?: boolean;
}

/** Cluster Autoscaler removes only nodes that were underused for minutes, so it rarely evicts a shorter Job. */
const LONG_JOB_SECONDS = 3600;

/** A Job or a CronJob of hardened pods, with its ServiceAccount and NetworkPolicy. */
export class JobWorkload extends Construct {
  /** The Job, or the CronJob. */
  public readonly job: ApiObject;
  public readonly serviceAccount?: ApiObject;
  public readonly networkPolicy: NetworkPolicy;
  public readonly pod: PodTemplate;
  public readonly labels: Labels;

  private readonly connector: Connector;

  public constructor(scope: Construct, id: string, private readonly props: JobWorkloadProps) {
    super(scope, id);
    this.labels = props.labels;
    this.pod = createPodTemplate(scope, props, false);
    Names.of(this).select(this, props.labels.selector);
    this.serviceAccount = emitAccount(this, props);
    this.job = this.emitJob();
    this.preventEviction(scope);
    this.connector = new Connector(scope, this, this.pod, props);
    this.networkPolicy = this.connector.networkPolicy;
    setOrdered(scope, { object: this.job, pod: this.pod, keepsTemplate: props.keepsTemplate });
  }

  /** Allows traffic to a target and mounts its binding. */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.connector.connectTo(target, options);
    this.exempt();
  }

  /** Updates the linter exemptions. Call it after each change of the pod template. */
  public exempt(): void {
    Object.entries(this.exemptions()).forEach(([key, value]) => this.job.metadata.addAnnotation(key, value));
  }

  /** Creates a second CronJob, by which a program starts the same Job. Call it when the pod template is complete. */
  public addOnDemand(): void {
    const metadata = { labels: this.labels.all, annotations: this.exemptions() };
    emitOnDemand(this, this.job, metadata, () => this.cronJobSpec());
  }

  /** An eviction fails a Job, or starts it from the beginning. */
  private preventEviction(scope: Construct): void {
    const [key, value] = noEvictionAnnotation(scope) ?? [];
    const { run, keepsTemplate, podAnnotations } = this.props;
    if (key === undefined || run.policy?.podFailurePolicy?.rules.some(({ action }) => action === 'Ignore')) {
      return;
    }
    if (!keepsTemplate && podAnnotations?.[key] === undefined) {
      NODE_AUTOSCALER.note(scope, key, value);
    }
    changeLate(this.job, (manifest) => {
      const template: any = templateOf(manifest);
      if (template === undefined || template.metadata?.annotations?.[key] !== undefined) {
        return;
      }
      if (!keepsTemplate) {
        annotatePod(template, { [key]: value });
      } else if (NODE_AUTOSCALER.of(scope) === NodeAutoscaler.KARPENTER || run.deadlineSeconds! > LONG_JOB_SECONDS) {
        warnNow(scope, 'job-may-be-evicted', 'the node autoscaler can evict its running pod: unless it has finished, '
          + `add metadata: { podAnnotations: { '${key}': '${value}' } }, which creates a new Job`);
      }
    });
  }

  private exemptions(): { [key: string]: string } {
    return exemptionAnnotations(workloadExemptions(this.pod, this.props));
  }

  private emitJob(): ApiObject {
    const { name, labels, repeat } = this.props;
    const metadata = { name, labels: labels.all, annotations: this.exemptions() };
    if (repeat === undefined) {
      const job = emitNamedByTemplate(this, 'Resource', metadata, () => ({ spec: this.spec() }), this.props.afterPatches);
      if (this.props.keepsTemplate === false) {
        changeLate(job, (manifest) => Object.assign(manifest, withLiteralDollars(manifest, ['Job'])));
      }
      return job;
    }
    return emit(this, 'Resource', Kube.CronJob, {
      metadata,
      props: (): Fields<k8s.KubeCronJobProps> => ({ spec: this.cronJobSpec() }),
      exemptions: patchedExemptions,
      afterPatches: this.props.afterPatches,
    });
  }

  private cronJobSpec(): k8s.CronJobSpec {
    return { ...this.props.repeat!, jobTemplate: { metadata: { labels: this.labels.all }, spec: this.spec() } };
  }

  private spec(): k8s.JobSpec {
    const { deadlineSeconds, retries, keepForSeconds, policy } = this.props.run;
    const { metadata, spec } = this.pod.render();
    return {
      activeDeadlineSeconds: deadlineSeconds,
      backoffLimit: retries,
      ttlSecondsAfterFinished: keepForSeconds,
      ...policy,
      // failed pods are kept for their logs
      template: { metadata, spec: { ...spec!, restartPolicy: 'Never' } },
    };
  }
}

/** The rule that fails a Job at these exit codes. The generated type requires a field that Kubernetes doesn't. */
export function failOnExit(values: number[], containerName?: string): k8s.PodFailurePolicyRule {
  return { action: 'FailJob', onExitCodes: { containerName, operator: 'In', values } } as k8s.PodFailurePolicyRule;
}
