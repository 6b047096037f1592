import {
  OldFailures, ProbeWatch, Rollback, SourceChart, chartBefore, isAutoscaler, isOwnedBy, isSameChart, leftoversOf,
  recordAfter, recordApplied, recordReported, reportedIn, restricts, rollbackOf, superseded, unwellIn, withExpiredJobs,
} from './rules';
import { KubeObject, ObjectSet, componentOf, displayName, idOf } from '../../analysis/objects';
import { Snapshot, State, unappliedField } from '../progress/diagnosis';
import { listed } from '../../analysis/updates';
import { Narrator, POLL_MS, Reading, failedIn, logsOfFailure, reportOf, waitForResult } from '../progress';
import { Waiting } from '../system';
import { ExitCode, InputError, Invocation, forTerminal } from '../terminal';
import { mark } from './marking';
import { MigrationLog } from './migration-log';
import { OrderedApply } from './ordered-apply';
import { withRetries } from './retries';
import { unchangedOf } from './plan';
import type { Approved } from './preparation';
import { Replacement } from './replacement';
import { secretNotice } from './secret-notice';
import type { ReleaseContext, LiveState } from './context';

const WAY_ON = 'The objects remain as after kubectl apply. Correct the failure, and deploy again.';
const WAY_BACK = 'To go back, check that the previous version works with the data as it is now. '
  + 'Then use the command rollback, or the steps that history prints.';

/** The steps under the lock: the apply, the wait, and then pruning or the rollback. Each change first renews the lock. */
export class Rollout {
  /** The end of the wait for the rollout, and later of that for the rollback. */
  private deadline = 0;
  private readonly rewritten: string[] = [];
  /** The objects as their last apply in this run has returned them, by their identity. */
  private readonly applied = new Map<string, KubeObject>();
  private readonly failed = new Set<string>();
  /** Those of the failed pods, which a rollback deletes. */
  private logs: string[] = [];
  private probes?: ProbeWatch;
  private readonly unchanged: Set<KubeObject>;
  private readonly order: OrderedApply;
  private readonly log?: MigrationLog;

  constructor(
    private readonly context: ReleaseContext, private readonly approved: Approved,
    private readonly invocation: Invocation,
    private readonly narrator: Narrator, private readonly signal: AbortSignal,
  ) {
    this.log = context.options.withLogs ? new MigrationLog(context.cluster, narrator, approved.before.live) : undefined;
    this.unchanged = unchangedOf(approved.plan, approved.before, context.options);
    this.order = new OrderedApply(approved, {
      apply: (objects) => this.apply(objects, approved.before.live),
      wait: async (objects, isEnough) => {
        const reading = await this.wait(objects, approved.before, isEnough && this.probes, isEnough);
        return reading.status.state === 'done' ? 'done' : this.report(reading);
      },
      warn: invocation.warn,
    });
  }

  /** Succeeds only if the new manifests are running. */
  public async run(): Promise<ExitCode> {
    const [{ print }, { store, options }] = [this.invocation, this.context];
    const state = await this.rollOut();
    if (state === 'done') {
      const live = await this.settle(this.context.charts, this.approved.plan.prune,
        this.approved.plan.untracked.unreported);
      store.conclude('deployed');
      print([...await secretNotice(this.context, live), 'Deployed.'].join('\n'));
      return ExitCode.OK;
    }
    store.conclude(state === 'failed' ? 'failed' : 'timed out');
    print(state === 'failed' ? await this.rollBack()
      : `Still waiting after --timeout ${options.timeout}. What was applied continues, and isn't rolled back: repeat the command to wait for it.`);
    return ExitCode.FAILED;
  }

  private async rollOut(): Promise<State> {
    const [{ plan, before }, { probeSeconds }] = [this.approved, this.context.options];
    const { manifests, live } = before;
    this.startClock();
    if (!await new Replacement(this.context, this.narrator, this.log, this.signal).run(before, this.deadline)) {
      return 'waiting';
    }
    // a mark would outdate the `resourceVersion` of an exported manifest
    const exported = new ObjectSet(manifests.filter(({ metadata }) => metadata.resourceVersion));
    await this.mark(this.context.charts, new ObjectSet(live.all.filter((object) => !exported.get(idOf(object)))));
    await this.delete(plan.prune.filter(isAutoscaler), live);
    this.probes = probeSeconds === undefined ? undefined : new ProbeWatch(live, probeSeconds);
    const state = await this.order.run();
    return state === 'done' ? this.report(await this.wait(manifests, before, this.probes)) : state;
  }

