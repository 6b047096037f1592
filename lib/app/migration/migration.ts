import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { JobProps, ServerWait, createJob, resolveJob, warnOfKeepFor } from '..';
import { Check, Defaults, checkScope, quote, warn } from '../../core';
import type { ConnectOptions, IConnectable, NetworkPolicy } from '../../pod/network';
import { IWorkload, JobWorkload, ProgramPodProps, orderedOf, pythonOf } from '../../workload';
import { Gate } from './gate';
import type { OrderedMigration, OrderingStrategy, RelatedWorkload } from './ordering-strategy';
import { Ordering } from './ordering';
import { warnOfOtherVersion } from './other-version';
import { RolloutOrder } from './rollout-order';
import { withSingleAttempt } from './single-attempt';

/** Props of a `Migration`. */
export interface MigrationProps extends JobProps {
  /**
   * The web apps, workers and jobs whose new version starts only after the migration has succeeded. Their old version continues to serve during the
   * migration and after a failure, so it must work with the migrated schema.
   *
   * @default - none
   */
  readonly before?: IWorkload[];

  /**
   * The web apps and workers whose rollout must be complete before the migration starts. Use it to remove schema that their old version needs.
   *
   * @default - none
   */
  readonly after?: IWorkload[];

  /**
   * The mechanism that enforces `before` and `after`: a gate in the pods, Argo CD sync waves, Flux or Helm hooks.
   *
   * @default Ordering.gate()
   */
  readonly ordering?: Ordering;

  /**
   * The image of the containers that record the migration and wait for rollouts and servers, with Python 3.9 or newer as `python3`.
   *
   * @default - the official Python image
   */
  readonly toolsImage?: string;
}

/**
 * A database or schema migration: a Job that runs once for each version, before or after the rollout of other workloads. If it fails, their old
 * version continues to serve.
 *
 *     const migrate = new Migration(chart, 'migrate', {
 *       image: 'ghcr.io/acme/api:1.4.2', command: ['api', 'migrate'], before: [api],
 *     });
 *     migrate.connectTo(orders);
 *
 * It runs again when its image, variables, files or connections change, and can with an update of the library. It waits until its
 * databases are ready, and repeats a command that has started only with `retries`.
 */
export class Migration extends Construct implements IWorkload {
  /** The Job. Its name gets a digest at synthesis. It is the default child, which `ApiObject.of(migration)` returns. */
  public readonly job: ApiObject;
  /** The ServiceAccount of the pods. Undefined with `Account.existing()`. */
  public readonly serviceAccount?: ApiObject;
  /** The NetworkPolicy of the pods. By default, it allows no incoming connections. */
  public readonly networkPolicy: NetworkPolicy;

  private readonly workload: JobWorkload;
  private readonly strategy: OrderingStrategy;
  private readonly wait: ServerWait;

  public constructor(scope: Construct, id: string, given: MigrationProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const { before = [], after = [], ordering: own, toolsImage = pythonOf(this).image, ...run } =
      check.constructProps(given, 'MigrationProps', new.target !== Migration);
    const { ordering } = Defaults.of(this).resolve('', { ordering: own }, { ordering: Ordering.gate() }, 'ordering');
    const [job, successors, predecessors] = check.all(
      () => resolveJob(this, id, run),
      () => relatedWorkloads(check, 'before', before),
      () => relatedWorkloads(check, 'after', after),
      () => Ordering._check(check, 'ordering', ordering),
      () => check.image('toolsImage', toolsImage),
      () => check.that(typeof run.completions !== 'number' || run.completions <= 1,
        () => `completions is ${run.completions}, but a migration is complete when one pod has succeeded: leave it out, or use OneOffJob`),
      () => check.that(typeof run.parallelism !== 'number' || run.parallelism <= 1,
        () => `parallelism is ${run.parallelism}, but a migration must not run twice at the same time: leave it out, or use OneOffJob`),
    );
    const migration = { construct: this, check, before: successors, after: predecessors, toolsImage };
    checkOrder(migration);
    warnOfKeepFor(check, run, ordering);
    this.strategy = ordering._strategyFor(migration);
    this.wait = new ServerWait(this, toolsImage);
    const isRecorded = this.strategy instanceof Gate && successors.length > 0;
    const limits = job.run.retries > 0 ? job.run : withSingleAttempt(job.run, job.program.name, isRecorded);
    this.workload = createJob(this, { ...job, run: limits }, { adapt: (pods) => this.adapt(pods) });
    this.wait.apply(this.workload);
    this.strategy.apply(this.workload);
    warnOfOtherVersion(migration, run.image);
    this.job = this.workload.job;
    this.node.defaultChild = this.job;
    this.serviceAccount = this.workload.serviceAccount;
    this.networkPolicy = this.workload.networkPolicy;
    this.checkConnected(run.volumes !== undefined);
  }

