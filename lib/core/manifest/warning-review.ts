import type { ApiObject } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { Slot, Warnings, attempt } from '..';
import { Names } from './names';
import { isEmitted } from './patch';
import { throwErrors } from './validation';

const REVIEW = new Slot<WarningReview>('warning-review');

/**
 * Raises all warnings of an app before its constructs are validated. Some arise only in validations or while objects
 * are rendered, which is too late to fail together with the others, or to find an acknowledgement that matches none.
 */
export class WarningReview {
  /** Schedules a review of the app for its next synthesis. */
  public static request(scope: IConstruct): void {
    const { root } = scope.node;
    REVIEW.ensure(root, () => new WarningReview(root)).warnings.areComplete = false;
  }

  /** Calls a function whenever the review has to assume that constructs were added since its last step. */
  public static beforeEachStep(scope: IConstruct, listener: () => void): void {
    const { root } = scope.node;
    REVIEW.ensure(root, () => new WarningReview(root)).listeners.push(listener);
  }

  private readonly warnings: Warnings;
  private readonly listeners: (() => void)[] = [];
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

  private run(constructs: IConstruct[]): void {
    // cdk8s validates the app again for each chart
    if (this.warnings.areComplete && constructs.length === this.size) {
      return;
    }
    this.size = constructs.length;
    this.warnings.areComplete = false;
    this.listeners.forEach((listener) => listener());
    constructs.slice(1).forEach(({ node }) => node.validate());
    this.listeners.forEach((listener) => listener());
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
