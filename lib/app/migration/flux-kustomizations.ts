import { Chart } from 'cdk8s';
import { rejectNow } from '../../core';
import { markAppliedByFlux } from '../../core/manifest';
import type { IConnectable } from '../../pod/network';
import type { JobWorkload } from '../../workload';
import { OrderedMigration, OrderingStrategy, podsOf } from './ordering-strategy';
import { forEachPrerequisite } from './prerequisites';

/** Flux orders Kustomizations, which users write. This class only checks that the charts allow separate Kustomizations. */
export class FluxKustomizations implements OrderingStrategy {
  public constructor(private readonly migration: OrderedMigration) {
    const { construct, check, before, after } = migration;
    for (const other of [...before, ...after]) {
      check.that(Chart.of(other.construct) !== Chart.of(construct),
        `${other.prop} is in the migration's own chart, and Flux orders Kustomizations, not objects: put the migration into a chart of its own, or leave ordering out, because the gate also works with Flux`);
    }
  }

  public apply({ job }: JobWorkload): void {
    const { construct, before, after } = this.migration;
    [this.migration, ...before, ...after].forEach((one) => markAppliedByFlux(Chart.of(one.construct)));
    forEachPrerequisite(job, ({ kind, name, source }) => {
      if (before.some((other) => Chart.of(other.construct) === Chart.of(source))) {
        rejectNow(construct,
          `it needs the ${kind} '${name}' of ${source.node.path}, which Flux applies after the migration, so the first installation never ends: `
          + 'create it in the chart of the migration, or use Ordering.gate()');
      }
    });
  }

  public connect(target: IConnectable): void {
    const { check, before } = this.migration;
    const pods = podsOf(this.migration, target);
    const waiting = before.find((other) => pods !== undefined && Chart.of(pods.policy) === Chart.of(other.construct));
    if (waiting !== undefined) {
      throw check.error(
        `connectTo('${pods!.name}'): it is in the chart of ${waiting.construct.node.path}, which Flux applies after the migration, `
        + 'so the first installation never ends: put it into a chart of its own');
    }
  }
}
