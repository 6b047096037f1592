import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, Defaults, checkScope } from '../core';
import type { ConnectOptions, IConnectable, NetworkPolicy } from '../pod/network';
import type { IWorkload, JobWorkload } from '../workload';
import { DEADLINE, createJob, resolveJob, warnOfKeepFor } from './run-once';
import type { RunOnceProps } from './run-once-props';

/** The stored format: the name of a Job without `retries` is the digest of a spec with this limit. */
const RETRIES_IN_NAME = 3;

/**
 * A Job that runs once. Jobs are immutable, so its name ends with a digest of its spec and configuration: a change of the image, a variable or a file
 * creates a new Job, which runs again. So does any other change, unless you apply it with `deploy`.
 *
 *     new OneOffJob(chart, 'import', { image: 'ghcr.io/acme/api:1.4.2', command: ['api', 'import'] });
 */
export class OneOffJob extends Construct implements IWorkload {
  /** The Job. Its name gets a digest at synthesis. It is the default child, which `ApiObject.of(job)` returns. */
  public readonly job: ApiObject;
  /** The ServiceAccount of the pods. Undefined with `Account.existing()`. */
  public readonly serviceAccount?: ApiObject;
  /** The NetworkPolicy of the pods. By default, it allows no incoming connections. */
  public readonly networkPolicy: NetworkPolicy;

  private readonly workload: JobWorkload;

  public constructor(scope: Construct, id: string, given: RunOnceProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const props = check.constructProps(given, 'RunOnceProps', new.target !== OneOffJob);
    const { retries, rerunOnUpgrade = false } = props;
    const role = { deadline: DEADLINE, isOneOff: true, keepsTemplate: rerunOnUpgrade !== true };
    const [job] = check.all(
      () => resolveJob(this, id, { ...props, retries: retries ?? RETRIES_IN_NAME }, role),
      () => check.boolean('rerunOnUpgrade', rerunOnUpgrade),
    );
    this.workload = createJob(this, job, { afterPatches: retries === undefined ? withoutRetries : undefined });
    warnOfKeepFor(check, props, Defaults.of(this).each<any>('ordering').ordering);
    this.job = this.workload.job;
    this.node.defaultChild = this.job;
    this.serviceAccount = this.workload.serviceAccount;
    this.networkPolicy = this.workload.networkPolicy;
  }

  /**
   * Connects the job to a database, an app or an external service. See `StatelessWebApp.connectTo`.
   *
   * @throws when the target isn't connectable, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
  }
}

/** Called when the Job has its name. Kubernetes lets `backoffLimit` change, unlike the other fields for failures. */
function withoutRetries(job: any): any {
  const isPatched = (job.spec?.backoffLimit ?? RETRIES_IN_NAME) !== RETRIES_IN_NAME;
  return isPatched ? job : { ...job, spec: { ...job.spec, backoffLimit: 0 } };
}
