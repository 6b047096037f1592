import { Construct } from 'constructs';
import { backUpSecret } from '../backup';
import { Check, Defaults, STRICT, Slot, quote } from '../core';
import { WarningReview } from '../core/manifest';
import { SECRET_LISTENER } from '../pod/config';
import { acknowledge } from './acknowledgement';
import { Explanation } from './explanation';
import { groupsOf } from './fields';
import type { PatternDefaultsProps } from './pattern-defaults-props';

const DEFAULTS = new Slot<PatternDefaults>('pattern-defaults');

/**
 * Defaults for all pods and objects that the library creates in an app, or in a part of it. Set them before you create constructs in that scope:
 *
 *     const app = new PatternApp();
 *     PatternDefaults.of(app).set({
 *       registryMirrors: { 'docker.io': 'registry.example.com/docker-hub' },
 *       imagePull: { secrets: ['registry'] },
 *       labels: { team: 'shop' },
 *     });
 *
 * For each field, the props of a construct take precedence, then the nearest scope. Names and selectors never depend on defaults.
 */
export class PatternDefaults {
  /** Returns the defaults of a scope. They apply to all constructs in it, unless a nearer scope overrides them. */
  public static of(scope: Construct): PatternDefaults {
    if (!Construct.isConstruct(scope)) {
      throw new Error(`[] PatternDefaults.of() needs an app, a chart or another construct, got ${quote(scope)}: pass the app`);
    }
    return DEFAULTS.ensure(scope, () => new PatternDefaults(scope));
  }

  /** Returns the resolved values of a construct and its descendants, with their sources. */
  public static explain(construct: Construct): Explanation {
    if (!Construct.isConstruct(construct)) {
      throw new Error(`[] PatternDefaults.explain() needs a construct, got ${quote(construct)}: pass an app, a chart or something in one`);
    }
    return Explanation._of(construct);
  }

  private constructor(private readonly scope: Construct) {}

  /**
   * Sets defaults for the scope. Can be called again for other fields.
   *
   * @throws when the scope already contains a construct of the library, or already has a value for a field
   */
  public set(props: PatternDefaultsProps): void {
    const check = new Check(this.scope);
    const groups = groupsOf(check, check.props('PatternDefaults', props, 'PatternDefaultsProps'));
    // strict is read at synthesis
    const reader = groups.every((group) => STRICT in group) ? undefined : Defaults.firstReaderIn(this.scope);
    check.that(reader === undefined, () => `PatternDefaults: ${reader!.node.path} already exists without these defaults: set them before you create constructs in their scope`);
    for (const [group, fields] of groups.flatMap(Object.entries)) {
      for (const [field, value] of Object.entries(fields)) {
        check.that(Defaults.set(this.scope, group, field, value), `PatternDefaults: ${group === field ? field : `${group}.${field}`} is already set for this scope: set it once, or override it in a nested scope`);
      }
    }
    if (props.backup !== undefined) {
      SECRET_LISTENER.set(this.scope.node.root, backUpSecret);
    }
    WarningReview.request(this.scope);
  }

  /**
   * Accepts a warning in this scope: it neither fails the synthesis nor is printed. Call it at any time before the
   * synthesis, for the construct that the warning names or for a scope around it. An acknowledgement that matches no
   * warning is a warning itself.
   *
   * @param id the id at the end of the warning, such as `single-member`
   * @param reason why the warning is acceptable here, for readers of the code
   * @throws when no warning has this id, or the reason is empty
   */
  public acknowledge(id: string, reason: string): void {
    acknowledge(this.scope, id, reason);
  }
}
