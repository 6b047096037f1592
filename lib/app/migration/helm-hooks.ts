import type { ApiObject } from 'cdk8s';
import { warnNow } from '../../core';
import type { IConnectable } from '../../pod/network';
import type { JobWorkload } from '../../workload';
import { OrderedMigration, OrderingStrategy, objectsOf, podsOf } from './ordering-strategy';
import { forEachPrerequisite } from './prerequisites';

/** The hook weight of the objects that must exist before the Job. */
const PREREQUISITE_WEIGHT = '-1';
const BEFORE = 'post-install,pre-upgrade';
const AFTER = 'post-install,post-upgrade';

/** Makes every object of the migration a hook, because Helm applies hooks before or after all other objects. */
export class HelmHooks implements OrderingStrategy {
  private workload?: JobWorkload;

  public constructor(private readonly migration: OrderedMigration) {
    const { check, before, after } = migration;
    check.that(before.length === 0 || after.length === 0, 'before and after are both given, but a Helm hook runs either before or after an upgrade: use two migrations');
  }

  public apply(workload: JobWorkload): void {
    this.workload = workload;
    this.annotate(workload.job);
    const { construct, before } = this.migration;
    forEachPrerequisite(workload.job, ({ kind, name, source }) => {
      if (before.length > 0 && kind === 'ConfigMap' && !source.node.scopes.includes(construct)) {
        warnNow(construct, 'migration-with-previous-config',
          `Helm updates the ConfigMap '${name}' after the pre-upgrade hook, so the migration gets the content of the previous release: `
          + 'set files on the migration itself, or use Ordering.gate()');
      }
    });
  }

  /** Adds a NetworkPolicy for the target as a hook: Helm updates the target's own policy only after the migration has run. */
  public connect(target: IConnectable): void {
    const { job, networkPolicy } = this.workload!;
    const pods = podsOf(this.migration, target);
    if (pods !== undefined && networkPolicy.node.tryFindChild(`To-${pods.name}`) === undefined) {
      pods.policy._emitIngressFrom(networkPolicy, `To-${pods.name}`, pods.ports);
    }
    this.annotate(job);
  }

  private annotate(job: ApiObject): void {
    const { construct, before } = this.migration;
    for (const object of objectsOf(construct)) {
      object.metadata.addAnnotation('helm.sh/hook', before.length > 0 ? BEFORE : AFTER);
      object.metadata.addAnnotation('helm.sh/hook-weight', object === job ? '0' : PREREQUISITE_WEIGHT);
      // a failed Job is kept for its logs
      object.metadata.addAnnotation('helm.sh/hook-delete-policy', `before-hook-creation${object === job ? ',hook-succeeded' : ''}`);
    }
  }
}
