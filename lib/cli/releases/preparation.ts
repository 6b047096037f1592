import {
  ChartRecord, Owners, hasMark, recordAfter, recordBefore, replacedMigrations, reportedIn, withoutTaken,
} from './rules';
import { KubeObject, ObjectSet, differences, idFor, idOf, namespaceOf } from '../../analysis/objects';
import { failures } from '../../analysis/updates';
import { namespaceCalled, recordNamespace, resourceOf } from '../cluster';
import { Narrator, reportOf } from '../progress';
import { Waiting } from '../system';
import { ExitCode, InputError, Invocation } from '../terminal';
import { missingSecrets } from './missing-secrets';
import { checkOwners, warningsOf } from './neighbours';
import { Plan, planOf, planText, unchangedOf } from './plan';
import { deployOf } from './provenance';
import { Conflict, LOCK_SECONDS } from './record-store';
import { secretNotice } from './secret-notice';
import { recoverSecrets } from './secret-recovery';
import type { ReleaseContext, LiveState } from './context';

const POLL_SECONDS = 2;

/** A plan that has passed all checks, and the state that it is for. */
export interface Approved {
  readonly plan: Plan;
  readonly before: LiveState;
}

/** The steps before the apply: the plan, the checks, the confirmation and the lock. */
export class Preparation {
  /** The text of the last plan, and whether the user has confirmed it. */
  private shown = { text: '', isConfirmed: false };
  /** Whether Secrets were restored. */
  private recovery?: Promise<boolean>;

  constructor(
    private readonly context: ReleaseContext, private readonly invocation: Invocation,
    private readonly narrator: Narrator, private readonly signal: AbortSignal,
  ) {}

  /** Returns with the lock, or with the exit code if there is nothing to apply. If another run was faster, it plans again. */
  public async run(): Promise<Approved | ExitCode> {
    await this.awaitTurn();
    const [before, missing] = await Promise.all([this.context.readLive(), missingSecrets(this.context)]);
    this.context.input.check?.(this.context, before);
    this.recovery ??= recoverSecrets(this.context, before.live, this.invocation, this.signal);
    const ofSecrets = await this.recovery ? await missingSecrets(this.context) : missing;
    const plan = planOf(before, this.context.options, [...this.context.source.duplicates, ...ofSecrets]);
    checkOwners(this.context, before, plan);
    this.show({ plan, before });
    try {
      return await this.earlyResult({ plan, before }) ?? await this.checkAndLock({ plan, before });
    } catch (error) {
      if (!(error instanceof Conflict)) {
        throw error;
      }
      await this.context.store.release();
      return this.run();
    }
  }

  private show({ plan, before }: Approved): void {
    const [{ options }, { print, warn }] = [this.context, this.invocation];
    const text = planText(plan, before, this.context.kubectl.flags, options);
    if (text !== this.shown.text) {
      this.shown = { text, isConfirmed: false };
      warningsOf(this.context, before, plan).forEach((line) => warn(line));
      print(text);
    }
  }

  private async awaitTurn(): Promise<void> {
    const [{ options }, { warn }] = [this.context, this.invocation];
    const end = Date.now() + options.timeoutSeconds * 1000;
    let holder = await this.context.readRecords();
    if (holder !== undefined) {
      warn(`another deploy has the lock (${holder}). If it was killed, the lock expires in ${LOCK_SECONDS} s`);
    }
    while (holder !== undefined && !options.dryRun) {
      if (Date.now() > end) {
        throw new InputError(`the other deploy is still running after --timeout ${options.timeout}: try again when it has ended`);
      }
      this.narrator.awaited = `the lock of another deploy (${holder})`;
      await new Waiting(0, this.signal).sleep(POLL_SECONDS);
      holder = await this.context.readRecords();
    }
    this.narrator.awaited = 'the API server';
  }

  private async earlyResult({ plan, before }: Approved): Promise<ExitCode | undefined> {
    const { manifests, own, live, status, snapshot } = before;
    const rules = new Set(failures(plan.findings, 'error').map(({ rule }) => `--allow ${rule}`));
    if (rules.size > 0) {
      this.invocation.print(`Nothing was changed. Correct the errors, or accept them with ${[...rules].join(' ')}`);
      return ExitCode.FAILED;
    }
    const owners = new Owners(before);
    const takesOver = this.context.options.takeOver
      && manifests.some((object) => owners.of(live.get(idOf(object)) ?? object).length > 0);
    const left = new ObjectSet([...plan.keep.keys(), ...reportedIn(before)]);
    const isRecorded = (): boolean => this.context.charts.every((chart, i) =>
      chart.objects.flatMap((object) => live.get(idOf(object)) ?? []).every((object) => hasMark(object, chart))
      && differences(essenceOf(own[i]), essenceOf(recordAfter(chart, own[i], live, left))).length === 0);
    const isRunning = status.state === 'done' && replacedMigrations(before).jobs.length === 0
      && !manifests.some((object) => live.get(idOf(object))?.metadata.deletionTimestamp);
    if (plan.objects.length + plan.prune.length + plan.untracked.unreported.length > 0 || !isRunning || takesOver
      || !isRecorded()) {
      return undefined;
    }
    this.invocation.print([...reportOf(status, snapshot.now), ...await secretNotice(this.context, live),
      'Up to date.'].join('\n'));
    return ExitCode.OK;
  }

