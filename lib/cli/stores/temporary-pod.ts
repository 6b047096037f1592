import { once } from 'events';
import type { KubeObject } from '../../analysis/objects';
import { STUCK, Session, callerOf, resourceOf, secretCalled } from '../cluster';
import { KubectlCall, Waiting } from '../system';
import { InputError } from '../terminal';
import { CONTAINER, PodObjects, RUN } from './listing-pod';

const POLL_MS = 300;
/** Enough for a new node and its images. */
const START_MS = 10 * 60_000;
/** The listing is one line, and the lines before it explain a crash. */
const LOG_LINES = 20;
const DELETED = { phase: 'Failed', message: 'it was deleted' };

/** Creates a pod for one command, and deletes what it has created. */
export class TemporaryPod {
  private readonly name: string;
  private readonly kubectl: KubectlCall;

  public constructor(private readonly session: Session, private readonly objects: PodObjects) {
    this.name = objects.pod.metadata.name;
    this.kubectl = callerOf(session);
  }

  /** Runs the pod, and returns the end of its log. */
  public async log(signal: AbortSignal): Promise<string> {
    await this.start(signal, 'terminated');
    return this.session.cluster.log(this.session.namespace, this.name, { container: CONTAINER, tailLines: LOG_LINES });
  }

  /** Starts an idle pod, calls `use` with its name, and cleans up. */
  public async whileRunning<T>(signal: AbortSignal, warn: (line: string) => void, use: (pod: string) => Promise<T>): Promise<T> {
    try {
      await this.start(AbortSignal.any([signal, AbortSignal.timeout(START_MS)]), 'running');
      // the end of the pod then ends its programs
      const aborted = once(signal, 'abort').then(() => Promise.reject(signal.reason));
      return await Promise.race([use(this.name), aborted]);
    } catch (error) {
      throw error === signal.reason ? new InputError(signal.reason.message) : error;
    } finally {
      (await this.cleanUp('--wait=false')).forEach((error) => warn(`warning: ${error}`));
    }
  }

  /** Returns the errors. A ServiceAccount that an apply has taken over in the meantime has more labels, and remains. */
  public async cleanUp(wait = '--timeout=60s'): Promise<string[]> {
    const { account, parts } = this.objects;
    const steps = [
      [['Pod', ...new Set(parts.map(resourceOf))].join(','), `--selector=${RUN}=${this.name}`],
      ...account ? [['ServiceAccount', `--selector=${RUN}=${this.name},!app.kubernetes.io/instance`]] : [],
    ];
    const errors: string[] = [];
    for (const step of steps) {
      await this.kubectl(['delete', ...step, '--ignore-not-found', wait])
        .catch((error) => errors.push(`${error.message}: run kubectl delete ${step[0]} '${step[1]}'`));
    }
    return errors;
  }

  /** Fails if a Secret is missing. They are optional for the pod, and the user may lack the permission to get them. */
  public async checkSecrets(names: string[]): Promise<void> {
    for (const name of names) {
      if (!await this.find(secretCalled(name, this.session.namespace)).catch(() => true)) {
        throw new InputError(`the Secret ${name} doesn't exist: create the Secrets of the store and the passphrase first`);
      }
    }
  }

  /** Requests aren't aborted, so that none creates an object after the clean-up. */
  private async start(signal: AbortSignal, state: string): Promise<void> {
    const { account, pod, parts } = this.objects;
    if (account && !await this.find(account)) {
      await this.create([account]);
    }
    signal.throwIfAborted();
    const uid = await this.create([pod], '--output=jsonpath={.metadata.uid}');
    // if the command is killed, deleting the pod deletes its parts
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: this.name, uid }];
    await this.create(parts.map((part) => ({ ...part, metadata: { ...part.metadata, ownerReferences } })));
    await this.awaitState(signal, state);
  }

  private async find(object: KubeObject): Promise<KubeObject | undefined> {
    return (await this.session.cluster.find([object], this.session.namespace))[0];
  }

  private create(items: KubeObject[], ...flags: string[]): Promise<string> {
    const input = JSON.stringify(items.length === 1 ? items[0] : { apiVersion: 'v1', kind: 'List', items });
    return this.kubectl(['create', '--filename=-', ...flags], { input });
  }

  /** Waits for the container, not for the pod: the proxy of a service mesh may keep that running. */
  private async awaitState(signal: AbortSignal, wanted: string): Promise<void> {
    const waiting = new Waiting(POLL_MS, signal);
    for (;;) {
      const { status = {} } = await this.find(this.objects.pod) ?? { status: DELETED };
      const containers: any[] = [...status.initContainerStatuses ?? [], ...status.containerStatuses ?? []];
      if (containers.some(({ name, state }) => name === CONTAINER && state[wanted])) {
        return;
      }
      const reasons = containers.flatMap(({ state }) => state.waiting ?? []);
      const stuck = status.phase === 'Failed' ? status : reasons.find(({ reason }) => STUCK.test(reason));
      if (stuck) {
        throw new InputError(`the pod ${this.name} can't run: ${stuck.message ?? stuck.reason ?? 'an init container has failed'}`);
      }
      await waiting.sleep(POLL_MS / 1000).catch(async (error) => {
        throw new InputError(`${error.message}, while the pod ${this.name} was ${status.phase}${await this.lastWarning()}`);
      });
    }
  }

  private async lastWarning(): Promise<string> {
    const events = await this.session.cluster.warningsAbout(`name=${this.name}`, this.session.namespace).catch(() => []);
    return events.length > 0 ? `: ${events.at(-1)!.message}` : '';
  }
}
