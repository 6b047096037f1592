import type { JsonPatch } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Exemption, digest, tidy, warnNow } from '..';
import { Operation, applyOperation, checkOperation, formatOperation, missingField } from './json-patch';
import { merged } from './strategic-merge';

/** One JSON patch operation or strategic merge fragment. */
interface PatchEntry {
  /** Its name in error messages. */
  readonly what: string;
  /** Whether it is a `test` operation, which changes nothing. */
  readonly isTest: boolean;
  readonly exemptions: Exemption[];
  apply(check: Check, manifest: any): any;
  /** Returns a warning if the manifest lacks the field that the patch replaces or removes. */
  missingField?(manifest: any): string | undefined;
}

/** The user's patches of one object, in the order in which they were added. */
export class PatchList {
  private readonly all: PatchEntry[] = [];

  public constructor(private readonly object: Construct) {}

  public get count(): number {
    return this.all.length;
  }

  /** The linter exemptions of all patches. */
  public get exemptions(): Exemption[] {
    return this.all.flatMap(({ exemptions }) => exemptions);
  }

  /** Adds a JSON patch operation and returns it. */
  public addOperation(patch: JsonPatch): Operation {
    const operation = checkOperation(new Check(this.object), patch);
    this.all.push({
      what: formatOperation(operation), isTest: operation.op === 'test', exemptions: [],
      apply: (check, manifest) => applyOperation(check, manifest, operation),
      missingField: (manifest) => missingField(manifest, operation),
    });
    return operation;
  }

  /** Adds a valid strategic merge fragment. `what` is its name in error messages. */
  public addFragment(what: string, fragment: object, exemptions: Exemption[]): void {
    this.all.push({ what, isTest: false, exemptions, apply: (_, manifest) => tidy(merged(manifest, fragment)) });
  }

  /** Returns the patched manifest. A patch without an effect is a warning, because it may have one in another stage. */
  public applyTo(manifest: any): any {
    const result = this.applied(manifest, this.all);
    const whole = digest(result);
    let needed = this.all;
    // from the end, so that only the second of two equal patches is reported
    for (const change of this.all.filter(({ isTest }) => !isTest).reverse()) {
      const before = this.applied(manifest, this.all.slice(0, this.all.indexOf(change)));
      const missing = change.missingField?.(before);
      const others = needed.filter((other) => other !== change);
      const rest = this.attempt(manifest, others);
      if (missing !== undefined) {
        warnNow(this.object, 'patch-of-missing-field', missing);
      } else if (rest !== undefined && digest(rest) === whole) {
        warnNow(this.object, 'patch-without-effect',
          `${change.what} changes nothing: ${this.explainNoEffect(before, change)}`);
        needed = others;
      }
    }
    return result;
  }

  private applied(manifest: any, changes: PatchEntry[]): any {
    return changes.reduce((patched, change) => change.apply(new Check(this.object), patched), JSON.parse(JSON.stringify(manifest)));
  }

  /** Returns `undefined` if a patch fails, because it depends on the omitted patch. */
  private attempt(manifest: any, changes: PatchEntry[]): any {
    try {
      return this.applied(manifest, changes);
    } catch {
      return undefined;
    }
  }

  private explainNoEffect(before: any, change: PatchEntry): string {
    const isSame = digest(before) === digest(this.applied(before, [change]));
    return isSame ? 'the object already has this value, so leave it out' : 'another patch undoes it, so leave one of them out';
  }
}
