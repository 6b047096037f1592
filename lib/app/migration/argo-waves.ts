import { ApiObject, Lazy } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { podTemplateOf, selects } from '../../analysis/objects';
import { atSynthesis, warn, rejectNow } from '../../core';
import { annotateLate, fieldsOf, isInTree } from '../../core/manifest';
import { PersistentFolder } from '../../pod/storage';
import type { JobWorkload } from '../../workload';
import { BootstrapJob, OneOffJob } from '..';
import { OrderedMigration, OrderingStrategy, objectsOf } from './ordering-strategy';
import { RolloutOrder } from './rollout-order';

const WAVE = 'argocd.argoproj.io/sync-wave';

/** Argo CD reports these as degraded until their workload exists, and ends the sync. */
const AUTOSCALERS = ['HorizontalPodAutoscaler', 'ScaledObject'];

/**
 * Objects without an order are in wave 0, a migration is in the next wave, and the workloads that wait for it are in the one after that.
 * Autoscalers, claims and load balancers are in the wave of their workload: a sync waits until all objects of a wave are
 * healthy, a claim is bound with its first pod, and a load balancer of k3s has the addresses of nodes with ready pods.
 * Objects that may never get healthy are in the last wave, for which a sync doesn't wait.
 *
 * @see https://argo-cd.readthedocs.io/en/stable/operator-manual/health/
 */
export class ArgoWaves implements OrderingStrategy {
  public constructor(private readonly migration: OrderedMigration) {}

  public apply({ job }: JobWorkload): void {
    const { construct, before, after } = this.migration;
    const ordered = [{ object: job, construct }, ...before, ...after];
    for (const workload of ordered) {
      const autoscalers = objectsOf(workload.construct).filter(({ kind }) => AUTOSCALERS.includes(kind));
      const wave = () => mayStayUnhealthy(workload.object) ? lastWave(construct.node.root) : RolloutOrder.of(construct).level(workload.construct);
      [workload.object, ...autoscalers].forEach((object) => setWave(object, wave));
    }
    const isOrdered = (user: IConstruct) => ordered.some((workload) => user.node.scopes.includes(workload.construct));
    construct.node.root.node.findAll().filter((node): node is PersistentFolder => node instanceof PersistentFolder && node._users.some(isOrdered))
      .forEach((folder) => setWave(folder.claim, () => waveOfClaim(folder)));
    warn(construct, 'argo-sync-waits',
      'with Ordering.argoCd(), a sync waits without a limit for a database or a migration that can\'t start, and '
      + 'Argo CD never applies the correction: leave ordering out with your next version, or set '
      + 'controller.sync.timeout.seconds in Argo CD (docs/how-to/argo-cd.md)');
    atSynthesis(construct, () => checkEarlyJobs(this.migration));
    annotateLate(construct, (object, manifest) => {
      const wave = manifest.metadata?.annotations?.[WAVE] === undefined ? lateWave(object, manifest) : undefined;
      return wave !== undefined && isInTree(construct) ? { [WAVE]: String(wave) } : undefined;
    });
  }
}

/** A sync waits for a Job in wave 0, which can't succeed before the app that it calls exists. */
function checkEarlyJobs({ construct, before }: OrderedMigration): void {
  const jobs = construct.node.root.node.findAll().filter((node): node is OneOffJob =>
    node instanceof OneOffJob && node.job.toJson().metadata.annotations?.[WAVE] === undefined);
  for (const job of jobs) {
    const peers: any[] = (fieldsOf(job.networkPolicy.resource).spec.egress ?? []).flatMap(({ to = [] }) => to);
    const called = before.find(({ object }) => object.chart === job.job.chart && peers.some(({ podSelector, namespaceSelector }) =>
      !namespaceSelector && Object.keys(podSelector?.matchLabels ?? {}).length > 0
      && selects(podSelector, podTemplateOf(object.toJson())?.metadata?.labels)));
    if (called !== undefined) {
      rejectNow(job,
        `it connects to ${called.construct.node.path}, which Argo CD creates only after this Job has succeeded: `
        + `add the Job to before of ${construct.node.path}`);
    }
  }
}

/** Returns the wave of an object that may be created after the migration, if it needs one. */
function lateWave(object: ApiObject, manifest: any): number | undefined {
  if (object.kind === 'Service' && manifest.spec?.type === 'LoadBalancer') {
    return waveOfLoadBalancer(object, manifest.spec.selector) || undefined;
  }
  return mayStayUnhealthy(object) ? lastWave(object.node.root) : undefined;
}

function waveOfLoadBalancer(service: ApiObject, matchLabels: object): number {
  const backends = objectsOf(service.node.root)
    .filter(({ kind }) => ['Deployment', 'StatefulSet'].includes(kind))
    .filter((object) => object.chart.namespace === service.chart.namespace && startsPods(object))
    .filter((object) => selects({ matchLabels }, podTemplateOf(object.toJson())?.metadata?.labels));
  return Math.min(lastWave(service.node.root), ...backends.map((one) => RolloutOrder.of(service).levelOfOwner(one)));
}

/**
 * Whether an object is a CronJob, which can be suspended or have a failed run, the launcher of a `BootstrapJob`, which
 * waits for such a CronJob, or a claim that no pod mounts yet.
 */
function mayStayUnhealthy(object: ApiObject): boolean {
  const isLauncher = object.node.scopes.some((scope) => scope instanceof BootstrapJob && scope.launcher === object);
  const folder = object.node.scope;
  return folder instanceof PersistentFolder && folder.claim === object
    ? !folder._users.some(startsPods)
    : object.kind === 'CronJob' || isLauncher;
}

function waveOfClaim(folder: PersistentFolder): number {
  return Math.min(lastWave(folder.node.root), ...folder._users.filter(startsPods).map((user) => RolloutOrder.of(folder).levelOfOwner(user)));
}

function lastWave(root: IConstruct): number {
  return root.node.findAll().reduce((last, node) => Math.max(last, RolloutOrder.of(root).level(node)), 0);
}

/** Whether a workload has pods as soon as its own wave is applied. */
function startsPods(workload: IConstruct): boolean {
  return !(workload instanceof BootstrapJob) && objectsOf(workload).some((object) => ['Deployment', 'StatefulSet', 'Job'].includes(object.kind) && object.toJson().spec.replicas !== 0);
}

/** `wave` is called at synthesis, when the order is complete. */
function setWave(object: ApiObject, wave: () => number): void {
  object.metadata.addAnnotation(WAVE, Lazy.any({ produce: () => String(wave()) }));
}