  private async checkAndLock({ plan, before }: Approved): Promise<Approved | ExitCode> {
    const { context: { charts, store, writer, options }, invocation: { print } } = this;
    const { manifests, own, live } = before;
    const namespaces = await this.missingNamespaces(before);
    namespaces.forEach(({ metadata }) => print(`The namespace ${metadata.name} will be created.`));
    const [deploy, checked] = await Promise.all([
      options.dryRun ? undefined : deployOf(this.context),
      this.dryRun({ plan, before }, namespaces, 'nothing was changed'),
    ]);
    let predicted = checked;
    if (options.dryRun) {
      print('The dry run has passed. Nothing was changed.');
      return ExitCode.OK;
    }
    if (this.needsConfirmation(plan)) {
      return this.confirm();
    }
    this.signal.throwIfAborted();
    if (namespaces.length > 0) {
      await writer.apply(namespaces, live).catch((error) => Promise.reject(/\(AlreadyExists\)/.test(error.message) ? new Conflict() : error));
      predicted = await this.dryRun({ plan, before }, [], 'only the namespace was created');
    }
    const taken = manifests.filter((object) => options.takeOver || !live.get(idOf(object)));
    this.context.takeOver(taken);
    store.deploy = { ...deploy!, id: store.deploy?.id ?? deploy!.id };
    await store.save([
      ...store.records.filter((record) => !own.includes(record)).map((record) => withoutTaken(record, new ObjectSet(taken))),
      ...charts.map((chart, i) => recordBefore(chart, own[i], live, predicted)),
    ]);
    await recordNamespace(this.context.session);
    return { plan, before };
  }

  /** A namespace with objects exists, which a user may not be allowed to check. */
  private async missingNamespaces({ manifests, live }: LiveState): Promise<KubeObject[]> {
    const empty = this.context.namespacesOf(manifests)
      .filter((name) => !live.all.some(({ metadata }) => metadata.namespace === name))
      .map((name) => new ObjectSet(manifests).get(idFor('Namespace', '', name)) ?? namespaceCalled(name));
    const existing = new ObjectSet(await this.context.cluster.find(empty));
    return empty.filter((namespace) => !existing.get(idOf(namespace)));
  }

  private dryRun({ plan, before }: Approved, namespaces: KubeObject[], outcome: string): Promise<ObjectSet> {
    const [{ manifests, live }, unchanged] = [before, unchangedOf(plan, before, this.context.options)];
    const served = [...new Set([...namespaces, ...manifests])]
      .filter((object) => !unchanged.has(object) && this.context.cluster.serves(resourceOf(object)));
    const dependent = served.filter((object) => namespaces.some(({ metadata }) => metadata.name === object.metadata.namespace)
      || (object.kind === 'Pod' && !live.get(idOf(object)))
      || (object.roleRef && !live.get(idOf(object)) && !live.get(idFor(object.roleRef.kind, namespaceOf(object), object.roleRef.name))));
    const changed = manifests.filter((manifest) => plan.objects.some(({ action, object }) => action === 'changed' && idOf(object) === idOf(manifest)));
    const adviceFor = ({ message }: Error): string => /Apply failed with \d+ conflict/.test(message) ? ': take these fields with --force-conflicts' : '';
    return this.context.writer.dryRun(served.filter((object) => !dependent.includes(object)), dependent, changed,
      plan.prune, live)
      .catch((error) => Promise.reject(new InputError(`the dry run was rejected, and ${outcome}: ${error.message}${adviceFor(error)}`)));
  }

  /** It is no guard: only objects without data are pruned, and a harm is an error. */
  private needsConfirmation({ prune }: Plan): boolean {
    const [{ options }, { confirm }] = [this.context, this.invocation];
    return confirm !== undefined && !options.yes && !this.shown.isConfirmed && prune.length > 0;
  }

  /** The cluster can change while the prompt is open, so a yes causes a new plan. */
  private async confirm(): Promise<Approved | ExitCode> {
    this.shown.isConfirmed = await this.invocation.confirm!('Deploy, and delete the objects that are marked with -?', this.signal);
    if (this.shown.isConfirmed) {
      return this.run();
    }
    this.invocation.print('Nothing was changed.');
    return ExitCode.FAILED;
  }
}

/** Leaves out the folder of a whole chart and the fields of the format of 09f0b19a, so an unchanged deploy only reads. */
function essenceOf({ entries, isWhole, isUnfinished, workloads, repositories }: ChartRecord): object {
  const objects = entries.map((entry) => ({ ...entry, rewritten: undefined, files: isWhole || entry.files }));
  return { objects, isUnfinished, workloads, repositories };
}
