import type { IConstruct } from 'constructs';
import { Defaults, Slot, warnNow } from '..';

/** The annotation that keeps Flux from replacing `${VAR}` and `$$` in an object, with the value `disabled`. */
export const FLUX_SUBSTITUTE = 'kustomize.toolkit.fluxcd.io/substitute';

/** The kinds in which Kubernetes needs `$$` for a literal dollar, or that have the values of variables. */
const KINDS = ['Deployment', 'StatefulSet', 'CronJob', 'ConfigMap'];
/** `$${VAR}` is written for Flux. */
const LITERAL_DOLLARS = /\$\$(?!\$*\{)/;

const APPLIED_BY_FLUX = new Slot<true>('applied-by-flux');

/**
 * Turns the substitution of Flux off for a manifest without variables, in which it would only reduce `$$` to `$`.
 * By default, Jobs and immutable ConfigMaps stay as they are: Flux couldn't update what it has applied before.
 *
 * @see https://fluxcd.io/flux/components/kustomize/kustomizations/#post-build-variable-substitution
 */
export function withLiteralDollars(manifest: any, kinds = KINDS): any {
  const json = kinds.includes(manifest.kind) && !manifest.immutable ? JSON.stringify(manifest) : '';
  if (!json.includes('$$') || json.includes('${')) {
    return manifest;
  }
  const annotations = { ...manifest.metadata?.annotations };
  annotations[FLUX_SUBSTITUTE] ??= 'disabled';
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}

/** Records that Flux applies the objects in a scope. */
export function markAppliedByFlux(scope: IConstruct): void {
  APPLIED_BY_FLUX.set(scope, true);
}

/** Warns of dollars that `withLiteralDollars` hasn't protected, if an `Ordering` shows that Flux applies the object. */
export function warnOfHalvedDollars(object: IConstruct, { kind, metadata, immutable }: any, json: string): void {
  if (!LITERAL_DOLLARS.test(json) || metadata?.annotations?.[FLUX_SUBSTITUTE] !== undefined || !object.node.scopes.some(usesFlux)) {
    return;
  }
  const solution = kind === 'Job' && !json.includes('${') ? 'set rerunOnUpgrade. The Job then runs once more'
    : immutable ? 'give the file { fluxSubstitution: false }, and edit it if Flux has applied the immutable ConfigMap'
      : `set the annotation ${FLUX_SUBSTITUTE} to disabled`;
  warnNow(object, 'flux-halves-dollars', `with postBuild, Flux replaces $$ in the ${kind} with $: ${solution}`);
}

function usesFlux(scope: IConstruct): boolean {
  const ordering = Defaults.setOn(scope, 'ordering')?.ordering as { readonly _displayName: string } | undefined;
  return APPLIED_BY_FLUX.has(scope) || ordering?._displayName === 'flux';
}
