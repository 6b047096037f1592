import { KubeObject } from '../../../analysis/objects';
import { TASK_LABEL, conditionOf, statusesOf } from '../../progress/diagnosis';
import { Waiting } from '../../system';
import { InputError } from '../../terminal';
import { resourceOf } from '../reader';
import { Session, commandFor, kubectlFor, sessionIn } from '../session';
import { timerIn } from './job';

const POLL_SECONDS = 0.3;
/** Enough for a new node and a large image. */
const START_MINUTES = 10;
/** A start that takes longer gets the warnings of Kubernetes. */
const QUIET_SECONDS = 5;
/** The reasons for which a container waits until someone acts. */
export const STUCK =
  /^(ImagePullBackOff|InvalidImageName|ErrImageNeverPull|CreateContainer(Config)?Error|CrashLoopBackOff)$/;
const NOT_STARTED = ['StartError', 'ContainerCannotRun'];

/** The command hasn't run. */
export class StartError extends InputError {}

/** The `terminated` state of a container. */
export interface Termination {
  readonly exitCode: number;
  readonly reason?: string;
}

/** The Job of a task in the cluster, with its pod and its policies. */
export class Task {
  public readonly name: string;
  public readonly container: string;
  /** The name of the pod, once there is one. */
  public pod = '';
  /** The namespaces that may have a Job. */
  private readonly namespaces: string[] = [];
  private readonly shown = new Set<string>();

  constructor(
    private readonly session: Session,
    private readonly job: KubeObject,
    private readonly policies: KubeObject[],
    private readonly warn: (line: string) => void,
  ) {
    this.name = job.metadata.name;
    this.container = job.spec.template.spec.containers[0].name;
  }

  /** The commands for a task that continues without this process. */
  public get advice(): string[] {
    const { session } = this;
    const attach = kubectlFor(session, 'attach', '-it', this.pod, '-c', this.container);
    const deletions = this.namespaces.map((namespace) =>
      kubectlFor(sessionIn(session, namespace), 'delete', 'job', this.name));
    return [
      ...this.job.spec.template.spec.containers[0].tty ? [`return to it: ${attach}`] : [],
      `follow it: ${commandFor(this.session, 'logs', this.name, '--follow')}`,
      `stop it: ${deletions.join(' && ')}`,
    ];
  }

  /** Creates the objects, and waits until the container has started. No pod exists before its policies do. */
  public async start(signal: AbortSignal): Promise<void> {
    const { namespace } = this.session;
    const uid = await this.createWithPolicies(this.job);
    for (const other of new Set(this.policies.map(({ metadata }) => metadata.namespace))) {
      if (other !== namespace) {
        await this.createWithPolicies(timerIn(other!, this.job)).catch(({ message }) =>
          this.warn(`warning: the pod may not reach the app's servers in the namespace ${other}: ${message}`));
      }
    }
    signal.throwIfAborted();
    await this.call(['patch', 'job', this.name, '--type=merge', '--patch={"spec":{"parallelism":1}}']);
    const [began, waiting] = [Date.now(), new Waiting(0, signal)];
    for (let pod = await this.read(); !await this.hasStarted(pod); pod = await this.read()) {
      const seconds = (Date.now() - began) / 1000;
      if (seconds > START_MINUTES * 60) {
        throw new StartError(`the pod of ${this.name} hasn't started within ${START_MINUTES} minutes`);
      }
      if (seconds > QUIET_SECONDS) {
        await this.explainWait(pod?.metadata.uid ?? uid);
      }
      await waiting.sleep(seconds > QUIET_SECONDS ? 1 : POLL_SECONDS);
    }
  }

  /** Returns the pod, if it exists. */
  public async read(): Promise<KubeObject | undefined> {
    const { cluster, namespace } = this.session;
    return (await cluster.list(['Pod'], namespace, `${TASK_LABEL}=${this.name}`))[0];
  }

  public terminationIn(pod: KubeObject): Termination | undefined {
    return statusesOf(pod).find(({ name }) => name === this.container)?.state.terminated;
  }

