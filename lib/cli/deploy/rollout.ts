import {
  ProbeWatch, Rollback, SourceChart, isAutoscaler, isSameChart, leftoversOf, recordAfter, recordApplied, rollbackOf, startOrder,
} from '../../analysis/deploy';
import { KubeObject, displayName } from '../../analysis/objects';
import { State, Status, constructName, isRunningJob, unappliedField } from '../../analysis/status';
import { ObjectSet, componentOf, idOf, listed } from '../../analysis/updates';
import { ExitCode, InputError, Invocation } from '../command';
import { forTerminal } from '../escape';
import { Waiting } from '../waiting';
import { secondsOf } from '../session';
import type { Reading } from '../status/reader';
import { reportOf } from '../status/text';
import { POLL_MS, waitForResult } from '../status/wait';
import type { Approved } from './preparation';
import type { Site, Survey } from './site';

/** The steps under the lock: the apply, the wait, and then pruning or the rollback. Each change first renews the lock. */
export class Rollout {
  /** The end of the wait for the rollout, and later of that for the rollback. */
  private deadline = 0;
  private failed: string[] = [];
  private readonly rewritten: string[] = [];

  constructor(
    private readonly site: Site, private readonly approved: Approved, private readonly invocation: Invocation, private readonly signal: AbortSignal,
  ) {}

  /** Succeeds only if the new manifests are running. */
  public async run(): Promise<ExitCode> {
    const { options, print } = this.invocation;
    const state = await this.rollOut();
    if (state === 'done') {
      await this.settle(this.site.charts, this.approved.plan.prune);
      print('Deployed.');
      return ExitCode.OK;
    }
    print(state === 'failed' ? await this.rollBack()
      : `Still waiting after --timeout ${options.timeout}. The rollout continues, and isn't rolled back: deploy again to wait for it.`);
    return ExitCode.FAILED;
  }

  private async rollOut(): Promise<State> {
    const { plan, before: { manifests, live } } = this.approved;
    const { servers, clients } = startOrder(manifests, live);
    this.startClock();
    await this.delete(plan.prune.filter(isAutoscaler));
    if (!await this.apply(manifests.filter((object) => !clients.includes(object)), live)) {
      return 'failed';
    }
    if (clients.length > 0) {
      const [first, second] = [servers, clients].map((objects) => listed([...new Set(objects.map(constructName))]));
      this.invocation.warn(`${second} will start after ${first}`);
      const reading = await this.wait(servers);
      if (reading.status.state !== 'done') {
        return this.report(reading);
      }
      if (!await this.apply(clients, live)) {
        return 'failed';
      }
    }
    return this.report(await this.wait(manifests, new ProbeWatch(live, secondsOf(this.invocation.options, 'probe-timeout'))));
  }

  /** Returns the last lines of the output. */
  private async rollBack(): Promise<string> {
    const { options, warn } = this.invocation;
    if (options['no-rollback']) {
      return 'Failed, and not rolled back because of --no-rollback.';
    }
    this.startClock();
    const { obstacles, charts, unstarted, started, survey } = await this.awaitJobs();
    if (obstacles.length > 0) {
      return ['Failed, and not rolled back:', ...obstacles.map((obstacle) => `  ${forTerminal(obstacle)}`), 'Correct the failure, and deploy again.'].join('\n');
    }
    warn('rolling back to the last successful deploy');
    const manifests = charts.flatMap(({ objects }) => objects);
    await this.delete([...unstarted, ...leftoversOf({ ...survey, manifests }, false).prune.filter(isAutoscaler)]);
    // a Job that is gone would run again
    const previous = manifests.filter(({ kind }) => kind !== 'Job');
    if (!await this.apply(previous, survey.live) || this.report(await this.wait(previous)) !== 'done') {
      return 'Failed, and the rollback hasn\'t succeeded either.';
    }
    await this.settle(charts, [...this.site.manifests, ...this.approved.plan.prune]);
    const ran = started.filter((job) => componentOf(job) !== 'credentials').map(displayName);
    return `Failed, and rolled back.${ran.length > 0 ? ` The changes of ${listed(ran)} to schemas and data remain.` : ''}`;
  }

