import type { KubeObject } from '../../../analysis/objects';
import { Instance, partOf } from '../../databases';
import { Session, callerOf } from '../../cluster';
import { KubectlCall, Waiting } from '../../system';
import { InputError } from '../../terminal';
import { Faults } from './faults';
import { HistoryReport, violationOf } from './ledger/check-history';
import { Load } from './load';
import { loadCommand } from './load-pod';
import { readyMembers } from './members';
import type { Report, ScenarioResult } from './report';
import { Sandbox } from './sandbox';
import { SCENARIOS, Situation } from './scenarios';

const NEEDED_RIGHTS = 'prove needs more than the ClusterRole admin. It creates a namespace or lists all objects of an empty one, '
  + 'and it lists StorageClasses and PersistentVolumes. Ask the cluster\'s administrator to run it';

/** The settings of a run. */
export interface Plan {
  readonly namespace: string;
  readonly instance: Instance;
  /** The instance, its Secrets and the load. */
  readonly objects: KubeObject[];
  readonly scenarios: string[];
  readonly perSecond: number;
  readonly maxRecoverySeconds: number;
  readonly maxPauseSeconds?: number;
}

const POLL_MS = 2000;
/** For new nodes, volumes and image pulls. */
const START_SECONDS = 900;
/** The time for which an instance must be healthy to count as recovered. Readiness probes need 15 s to detect a dead server. */
const STABLE_SECONDS = 15;
/** Undisturbed load before each fault, which determines the rate of the run. */
const STEADY_SECONDS = 5;
const PROGRESS_MS = 30_000;

/** One run: creates the instance, causes the faults under load, and deletes everything. */
export class Proof {
  private readonly sandbox: Sandbox;
  private readonly kubectl: KubectlCall;
  private readonly waiting: Waiting;
  private readonly load: Load;
  private readonly results: ScenarioResult[] = [];
  private writes?: HistoryReport;

  /** `signal` ends the run. It doesn't interrupt the creation of objects or the clean-up, so that none is missed. */
  public constructor(
    private readonly session: Session,
    private readonly plan: Plan,
    private readonly signal: AbortSignal,
    private readonly log: (line: string) => void,
  ) {
    const kubectl = callerOf(session);
    this.sandbox = new Sandbox(kubectl, session.cluster, plan.namespace, plan.instance, plan.objects);
    this.kubectl = async (args, options) => {
      signal.throwIfAborted();
      return kubectl(args, { ...options, signal });
    };
    this.waiting = new Waiting(POLL_MS, signal);
    this.load = new Load(this.kubectl, loadCommand(plan.instance, 'read'), plan.perSecond);
  }

  public async run(): Promise<Report> {
    const began = Date.now();
    await this.sandbox.open().catch((error) =>
      Promise.reject(/\(Forbidden\)/.test(error.message) ? new InputError(`${NEEDED_RIGHTS}: ${error.message}`) : error));
    const error = await this.runScenarios().then(() => undefined, (cause) => (this.signal.reason ?? cause).message as string);
    this.log('deleting the instance and its volumes');
    const leftovers = await this.sandbox.close();
    const { results, writes, plan: { namespace, instance, scenarios } } = this;
    const { replicas: members, template } = partOf(instance, 'StatefulSet').spec;
    const failures = results.flatMap(({ name, failure }) => failure ? `${name}: ${failure}` : []);
    const reasons = [...failures, error ?? writes?.inconclusive ?? []].flat();
    return {
      verdict: failures.length > 0 ? 'failed' : reasons.length > 0 ? 'inconclusive' : 'passed',
      reasons,
      instance: { name: instance.name, engine: instance.product.name, image: template.spec.containers[0].image, members, namespace },
      seconds: secondsSince(began),
      scenarios: results,
      notCompleted: scenarios.slice(results.length),
      writes: writes && {
        acknowledged: writes.acked, lost: writes.lost, unknown: writes.unknown, duplicates: writes.duplicates, outOfOrder: writes.outOfOrder,
        perSecond: Math.round(writes.steady.perSecond),
      },
      leftovers,
    };
  }