  /** Whether Kubernetes has ended the task at its time limit. */
  public async hasTimedOut(): Promise<boolean> {
    const [job = this.job] = await this.session.cluster.find([this.job]);
    return conditionOf(job, 'FailureTarget')?.reason === 'DeadlineExceeded'
      || conditionOf(job, 'Failed')?.reason === 'DeadlineExceeded';
  }

  /** Stops the task. Kubernetes deletes the pod, and then the policies. */
  public async remove(): Promise<void> {
    for (const namespace of this.namespaces) {
      await this.call(['delete', 'job', this.name, '--ignore-not-found', '--wait=false'], undefined, namespace)
        .catch(({ message }) => this.warn(`warning: the Job ${namespace}/${this.name} remains for now: ${message}`));
    }
  }

  private async createWithPolicies(job: KubeObject): Promise<string> {
    const { namespace } = job.metadata;
    const uid = await this.call(['create', '--filename=-', '--output=jsonpath={.metadata.uid}'], job, namespace);
    this.namespaces.push(namespace!);
    const ownerReferences = [{ apiVersion: job.apiVersion, kind: job.kind, name: this.name, uid }];
    const items = this.policiesIn(namespace!)
      .map((one) => ({ ...one, metadata: { ...one.metadata, ownerReferences } }));
    await this.call(['create', '--filename=-'], { apiVersion: 'v1', kind: 'List', items }, namespace);
    return uid;
  }

  /** With the pod as their second owner, the policies also hold while the pod of a deleted Job terminates. */
  private async adopt({ apiVersion, kind, metadata: { name, uid } }: KubeObject): Promise<void> {
    this.pod = name;
    const patch = [{ op: 'add', path: '/metadata/ownerReferences/-', value: { apiVersion, kind, name, uid } }];
    const names = this.policiesIn(this.session.namespace).map((one) => `${resourceOf(one)}/${one.metadata.name}`);
    await this.call(['patch', ...names, '--type=json', `--patch=${JSON.stringify(patch)}`]);
  }

  private async hasStarted(pod: KubeObject | undefined): Promise<boolean> {
    if (pod === undefined) {
      if (this.pod !== '') {
        throw new StartError(`the pod ${this.pod} was deleted before it had started`);
      }
      return false;
    }
    if (this.pod === '') {
      await this.adopt(pod);
    }
    for (const { name, state: { waiting, terminated }, started } of statusesOf(pod)) {
      const problem = STUCK.test(waiting?.reason) ? waiting : NOT_STARTED.includes(terminated?.reason) && terminated;
      if (problem && !started) {
        throw new StartError(`the container ${name} can't start: ${problem.message ?? problem.reason}`);
      }
    }
    const { state = {} } = statusesOf(pod).find(({ name }) => name === this.container) ?? {};
    if (pod.status.phase === 'Failed' && !state.terminated?.startedAt) {
      const log = await this.session.cluster.logOfPod(pod, 10);
      log.split('\n').filter(Boolean).forEach((line) => this.warn(line));
      throw new StartError(`the pod ${this.pod} can't start: ${pod.status.message ?? 'an init container has failed'}`);
    }
    return (state.running ?? state.terminated) !== undefined;
  }

  /** Shows the warnings of the pod, or of a Job without one. A quota or an admission policy rejects only the pod. */
  private async explainWait(uid: string): Promise<void> {
    if (await this.hasTimedOut()) {
      throw new StartError(`the pod of ${this.name} hasn't started within --timeout`);
    }
    for (const { reason, message } of await this.session.cluster.warningsAbout(`uid=${uid}`, this.session.namespace)) {
      if (reason === 'FailedCreate') {
        throw new StartError(`the pod of ${this.name} was rejected: ${message}`);
      }
      if (!this.shown.has(message)) {
        this.shown.add(message);
        this.warn(`waiting: ${message}`);
      }
    }
  }

  private policiesIn(namespace: string): KubeObject[] {
    return this.policies.filter(({ metadata }) => metadata.namespace === namespace);
  }

  /** Ctrl-C doesn't reach these calls, so that none creates an object that the clean-up doesn't know. */
  private call(args: string[], object?: object, namespace = this.session.namespace): Promise<string> {
    const options = { input: object && JSON.stringify(object), detached: process.platform !== 'win32' };
    return this.session.kubectl.run([...args, `--namespace=${namespace}`], options);
  }
}
