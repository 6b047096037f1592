import { Chart } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { isInTree } from './emit-shared';
import { annotateLate } from './late-annotations';
import { isClusterWide } from './manifest-check';
import { PROTECTION, SYNC_OPTIONS } from './sync-options';

/** Keeps Argo CD, Flux and Helm from pruning an object, and Argo CD from reporting it as OutOfSync from then on. */
export const NOT_PRUNED = {
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
  [SYNC_OPTIONS]: 'Prune=false',
  'helm.sh/resource-policy': 'keep',
  'kustomize.toolkit.fluxcd.io/prune': 'disabled',
};

/** Like `NOT_PRUNED`, for data: the object also outlives its Application in Argo CD. */
export const NOT_DELETED = { ...NOT_PRUNED, [SYNC_OPTIONS]: PROTECTION };

/** Leaves an object out of the health of its Application in Argo CD. */
export const IGNORE_HEALTH = { 'argocd.argoproj.io/ignore-healthcheck': 'true' };

/** Adds `NOT_PRUNED` to annotations. The user's other sync options remain, and so does a decision about pruning. */
export function notPruned(given: { [key: string]: string } = {}): { [key: string]: string } {
  const options = [.../Prune=/.test(given[SYNC_OPTIONS]) ? [] : [NOT_PRUNED[SYNC_OPTIONS]], given[SYNC_OPTIONS]];
  return { ...NOT_PRUNED, ...given, [SYNC_OPTIONS]: options.filter(Boolean).join(',') };
}

/** Adds `NOT_DELETED` to the objects that a construct needs, in its namespace or cluster-wide, whichever construct creates them. */
export function keepWith(scope: Construct, isNeeded: (object: ApiObject) => boolean): void {
  const { namespace } = Chart.of(scope);
  annotateLate(scope, (object, { metadata }) => {
    const isVisible = object.chart.namespace === namespace || isClusterWide(object);
    if (!isVisible || !isNeeded(object) || !isInTree(scope)) {
      return undefined;
    }
    const given: { [key: string]: string } = metadata?.annotations ?? {};
    const options = given[SYNC_OPTIONS]?.split(',').filter((option) => !/^\s*(Prune|Delete)=/.test(option)) ?? [];
    return { ...NOT_DELETED, [SYNC_OPTIONS]: [NOT_DELETED[SYNC_OPTIONS], ...options].join(',') };
  });
}