  private async runScenarios(): Promise<void> {
    const { instance, namespace, objects, scenarios } = this.plan;
    this.signal.throwIfAborted();
    this.log(`creating ${instance.name} in the namespace ${namespace}`);
    await this.sandbox.create(objects.filter(({ kind }) => kind !== 'Pod'));
    await this.until('ready members', START_SECONDS, () => readyMembers(this.session, instance));
    await this.sandbox.create(objects.filter(({ kind }) => kind === 'Pod'));
    await this.stable('the first writes', START_SECONDS);
    for (const [i, name] of scenarios.entries()) {
      this.log(`${i + 1}/${scenarios.length} ${name}: ${SCENARIOS[name].description}`);
      const result = await this.runScenario(name);
      this.results.push(result);
      if (result.recoverySeconds === undefined) {
        return;
      }
    }
  }

  private async runScenario(name: string): Promise<ScenarioResult> {
    const { load, waiting, session } = this;
    const { instance: { product }, perSecond, maxRecoverySeconds, maxPauseSeconds = Infinity } = this.plan;
    await load.mark('steady', true);
    await waiting.sleep(STEADY_SECONDS);
    const before = await this.until('a healthy instance', maxRecoverySeconds, () => this.healthy());
    await load.mark(name, false);
    const isComplete = await SCENARIOS[name].cause({ ...before, product, waiting, session, faults: new Faults(this.kubectl) });
    const recovery = await this.stable('the recovery', maxRecoverySeconds, isComplete || undefined).catch((error: Error) => error);
    // throws if the run has ended, or has lost the cluster or the load: that says nothing about the instance
    await load.update();
    const { longestGapMs, acked: acknowledged } = load.window;
    const result = { name, primaryBefore: before.primary.metadata.name, pauseSeconds: longestGapMs / 1000, acknowledged };
    if ('message' in recovery) {
      return { ...result, failure: recovery.message };
    }
    const previous = this.writes;
    const writes = this.writes = await load.verify();
    const added = (field: 'lost' | 'outOfOrder') => (writes[field] ?? 0) - (previous?.[field] ?? 0);
    const tooLong = result.pauseSeconds > maxPauseSeconds ? `writes paused for ${result.pauseSeconds} s, more than ${maxPauseSeconds} s` : undefined;
    const mayLose = SCENARIOS[name].isPlanned ? 0 : (product.lossSeconds ?? 0) * perSecond;
    const lost = added('lost') > mayLose ? added('lost') : 0;
    const failure = violationOf({ ...writes, lost, outOfOrder: added('outOfOrder') }) ?? tooLong;
    return { ...result, ...recovery, lost: added('lost'), failure };
  }

  /** Waits until the instance has been healthy for STABLE_SECONDS. The recovery time ends at their start. */
  private stable(what: string, seconds: number, isComplete = async () => true): Promise<{ recoverySeconds: number; primaryAfter: string }> {
    const began = Date.now();
    let healthyAfter: number | undefined;
    return this.until(what, seconds + STABLE_SECONDS, async () => {
      const previous = healthyAfter;
      healthyAfter = undefined;
      const { primary } = await this.healthy();
      if (previous === undefined && !await isComplete()) {
        throw new Error('the fault hasn\'t taken effect');
      }
      healthyAfter = previous ?? secondsSince(began);
      return secondsSince(began) - healthyAfter >= STABLE_SECONDS && { recoverySeconds: healthyAfter, primaryAfter: primary.metadata.name };
    });
  }

  /** Throws unless all members are ready, one is the primary, and writes are acknowledged. */
  private async healthy(): Promise<Pick<Situation, 'pods' | 'primary'>> {
    const { instance } = this.plan;
    const pods = await readyMembers(this.session, instance);
    await this.load.checkWrites();
    const primaries = await instance.product.primaries(pods, this.kubectl);
    if (primaries.length !== 1) {
      throw new Error(`${primaries.length} members are the primary`);
    }
    return { pods, primary: pods.find(({ metadata }) => metadata.name === primaries[0])! };
  }

  /** Logs the reason of a long wait. */
  private until<T>(what: string, seconds: number, condition: () => Promise<T | false>): Promise<T> {
    let logged = Date.now();
    return this.waiting.until(what, seconds, () => condition().catch((error) => {
      if (Date.now() - logged > PROGRESS_MS) {
        logged = Date.now();
        this.log(`waiting for ${what}: ${error.message}`);
      }
      throw error;
    }));
  }
}

function secondsSince(time: number): number {
  return Math.round((Date.now() - time) / 1000);
}
