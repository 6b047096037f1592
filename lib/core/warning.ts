import type { IConstruct } from 'constructs';
import { Defaults } from './defaults';
import { ValidationError } from './validation-error';
import type { WarningId } from './warning-ids';

/** The type of the metadata entries that carry warnings. */
export const WARNING = 'cdk8s-patterns:warning';
/** The group and the field of `Defaults` that turns warnings into errors. */
export const STRICT = 'strict';

const WARNINGS = Symbol.for('cdk8s-patterns.warnings');

/** Reports a warning at synthesis, once for each construct, and stores it in the construct's metadata. */
export function warn(scope: IConstruct, id: WarningId, message: string): void {
  Warnings.of(scope).add(id, message);
}

/** Like `warn`, for code that runs during the synthesis, when the construct's validations may have run already. */
export function warnNow(scope: IConstruct, id: WarningId, message: string): void {
  const errors = Warnings.of(scope).add(id, message)?.() ?? [];
  if (errors.length > 0 && Warnings.of(scope.node.root).areComplete) {
    // the app has changed since its first synthesis, and no validation may follow
    throw new ValidationError(errors.map((error) => `[${scope.node.path}] ${error}`));
  }
}

/** The warnings of one construct, and the acknowledgements for its scope. */
export class Warnings {
  public static of(construct: IConstruct): Warnings {
    return ((construct as any)[WARNINGS] ??= new Warnings(construct));
  }

  /** For the root: whether all warnings of the app were raised in advance, so that validations have reported them. */
  public areComplete = false;

  private readonly raised = new Map<string, WarningId>();
  private readonly acknowledged = new Set<WarningId>();

  private constructor(private readonly construct: IConstruct) {}

  /** Adds a warning, and returns its validation. Returns `undefined` if the construct already has this warning. */
  public add(id: WarningId, message: string): (() => string[]) | undefined {
    if (this.raised.has(message)) {
      return undefined;
    }
    this.raised.set(message, id);
    const report = this.reporter(`${message} (to accept it: PatternDefaults.of(scope).acknowledge('${id}', reason))`);
    const validate = () => this.isAcknowledged(id) ? [] : report();
    this.construct.node.addMetadata(WARNING, message);
    this.construct.node.addValidation({ validate });
    return validate;
  }

  /** Accepts the warnings with this id in the scope. Returns false if the scope accepts them already. */
  public acknowledge(id: WarningId): boolean {
    const isNew = !this.acknowledged.has(id);
    this.acknowledged.add(id);
    return isNew;
  }

  /** Whether the construct, or one in it, has a warning with this id. */
  public includes(id: WarningId): boolean {
    return this.construct.node.findAll().some((inner) => [...existing(inner)?.raised.values() ?? []].includes(id));
  }

  /** Returns a validation that fails with the message in a strict scope, and otherwise prints it once. */
  public reporter(message: string): () => string[] {
    let isPrinted = false;
    return () => {
      if (this.isStrict) {
        return [`strict: ${message}`];
      }
      if (!isPrinted) {
        isPrinted = true;
        console.warn(`warning: [${this.construct.node.path}] ${message}`);
      }
      return [];
    };
  }

  private get isStrict(): boolean {
    const values = this.construct.node.scopes.flatMap((scope) => Defaults.setOn(scope, STRICT)?.[STRICT] ?? []);
    return values.pop() === true;
  }

  private isAcknowledged(id: WarningId): boolean {
    return this.construct.node.scopes.some((scope) => existing(scope)?.acknowledged.has(id));
  }
}

function existing(construct: IConstruct): Warnings | undefined {
  return (construct as any)[WARNINGS];
}
