import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { emitVersionedFiles, entryPoints, referenceTo, withImports } from '../pod/config';
import { CONTENT, Check, Labels, MAX_INT32, checkScope, digest } from '../core';
import { Names } from '../core/manifest';
import type { ConnectOptions, IConnectable, NetworkPolicy } from '../pod/network';
import { resolveResources, resolveSecurity } from '../pod';
import { CREDENTIALS_JOB, IWorkload, JobWorkload, NO_PRUNING, failOnExit, pythonOf, setOrdered } from '../workload';
import { DEADLINE, ResolvedJob, createJob, resolveJob } from './run-once';
import type { JobProps } from './run-once-props';
import { ServerWait } from './server-wait';

/** Props of a `BootstrapJob`. */
export interface BootstrapJobProps extends JobProps {
  /**
   * The image of the Job that starts the app and records its success, with Python 3.9 or newer as `python3`.
   *
   * @default - the official Python image
   */
  readonly toolsImage?: string;
}

/** For the suffix of `<name>-launch-<digest>`. */
const RESERVED_FOR_LAUNCHER = 18;
/** A suspended CronJob holds a Job template that, unlike a Job, can be updated. The schedule is never due. */
const NEVER = { schedule: '0 0 31 2 *', suspend: true, startingDeadlineSeconds: 60 };
/** The time that the launcher gets in addition to the deadline of the app. */
const LAUNCH_SECONDS = 600;
/** The launcher repeats only checks, so evictions and outages of the API server needn't fail it. */
const LAUNCH_RETRIES = 6;
/** The exit code of launch_once.py if the app has failed. */
const PROGRAM_FAILED = 3;
const TOOLS_PATH = '/etc/launch';

/**
 * A Job that succeeds once ever, not once for each version: to seed a database, or to create the first user. The ConfigMap `<name>-done` records its
 * success. After a failure, the next version runs.
 *
 *     new BootstrapJob(chart, 'seed', { image: 'ghcr.io/acme/api:1.4.2', command: ['api', 'seed'] }).connectTo(orders);
 */
export class BootstrapJob extends Construct implements IWorkload {
  /** The suspended CronJob with the template of the Job `<name>`. It is the default child, which `ApiObject.of(job)` returns. */
  public readonly template: ApiObject;
  /** The Job that runs the template when the databases are ready, unless its success is recorded. There is one for each version. */
  public readonly launcher: ApiObject;
  /** The ServiceAccount of the app's pods. Undefined with `Account.existing()`. */
  public readonly serviceAccount?: ApiObject;
  /** The NetworkPolicy of the app's pods. By default, it allows no incoming connections. */
  public readonly networkPolicy: NetworkPolicy;

  private readonly workload: JobWorkload;
  private readonly launcherWorkload: JobWorkload;
  private readonly wait: ServerWait;

  public constructor(scope: Construct, id: string, given: BootstrapJobProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const props = check.constructProps(given, 'BootstrapJobProps', new.target !== BootstrapJob);
    const [job] = check.all(
      () => resolveJob(this, id, props, { deadline: DEADLINE }),
      () => check.dnsLabel('name', props.name ?? id, RESERVED_FOR_LAUNCHER),
      () => check.image('toolsImage', props.toolsImage ?? pythonOf(this).image),
      () => check.that(props.keepFor === undefined, 'keepFor could delete the Job before its success is recorded: leave it out'),
    );
    this.workload = createJob(this, job, { repeat: NEVER, afterPatches: withVersion });
    this.template = this.workload.job;
    this.node.defaultChild = this.template;
    this.serviceAccount = this.workload.serviceAccount;
    this.networkPolicy = this.workload.networkPolicy;
    const [launcher, { toolsImage = pythonOf(this).image }] = [new Construct(this, 'Launcher'), props];
    this.wait = new ServerWait(launcher, toolsImage);
    this.launcherWorkload = this.createLauncher(launcher, job, { ...props, toolsImage });
    this.launcher = this.launcherWorkload.job;
    setOrdered(this, { object: this.launcher, pod: this.workload.pod });
  }

  /**
   * Connects the job to a database, an app or an external service. See `StatelessWebApp.connectTo`.
   *
   * @throws when the target isn't connectable, or its Secret is in another namespace
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.workload.connectTo(target, options);
    if (this.wait.connect(this.launcherWorkload, target)) {
      this.launcherWorkload.connectTo(target, { networkOnly: true });
    }
  }

  private createLauncher(scope: Construct, { program: { name }, run }: ResolvedJob, props: BootstrapJobProps): JobWorkload {
    const { toolsImage, metadata, imagePull, scheduling: { nodeSelector, tolerations, priorityClass } = {} } = props;
    const labels = new Labels(scope, { instance: name, component: 'launcher', partOf: metadata?.partOf, extra: metadata?.labels });
    const [own, marker] = [{ name: `${name}-launch`, labels: labels.all }, `${name}-done`];
    Names.of(this).claim(this, { kind: 'batch/Job', name, creator: 'a Job creates' });
    Names.of(this).claim(this, { kind: 'core/ConfigMap', name: marker, creator: 'a Job creates' });
    const { user, ...groups } = resolveSecurity(scope, 'security', undefined);
    const data = withImports(entryPoints('jobs', 'launch_once'));
    const configMap = referenceTo(emitVersionedFiles(scope, 'Tools', own, { data }));
    const deadlineSeconds = Math.min(run.deadlineSeconds! + LAUNCH_SECONDS, MAX_INT32);
    const rules = [failOnExit([PROGRAM_FAILED])];
    const pods = this.wait.adapt({
      name: own.name, labels, user,
      terminationGrace: Duration.seconds(1),
      pod: { ...groups, pull: imagePull, scheduling: { nodeSelector, tolerations, priorityClass } },
      account: {
        annotations: {},
        callsApiServer: true,
        // server-side apply creates the objects, so `create` can be limited to their names
        permissions: [
          { apiGroup: 'batch', resource: 'cronjobs', verbs: ['get'], names: [name] },
          { apiGroup: 'batch', resource: 'jobs', verbs: ['get', 'create', 'patch', 'delete'], names: [name] },
          { apiGroup: '', resource: 'configmaps', verbs: ['get', 'create', 'patch'], names: [marker] },
        ],
      },
      container: {
        name: 'launch',
        image: toolsImage!,
        command: ['python3', `${TOOLS_PATH}/launch_once.py`, JSON.stringify({ name, marker, annotations: NO_PRUNING })],
        env: [{ name: 'VERSION', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: `metadata.annotations['${CONTENT}']` } } }],
        resources: resolveResources(scope, undefined, CREDENTIALS_JOB),
      },
    });
    const limits = { deadlineSeconds, retries: LAUNCH_RETRIES, policy: { podFailurePolicy: { rules } } };
    const launcher = new JobWorkload(scope, 'Workload', { ...pods, run: limits });
    this.wait.apply(launcher);
    launcher.pod.addVolume({ name: 'tools', configMap }, { volume: 'tools', path: TOOLS_PATH, readOnly: true });
    launcher.pod.addAnnotations(() => ({ [CONTENT]: this.template.toJson().metadata.annotations[CONTENT] }));
    return launcher;
  }
}

/** The launcher can start before its template is applied. It recognises the template by this digest. */
function withVersion(cronJob: any): any {
  const annotations = { ...cronJob.metadata.annotations, [CONTENT]: digest(cronJob.spec.jobTemplate) };
  return { ...cronJob, metadata: { ...cronJob.metadata, annotations } };
}
