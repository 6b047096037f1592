import type { Check } from '../../core';
import { ArgoWaves } from './argo-waves';
import { FluxKustomizations } from './flux-kustomizations';
import { Gate } from './gate';
import { HelmHooks } from './helm-hooks';
import type { OrderedMigration, OrderingStrategy } from './ordering-strategy';

/** The mechanism that runs a migration before or after the rollout of other workloads. */
export class Ordering {
  /**
   * A gate in the pods, which works with every deployment tool, including `kubectl apply`. New pods can't start until the migration has written the
   * name of its Job as a key to the ConfigMap `<name>-done`. Pods of a version that was already migrated can always start, after a restart or a
   * rollback.
   */
  public static gate(): Ordering {
    return new Ordering('gate', (migration) => new Gate(migration));
  }

  /**
   * Argo CD sync waves. A failed Job ends the sync before the next wave. Prefer `gate()`: while a sync waits for a wave,
   * Argo CD applies no correcting commit.
   *
   * @see https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves/
   */
  public static argoCd(): Ordering {
    return new Ordering('argoCd', (migration) => new ArgoWaves(migration));
  }

  /**
   * `dependsOn` of Flux Kustomizations. The migration must be in a separate chart, so that it has its own file and Kustomization.
   *
   * @see https://fluxcd.io/flux/use-cases/running-jobs/
   */
  public static flux(): Ordering {
    return new Ordering('flux', (migration) => new FluxKustomizations(migration));
  }

  /**
   * Helm hooks, for the output of `cdk8s synth --format helm`: `pre-upgrade` or `post-upgrade`, and always `post-install`, because a database of the
   * same release doesn't exist earlier.
   *
   * @see https://helm.sh/docs/topics/charts_hooks/
   */
  public static helmHooks(): Ordering {
    return new Ordering('helmHooks', (migration) => new HelmHooks(migration));
  }

  /**
   * @internal
   */
  public static _check(check: Check, prop: string, value: unknown): void {
    check.instance(prop, value, Ordering, 'a factory such as Ordering.argoCd()');
  }

  private constructor(
    /**
     * The name in `PatternDefaults.explain()`.
     *
     * @internal
     */
    public readonly _displayName: string,
    private readonly make: (migration: OrderedMigration) => OrderingStrategy,
  ) {}

  /**
   * @internal
   */
  public _strategyFor(migration: OrderedMigration): OrderingStrategy {
    return this.make(migration);
  }
}
