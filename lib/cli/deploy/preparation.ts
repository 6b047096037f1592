import { collisionOf, isSameChart, managerOf, recordAfter, recordBefore, withoutTaken } from '../../analysis/deploy';
import { KubeObject, displayName } from '../../analysis/objects';
import { ObjectSet, differences, failures, idFor, idOf, listed, namespaceOf } from '../../analysis/updates';
import { ExitCode, InputError, Invocation } from '../command';
import { resourceOf } from '../input/cluster';
import { Waiting } from '../waiting';
import { secondsOf } from '../session';
import { reportOf } from '../status/text';
import { Plan, planOf, planText } from './plan';
import { Conflict, LOCK_SECONDS } from './record-store';
import type { Site, Survey } from './site';

const POLL_SECONDS = 2;

/** A plan that has passed all checks, and the state that it is for. */
export interface Approved {
  readonly plan: Plan;
  readonly before: Survey;
}

/** The steps before the apply: the plan, the checks, the confirmation and the lock. */
export class Preparation {
  constructor(private readonly site: Site, private readonly invocation: Invocation, private readonly signal: AbortSignal) {}

  /** Returns with the lock, or with the exit code if there is nothing to apply. If another run was faster, it plans again. */
  public async run(): Promise<Approved | ExitCode> {
    await this.awaitTurn();
    const before = await this.site.survey();
    this.checkOwners(before);
    const plan = planOf(before, this.invocation.options);
    this.invocation.print(planText(plan, before.manifests, this.site.kubectl.flags, this.invocation.options['dry-run']));
    try {
      return this.earlyResult({ plan, before }) ?? await this.checkAndLock({ plan, before });
    } catch (error) {
      if (!(error instanceof Conflict)) {
        throw error;
      }
      await this.site.store.release();
      return this.run();
    }
  }

  private async awaitTurn(): Promise<void> {
    const { options, warn } = this.invocation;
    const end = Date.now() + secondsOf(options, 'timeout') * 1000;
    let holder = await this.site.store.read();
    if (holder !== undefined) {
      warn(`another deploy has the lock (${holder}). If it was killed, the lock expires in ${LOCK_SECONDS} s`);
    }
    while (holder !== undefined && !options['dry-run']) {
      if (Date.now() > end) {
        throw new InputError(`the other deploy is still running after --timeout ${options.timeout}: try again when it has ended`);
      }
      await new Waiting(0, this.signal).sleep(POLL_SECONDS);
      holder = await this.site.store.read();
    }
  }

  private checkOwners({ manifests, live, others }: Survey): void {
    const foreign = manifests.flatMap((object) => live.get(idOf(object)) ?? []).filter(managerOf);
    if (foreign.length > 0) {
      throw new InputError(`${managerOf(foreign[0])} manages ${listed(foreign.map(displayName))}: `
        + 'deploy with that tool, or remove its marks (docs/reference/deploy.md)');
    }
    const collision = collisionOf(this.site.charts, this.site.store.records, live);
    if (collision !== undefined && !this.invocation.options['take-over']) {
      throw new InputError(collision);
    }
    const running = others.filter(({ entries }) => entries.some(({ object }) => live.get(idOf(object))));
    if (running.length > 0) {
      this.invocation.warn(`charts that aren't in the source remain as they are: ${listed(running.map(({ namespace, name }) => `${namespace}/${name}`))}`);
    }
  }

  private earlyResult({ plan, before: { own, live, status, snapshot } }: Approved): ExitCode | undefined {
    const rules = new Set(failures(plan.findings, 'error').map(({ rule }) => `--allow ${rule}`));
    if (rules.size > 0) {
      this.invocation.print(`Nothing was changed. Correct the errors, or accept them with ${[...rules].join(' ')}`);
      return ExitCode.FAILED;
    }
    const left = new ObjectSet([...plan.keep.keys()]);
    const isRecorded = this.site.charts.every((chart) => own.some((record) =>
      isSameChart(chart, record) && differences(record, recordAfter(record, chart.objects, live, left)).length === 0));
    if (plan.objects.length + plan.prune.length > 0 || status.state !== 'done' || !isRecorded) {
      return undefined;
    }
    this.invocation.print([...reportOf(status, snapshot.now), 'Up to date.'].join('\n'));
    return ExitCode.OK;
  }

  private async checkAndLock({ plan, before }: Approved): Promise<Approved | ExitCode> {
    const { site: { charts, store, writer }, invocation: { options, print } } = this;
    const { manifests, own, others, live } = before;
    const namespaces = await this.missingNamespaces(before);
    namespaces.forEach(({ metadata }) => print(`The namespace ${metadata.name} will be created.`));
    let predicted = await this.dryRun({ plan, before }, namespaces, 'nothing was changed');
    if (options['dry-run'] || !await this.isConfirmed(plan)) {
      print(options['dry-run'] ? 'The dry run has passed. Nothing was changed.' : 'Nothing was changed.');
      return options['dry-run'] ? ExitCode.OK : ExitCode.FAILED;
    }
    this.signal.throwIfAborted();
    if (namespaces.length > 0) {
      await writer.apply(namespaces, live).catch((error) => Promise.reject(/\(AlreadyExists\)/.test(error.message) ? new Conflict() : error));
      predicted = await this.dryRun({ plan, before }, [], 'only the namespace was created');
    }
    await store.save([
      ...others.map((record) => options['take-over'] ? withoutTaken(record, new ObjectSet(manifests)) : record),
      ...charts.map((chart) => recordBefore(chart, own.find((record) => isSameChart(chart, record)), live, predicted)),
    ]);
    return { plan, before };
  }

  /** A namespace with objects exists, which a user may not be allowed to check. */
  private async missingNamespaces({ manifests, live }: Survey): Promise<KubeObject[]> {
    const empty = this.site.namespacesOf(manifests).filter((name) => !live.all.some(({ metadata }) => metadata.namespace === name))
      .map((name) => new ObjectSet(manifests).get(idFor('Namespace', '', name)) ?? { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    const existing = new ObjectSet(await this.site.writer.send(['get', '--ignore-not-found'], empty));
    return empty.filter((namespace) => !existing.get(idOf(namespace)));
  }

  private dryRun({ plan, before: { manifests, live } }: Approved, namespaces: KubeObject[], outcome: string): Promise<ObjectSet> {
    const served = [...new Set([...namespaces, ...manifests])].filter((object) => this.site.cluster.serves(resourceOf(object)));
    const dependent = served.filter((object) => namespaces.some(({ metadata }) => metadata.name === object.metadata.namespace)
      || (object.roleRef && !live.get(idOf(object)) && !live.get(idFor(object.roleRef.kind, namespaceOf(object), object.roleRef.name))));
    return this.site.writer.dryRun(served.filter((object) => !dependent.includes(object)), dependent, plan.prune, live)
      .catch((error) => Promise.reject(new InputError(`the dry run was rejected, and ${outcome}: ${error.message}`)));
  }

  private async isConfirmed({ prune, findings }: Plan): Promise<boolean> {
    const { options, confirm } = this.invocation;
    const isFinal = findings.some(({ effect, allowed }) => ['data-loss', 'irreversible'].includes(effect) && !allowed);
    if (confirm === undefined || options.yes || (prune.length === 0 && !isFinal)) {
      return true;
    }
    return confirm(prune.length > 0 ? 'Deploy, and delete the objects that are marked with -?' : 'Deploy despite these warnings?', this.signal);
  }
}
