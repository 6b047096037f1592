import type { ApiObject } from 'cdk8s';
import type { IConstruct } from 'constructs';
import {
  Check, Defaults, Slot, WARNING_IDS, WarningId, Warnings, attempt, closest, isOfProduction, isRequired, quote,
} from '../core';
import { Names, isEmitted, throwErrors } from '../core/manifest';
import { Stage } from './stage';

const REVIEW = new Slot<WarningReview>('warning-review');
/** A release gave these warnings for more inputs, so its strict programs may have acknowledgements that match none now. */
const NARROWED: WarningId[] = ['default-memory-limit', 'image-needs-settings', 'newer-series'];

/**
 * Raises all warnings of an app before its constructs are validated. Some arise only in validations or while objects
 * are rendered, which is too late to fail together with the others, or to find an acknowledgement that matches none.
 */
export class WarningReview {
  /** Schedules a review of the app for its next synthesis. */
  public static request(scope: IConstruct): WarningReview {
    const review = REVIEW.ensure(scope.node.root, () => new WarningReview(scope.node.root));
    review.warnings.areComplete = false;
    return review;
  }

  private readonly warnings: Warnings;
  /** The number of constructs at the last review. */
  private size = 0;

  private constructor(private readonly root: IConstruct) {
    this.warnings = Warnings.of(root);
    // the root is validated first
    root.node.addValidation({
      validate: () => {
        const constructs = root.node.findAll();
        this.run(constructs);
        this.throwLateErrors(constructs);
        return [];
      },
    });
  }

  /** Accepts the warnings with an id in a scope, and reports it at synthesis if there are none. */
  public acknowledge(scope: IConstruct, given: string, reason: string): void {
    const check = new Check(scope);
    const [id] = check.all(() => checkId(check, given), () => checkReason(check, reason));
    const warnings = Warnings.of(scope);
    check.that(warnings.acknowledge(id),
      `acknowledge: '${id}' is already acknowledged for this scope: remove one call`);
    // no error by itself, because a later release may stop warning
    const report = warnings.reporter(`acknowledge: no construct in this scope has the warning '${id}': `
      + 'remove the call, or move it to the construct that the warning names', NARROWED.includes(id));
    // all stages usually share their code
    const isUsed = () => warnings.includes(id) || isBeforeProduction(scope)
      || (isOfProduction(scope, id) && !isRequired(scope, id))
      || (id === 'single-pod' && Defaults.valueFor<Stage>(scope, 'stage') === undefined);
    scope.node.addValidation({ validate: () => !this.warnings.areComplete || isUsed() ? [] : report() });
  }

  private run(constructs: IConstruct[]): void {
    // cdk8s validates the app again for each chart
    if (this.warnings.areComplete && constructs.length === this.size) {
      return;
    }
    this.size = constructs.length;
    this.warnings.areComplete = false;
    constructs.slice(1).forEach(({ node }) => node.validate());
    const objects = constructs.filter(isEmitted) as ApiObject[];
    // an object that can't be rendered fails the synthesis later, after the errors of the validations
    this.warnings.areComplete = objects.map((object) => attempt(() => object.toJson())).every(({ isValid }) => isValid);
  }

  /** No validation of their constructs reports these errors, so they are thrown here, together with all others. */
  private throwLateErrors(constructs: IConstruct[]): void {
    if (constructs.some((one) => Warnings.lateErrorsOf(one).length > 0)) {
      const ofNames = Names.of(this.root).errorsIn(constructs);
      throwErrors(constructs.slice(1),
        (one) => [...one.node.validate(), ...Warnings.lateErrorsOf(one), ...ofNames.get(one) ?? []]);
    }
  }
}

function isBeforeProduction(scope: IConstruct): boolean {
  const stage = Defaults.valueFor<Stage>(scope, 'stage');
  return stage !== undefined && stage !== Stage.PRODUCTION;
}

function checkId(check: Check, id: string): WarningId {
  check.string('acknowledge: id', id);
  check.that(WARNING_IDS.includes(id as WarningId), () => {
    const meant = closest(WARNING_IDS, id);
    return `acknowledge: id must be the id of a warning, got ${quote(id)}: `
      + (meant === undefined ? 'copy it from the end of the warning' : `did you mean '${meant}'?`);
  });
  return id as WarningId;
}

function checkReason(check: Check, reason: string): void {
  check.that(typeof reason === 'string' && reason.trim() !== '',
    () => `acknowledge: reason must be a string that isn't empty, got ${quote(reason)}: say why it is acceptable`);
}
