import { Chart } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { Defaults } from './defaults';
import { ValidationError } from './validation-error';
import { ADVISORY_IDS, SHARED_CAUSE_IDS, WarningId } from './warning-ids';
import { Slot } from './slot';

/** The type of the metadata entries that carry warnings. */
export const WARNING = 'cdk8s-patterns:warning';
/** The group and the field of `Defaults` that turns warnings into errors. */
export const STRICT = 'strict';

const WARNINGS = new Slot<Warnings>('warnings');

/** Reports a warning at synthesis, once for each construct, and stores it in the construct's metadata. `isAdvisory` defaults to that of the id. */
export function warn(scope: IConstruct, id: WarningId, message: string, isAdvisory?: boolean): void {
  Warnings.of(scope).add(id, message, isAdvisory);
}

/**
 * Like `warn`, for code that runs during the synthesis, which must not change the tree: it adds neither metadata nor a
 * validation. In a strict scope, `WarningReview` reports the error.
 */
export function warnNow(scope: IConstruct, id: WarningId, message: string, isAdvisory?: boolean): void {
  throwIfReviewed(scope, Warnings.of(scope).addLate(id, message, isAdvisory));
}

/** Like `warnNow`, for input that can't work: it fails the synthesis together with all other errors. */
export function rejectNow(scope: IConstruct, message: string): void {
  throwIfReviewed(scope, Warnings.of(scope).addLateError(message));
}

/** The app has changed since its first synthesis, and no validation may follow. */
function throwIfReviewed(scope: IConstruct, errors: string[]): void {
  if (errors.length > 0 && Warnings.of(scope.node.root).areComplete) {
    throw new ValidationError(errors.map((error) => `[${scope.node.path}] ${error}`));
  }
}

/** Whether a scope is in the stage production, which must have backups and alerts. */
export function isProduction(scope: IConstruct): boolean {
  return Defaults.valueFor<string>(scope, 'stage') === 'production';
}

/** Runs a check during the synthesis, when all constructs and patches are known. It reports by `warnNow`. */
export function atSynthesis(scope: IConstruct, step: () => void): void {
  scope.node.addValidation({
    validate: () => {
      step();
      return [];
    },
  });
}

/** The warnings of one construct, and the acknowledgements for its scope. */
export class Warnings {
  public static of(construct: IConstruct): Warnings {
    return WARNINGS.ensure(construct, () => new Warnings(construct));
  }

  /** Returns the errors of `rejectNow`, and those that the warnings of `warnNow` are in a strict scope. */
  public static lateErrorsOf(construct: IConstruct): string[] {
    const warnings = WARNINGS.get(construct);
    return warnings ? [...warnings.rejected, ...warnings.late.flatMap((report) => report())] : [];
  }

  /** For the root: whether all warnings of the app were raised in advance, so that validations have reported them. */
  public areComplete = false;

  private readonly raised = new Map<string, WarningId>();
  private readonly acknowledged = new Set<WarningId>();
  private readonly rejected = new Set<string>();
  private readonly late: (() => string[])[] = [];
  /** For a chart: the messages that were printed for all of its constructs. */
  private readonly shared = new Set<string>();

  private constructor(private readonly construct: IConstruct) {}

  /** The messages of the construct's warnings. */
  public get messages(): string[] {
    return [...this.raised.keys()];
  }

  /** Adds a warning that a validation reports, unless the construct already has it. */
  public add(id: WarningId, message: string, isAdvisory?: boolean): void {
    if (!this.raised.has(message)) {
      this.construct.node.addMetadata(WARNING, message);
      this.construct.node.addValidation({ validate: this.raise(id, message, isAdvisory) });
    }
  }

  /** Like `add`, but reports the warning at once. Returns its error in a strict scope. */
  public addLate(id: WarningId, message: string, isAdvisory?: boolean): string[] {
    if (this.raised.has(message)) {
      return [];
    }
    const report = this.raise(id, message, isAdvisory);
    this.late.push(report);
    return report();
  }

  /** Adds an error that neither `strict` nor an acknowledgement accepts. Returns it, unless the construct already has it. */
  public addLateError(message: string): string[] {
    const errors = this.rejected.has(message) ? [] : [message];
    this.rejected.add(message);
    return errors;
  }

  /** Accepts the warnings with this id in the scope. Returns false if the scope accepts them already. */
  public acknowledge(id: WarningId): boolean {
    const isNew = !this.acknowledged.has(id);
    this.acknowledged.add(id);
    return isNew;
  }

  /** Whether the construct, or one in it, has a warning with this id. */
  public includes(id: WarningId): boolean {
    return this.construct.node.findAll().some((inner) => [...WARNINGS.get(inner)?.raised.values() ?? []].includes(id));
  }

  /** Returns a validation that fails with the message in a strict scope, and otherwise prints it once. */
  public reporter(message: string, isAdvisory = false): () => string[] {
    let isPrinted = false;
    return () => {
      if (this.isStrict && !isAdvisory) {
        return [message];
      }
      if (!isPrinted) {
        isPrinted = true;
        console.warn(`warning: [${this.construct.node.path}] ${message}`);
      }
      return [];
    };
  }

  private raise(id: WarningId, message: string, isAdvisory = ADVISORY_IDS.includes(id)): () => string[] {
    this.raised.set(message, id);
    const accept = `(to accept it: PatternDefaults.of(scope).acknowledge('${id}', reason))`;
    const report = SHARED_CAUSE_IDS.includes(id)
      ? () => this.reportForChart(id, message, accept)
      : this.reporter(`${message} ${accept}`, isAdvisory);
    return () => this.isAcknowledged(id) ? [] : report();
  }

  /** Each construct keeps its warning, so that it can acknowledge it. */
  private reportForChart(id: WarningId, message: string, accept: string): string[] {
    const chart = Chart.of(this.construct);
    const { shared } = Warnings.of(chart);
    if (shared.has(message)) {
      return [];
    }
    shared.add(message);
    const others = chart.node.findAll().map((construct) => WARNINGS.get(construct))
      .filter((other) => other !== this && other?.raised.has(message) && !other.isAcknowledged(id));
    const where = others.length > 0 ? `, here and in ${others.length} more of the chart's constructs` : '';
    return this.reporter(`${message}${where} ${accept}`, true)();
  }

  private get isStrict(): boolean {
    return Defaults.valueFor(this.construct, STRICT) ?? true;
  }

  private isAcknowledged(id: WarningId): boolean {
    return this.construct.node.scopes.some((scope) => WARNINGS.get(scope)?.acknowledged.has(id));
  }
}