  /** Returns the last lines of the output. */
  private async rollBack(): Promise<string> {
    const { warn } = this.invocation;
    if (!this.context.options.rollsBack) {
      return 'Failed, and not rolled back because of --no-rollback.';
    }
    this.startClock();
    const { obstacles, previous, restored: changed, unstarted, started, current } = await this.decide();
    const restored = changed.filter((object) => !this.order.unapplied.some((one) => idOf(one) === idOf(object)));
    if (obstacles.length > 0) {
      const reasons = obstacles.map((obstacle) => `  ${forTerminal(obstacle)}`);
      const ways = previous.workloads.length > 0 ? [WAY_ON, WAY_BACK] : [WAY_ON];
      return ['Failed, and not rolled back:', ...reasons, ...ways].join('\n');
    }
    this.logs.forEach((line) => warn(line));
    warn('rolling back to what ran before this deploy. To inspect the failed pods, deploy with --no-rollback');
    const { before } = this.approved;
    const charts = this.context.charts.map((chart, i) => chartBefore(chart, before.own[i], before, previous));
    const manifests = previous.all;
    const added = new ObjectSet(this.context.manifests.filter((object) => !before.live.get(idOf(object))));
    const restrictions = leftoversOf({ ...current, manifests }, false).prune
      .filter((object) => added.get(idOf(object)) && restricts(object, before.live));
    await this.delete([...unstarted, ...restrictions], current.live);
    // these are as they were read, whatever their manifests say
    this.rewritten.push(...manifests.filter((object) => !restored.includes(object)).map(idOf));
    this.applied.clear();
    if (!await this.apply(restored, current.live, charts)
      || this.report(await this.wait(manifests.filter(({ kind }) => kind !== 'Job'), current)) !== 'done') {
      return 'Failed, and the rollback hasn\'t succeeded either.';
    }
    await this.settle(charts, added.all);
    this.context.store.conclude('rolled back');
    const ran = started.filter((job) => componentOf(job) !== 'credentials').map(displayName);
    return `Failed, and rolled back.${ran.length > 0 ? ` The changes of ${listed(ran)} to schemas and data remain.` : ''}`;
  }

  /** Decides about the rollback, once the Jobs and rollouts that it must not interrupt have ended. */
  private async decide(): Promise<Rollback & { current: LiveState }> {
    const { before } = this.approved;
    for (let isFirst = true; ; isFirst = false) {
      const current = await this.withRetries(() => this.context.readLive(this.context.manifests, this.rewritten));
      const status = this.probes?.judge(current.status, current.snapshot.now) ?? current.status;
      failedIn(status).forEach((name) => this.failed.add(name));
      await this.showLogs(current.snapshot);
      const applied = new ObjectSet([...this.applied.values()]);
      const rollback = rollbackOf({ ...current, before, applied, constructs: status.constructs, failed: this.failed });
      const unwell = unwellIn(before.snapshot, rollback.previous.all);
      rollback.obstacles.push(...unwell.map((name) => `${name} wasn't healthy before this deploy`));
      const running = listed(rollback.awaited.map((object) =>
        `${object.kind === 'Job' ? '' : 'the rollout of '}${displayName(object)}`));
      if (rollback.obstacles.length > 0 || running === '') {
        return { ...rollback, current };
      }
      if (Date.now() > this.deadline) {
        return { ...rollback, current, obstacles: [`${running} is still running`] };
      }
      this.narrator.awaited = `the end of ${running}`;
      if (isFirst) {
        this.invocation.warn(`the rollback waits for the end of ${running}`);
      }
      await new Waiting(0, this.signal).sleep(POLL_MS / 1000);
    }
  }

  /** Records charts as running, and then prunes, but only `shown`: what the plan has shown, or this run has added. Returns the cluster. */
  private async settle(charts: SourceChart[], shown: KubeObject[], reported: KubeObject[] = []): Promise<ObjectSet> {
    const { store } = this.context;
    const current = await this.withRetries(() => this.context.readLive(objectsOf(charts)));
    const { prune, keep } = leftoversOf(current, true);
    const record = (left: KubeObject[]): void => {
      const remaining = new ObjectSet([...left, ...keep.keys(), ...reportedIn(current)]);
      const [first, ...rest] = charts.map((chart, i) => recordAfter(chart, current.own[i], current.live, remaining));
      store.records = [...store.records.filter((one) => !charts.some((chart) => isSameChart(one, chart))), recordReported(first, reported), ...rest];
    };
    const ids = new Set(shown.map(idOf));
    record(prune);
    await this.withRetries(() => store.save());
    await this.delete(prune.filter((object) => ids.has(idOf(object))), current.live);
    record(prune.filter((object) => !ids.has(idOf(object))));
    [...keep].filter(([object, reason]) => reason && ids.has(idOf(object)))
      .forEach(([object, reason]) => this.invocation.warn(`${displayName(object)} remains because ${reason}`));
    return current.live;
  }

