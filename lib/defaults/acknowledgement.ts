import type { IConstruct } from 'constructs';
import { Check, Defaults, OF_PRODUCTION_IDS, WARNING_IDS, WarningId, Warnings, closest, quote } from '../core';
import { WarningReview } from '../core/manifest';
import { Stage } from './stage';

/** Accepts the warnings with an id in a scope, and reports it at synthesis if there are none. */
export function acknowledge(scope: IConstruct, given: string, reason: string): void {
  const check = new Check(scope);
  const [id] = check.all(() => checkId(check, given), () => checkReason(check, reason));
  const warnings = Warnings.of(scope);
  check.that(warnings.acknowledge(id), `acknowledge: '${id}' is already acknowledged for this scope: remove one call`);
  WarningReview.request(scope);
  const report = warnings.reporter(`acknowledge: no construct in this scope has the warning '${id}': `
    + 'remove the call, or move it to the construct that the warning names');
  const isUnused = (): boolean =>
    Warnings.of(scope.node.root).areComplete && !warnings.includes(id) && !mayBeForProduction(scope, id);
  scope.node.addValidation({ validate: () => isUnused() ? report() : [] });
}

/** All stages usually share their code. */
function mayBeForProduction(scope: IConstruct, id: WarningId): boolean {
  const stage = Defaults.valueFor<Stage>(scope, 'stage');
  return stage === undefined ? OF_PRODUCTION_IDS.includes(id) : stage !== Stage.PRODUCTION;
}

function checkId(check: Check, id: string): WarningId {
  check.string('acknowledge: id', id);
  check.that(WARNING_IDS.includes(id as WarningId), () => {
    const meant = closest(WARNING_IDS, id);
    const hint = meant ? `did you mean '${meant}'?` : 'remove the call, or copy the id from the end of a warning';
    return `acknowledge: id must be the id of a warning, got ${quote(id)}: ${hint}`;
  });
  return id as WarningId;
}

function checkReason(check: Check, reason: string): void {
  check.that(typeof reason === 'string' && reason.trim() !== '',
    () => `acknowledge: reason must be a string that isn't empty, got ${quote(reason)}: say why it is acceptable`);
}