  /**
   * Connects the migration to a database, an app or an external service. See `StatelessWebApp.connectTo`.
   *
   * @throws when the target isn't connectable, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
    this.wait.connect(this.workload, target);
    this.strategy.connect?.(target);
    const check = new Check(this);
    check.should(!target.endpoint._resolve(check, this).facts?.poolsTransactions, 'migration-through-pooler',
      'it connects through a pooler with PoolMode.TRANSACTION, where the advisory lock of a migration tool outlives its '
      + 'client, and blocks the next migration: connect to database() or user()');
  }

  private adapt(given: ProgramPodProps): ProgramPodProps {
    const pods = this.wait.adapt(given);
    return this.strategy.adapt?.(pods) ?? pods;
  }

  /** At synthesis, rejects a migration without connections and volumes: it couldn't change anything. */
  private checkConnected(hasVolumes: boolean): void {
    const own = this.networkPolicy._egressCount;
    const error = 'the migration has no connection and no volume, so it has nothing to migrate: call connectTo';
    this.node.addValidation({ validate: () => hasVolumes || this.networkPolicy._egressCount > own ? [] : [error] });
  }
}

function relatedWorkloads(check: Check, list: string, workloads: IWorkload[]): RelatedWorkload[] {
  check.list(list, workloads, () => undefined);
  return workloads.map((construct, i) => {
    const [prop, ordered] = [`${list}[${i}]`, orderedOf(construct)];
    check.that(ordered !== undefined, `${prop} must be a StatelessWebApp, a Worker, a ScheduledJob, a OneOffJob or another Migration, got ${quote(construct)}`);
    check.that(workloads.indexOf(construct) === i, `${prop} is given twice: leave one of them out`);
    return { ...ordered!, construct, prop };
  });
}

/** Records the order, and rejects an order that can't be enforced. */
function checkOrder({ construct, check, before, after }: OrderedMigration): void {
  check.that(before.length + after.length > 0, 'before and after are both empty: name a workload in one of them, or use OneOffJob');
  // the root stands for all objects without an order, which are applied first
  RolloutOrder.of(construct).add(construct.node.root, construct);
  for (const { prop, rollout } of after) {
    check.that(rollout !== undefined, `${prop} has no rollout to wait for: name a web app or a worker`);
  }
  for (const other of before) {
    RolloutOrder.of(construct).add(construct, other.construct);
    if (other.rollout?.recreates) {
      warn(construct, 'migration-with-downtime',
        `${other.construct.node.path} has no pods while the migration runs, or after it has failed: its Recreate strategy stops the old pods first`);
    }
  }
  after.forEach((other) => RolloutOrder.of(construct).add(other.construct, construct));
  const cycle = RolloutOrder.of(construct).cycle(construct);
  check.that(cycle === undefined, `the order has a cycle: ${cycle?.map((one) => one.node.path).join(', then ')}: take one of them out of before or after`);
}