  /** Returns whether all objects were accepted. kubectl continues after one that is rejected. */
  private async apply(objects: KubeObject[], live: ObjectSet, charts = this.context.charts): Promise<boolean> {
    const { store, writer } = this.context;
    this.signal.throwIfAborted();
    await this.withRetries(() => store.save());
    let applied: ObjectSet;
    try {
      const sent = await writer.apply(objects.filter((object) => !this.unchanged.has(object)), live);
      applied = new ObjectSet([...sent.all, ...objects.filter((object) => this.unchanged.has(object)).map((object) => live.get(idOf(object))!)]);
    } catch (error) {
      if (!(error instanceof InputError)) {
        throw error;
      }
      this.invocation.warn(`error: ${error.message}`);
      const { live: left } = await this.withRetries(() => this.context.readLive());
      objects.flatMap((object) => left.get(idOf(object)) ?? []).forEach((one) => this.applied.set(idOf(one), one));
      await this.mark(charts, left);
      return false;
    }
    store.records = store.records.map((record) => charts.some((chart) => isSameChart(chart, record)) ? recordApplied(record, applied) : record);
    this.rewritten.push(...objects.filter((object) => unappliedField(object, applied.get(idOf(object)) ?? object)).map(idOf));
    applied.all.forEach((object) => this.applied.set(idOf(object), object));
    await this.mark(charts, applied);
    const terminating = listed(applied.all.filter(({ metadata }) => metadata.deletionTimestamp).map(displayName));
    if (terminating !== '') {
      throw new InputError(`${terminating} is being deleted, which no apply takes back: deploy again when it is gone`);
    }
    return true;
  }

  /** Without its marks, an object is still protected by the record, so a failure doesn't stop the rollout. */
  private async mark(charts: SourceChart[], live: ObjectSet): Promise<void> {
    await this.withRetries(() => mark(this.context, charts, live))
      .catch((error) => this.invocation.warn(`warning: not all objects are marked as those of this source: ${error.message}`));
  }

  private async delete(objects: KubeObject[], live: ObjectSet): Promise<void> {
    this.signal.throwIfAborted();
    if (objects.length > 0) {
      this.narrator.awaited = `the deletion of ${listed(objects.map(displayName))}`;
      await this.withRetries(() => this.context.store.save());
      await this.withRetries(() => this.context.writer.delete(objects, live, this.signal));
      objects.forEach((object) => this.invocation.warn(`deleted ${displayName(object)}`));
    }
  }

  /** `before`: the cluster just before the apply of the objects. `isEnough` ends the wait before all of them are done. */
  private async wait(
    objects: KubeObject[], before: LiveState, probes?: ProbeWatch, isEnough?: (snapshot: Snapshot) => boolean,
  ): Promise<Reading> {
    const reader = await this.withRetries(() => this.context.readerOf(objects, this.rewritten));
    const oldFailures = new OldFailures(before);
    const applied = objects.flatMap((object) => this.applied.get(idOf(object)) ?? []);
    const read = async (since?: number): Promise<Reading> => {
      const { snapshot, status } = await this.withRetries(() => reader.read(since));
      const judged = oldFailures.judge(probes?.judge(status, snapshot.now) ?? status, snapshot);
      const result = withExpiredJobs(judged, snapshot, applied);
      await this.showLogs(snapshot);
      return { snapshot, status: isEnough && result.state !== 'failed' ? { ...result, state: isEnough(snapshot) ? 'done' : 'waiting' } : result };
    };
    const reading = await waitForResult({ read }, (this.deadline - Date.now()) / 1000, this.narrator, POLL_MS, this.signal);
    const changed = listed(superseded(applied, before.live, new ObjectSet(reading.snapshot.live)).map(displayName));
    if (reading.status.state === 'done' && changed !== '') {
      throw new InputError(`${changed} has got another version since the apply: check who has changed it`);
    }
    return reading;
  }

  private async showLogs({ live }: Snapshot): Promise<void> {
    const jobs = [...this.applied.values()].filter(({ kind }) => kind === 'Job');
    await this.log?.show(live.filter((pod) => pod.kind === 'Pod' && jobs.some((job) => isOwnedBy(pod, job))));
  }

  private withRetries<T>(call: () => Promise<T>): Promise<T> {
    return withRetries(call, this.signal);
  }

  private report({ status, snapshot }: Reading): State {
    this.invocation.print(reportOf(this.narrator.unshown(status), snapshot.now, true).join('\n'));
    this.narrator.rememberDetails(status.constructs.flatMap(({ diagnoses }) => diagnoses));
    failedIn(status).forEach((name) => this.failed.add(name));
    this.logs = logsOfFailure(status, snapshot, (line) => this.narrator.hasShown(line));
    return status.state;
  }

  private startClock(): void {
    this.deadline = Date.now() + this.context.options.timeoutSeconds * 1000;
  }
}

/** Two charts can have the same object. */
function objectsOf(charts: SourceChart[]): KubeObject[] {
  return [...new Map(charts.flatMap(({ objects }) => objects).map((object) => [idOf(object), object])).values()];
}