  /** Decides about the rollback, once the Jobs that it must not interrupt have ended. */
  private async awaitJobs(): Promise<Rollback & { survey: Survey }> {
    const { plan, before } = this.approved;
    // after a run that was killed, the state before this one is already that of the new manifests
    const unwell = plan.objects.length === 0 ? [] : namesOf(before.status, 'failed', 'waiting');
    for (let isFirst = true; ; isFirst = false) {
      const survey = await this.site.survey();
      const rollback = rollbackOf(survey, this.failed.every((name) => unwell.includes(name)) ? this.failed : []);
      const running = listed(rollback.started.filter(isRunningJob).map(displayName));
      if (rollback.obstacles.length > 0 || running === '') {
        return { ...rollback, survey };
      }
      if (Date.now() > this.deadline) {
        return { ...rollback, survey, obstacles: [`${running} is still running`] };
      }
      if (isFirst) {
        this.invocation.warn(`the rollback waits for the end of ${running}`);
      }
      await new Waiting(0, this.signal).sleep(POLL_MS / 1000);
    }
  }

  /** Records charts as running, and then prunes, but only objects that the plan has shown. */
  private async settle(charts: SourceChart[], shown: KubeObject[]): Promise<void> {
    const { store } = this.site;
    const survey = await this.site.survey(charts.flatMap(({ objects }) => objects));
    const { prune, keep } = leftoversOf(survey, true);
    const record = (left: KubeObject[]): void => {
      store.records = store.records.map((one) => {
        const chart = charts.find((other) => isSameChart(one, other));
        return chart ? recordAfter(one, chart.objects, survey.live, new ObjectSet(left)) : one;
      });
    };
    const ids = new Set(shown.map(idOf));
    record([...prune, ...keep.keys()]);
    await store.save();
    await this.delete(prune.filter((object) => ids.has(idOf(object))));
    record([...prune.filter((object) => !ids.has(idOf(object))), ...keep.keys()]);
  }

  /** Returns whether all objects were accepted. kubectl continues after one that is rejected. */
  private async apply(objects: KubeObject[], live: ObjectSet): Promise<boolean> {
    const { store, writer } = this.site;
    this.signal.throwIfAborted();
    await store.save();
    try {
      const applied = await writer.apply(objects, live);
      store.records = store.records.map((record) => recordApplied(record, applied));
      this.rewritten.push(...objects.filter((object) => unappliedField(object, applied.get(idOf(object)) ?? object)).map(idOf));
      return true;
    } catch (error) {
      if (!(error instanceof InputError)) {
        throw error;
      }
      this.invocation.warn(`error: ${error.message}`);
      return false;
    }
  }

  private async delete(objects: KubeObject[]): Promise<void> {
    this.signal.throwIfAborted();
    if (objects.length > 0) {
      await this.site.store.save();
      await this.site.writer.delete(objects, this.signal);
      objects.forEach((object) => this.invocation.warn(`deleted ${displayName(object)}`));
    }
  }

  private async wait(objects: KubeObject[], probes?: ProbeWatch): Promise<Reading> {
    const reader = await this.site.readerOf(objects, this.rewritten);
    const read = async (since?: number): Promise<Reading> => {
      const { snapshot, status } = await reader.read(since);
      return { snapshot, status: probes?.judge(status, snapshot.now) ?? status };
    };
    return waitForResult({ read }, (this.deadline - Date.now()) / 1000, this.invocation, POLL_MS, this.signal);
  }

  private report({ status, snapshot }: Reading): State {
    this.invocation.print(reportOf(status, snapshot.now).join('\n'));
    this.failed = namesOf(status, 'failed');
    return status.state;
  }

  private startClock(): void {
    this.deadline = Date.now() + secondsOf(this.invocation.options, 'timeout') * 1000;
  }
}

function namesOf({ constructs }: Status, ...states: State[]): string[] {
  return constructs.filter(({ state }) => states.includes(state)).map(({ namespace, name }) => `${namespace}/${name}`);
}
