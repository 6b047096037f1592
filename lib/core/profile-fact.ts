import type { IConstruct } from 'constructs';
import type { Check } from './check';
import { Defaults } from './defaults';
import { nearest } from './scope';

/** The group and the field of the defaults that hold the facts. It is one field, so a nearer profile replaces an outer one completely. */
export const PROFILE = 'cluster';

/** Whether any fact is stated for the cluster of a construct. */
export function hasProfileFacts(construct: IConstruct): boolean {
  return nearest(construct, (scope) => Defaults.setOn(scope, PROFILE) !== undefined) !== undefined;
}

/** One fact of a `ClusterProfile`, and the only way to read it. The folder that uses a fact declares it. */
export class ProfileFact<T> {
  public constructor(
    /** The prop of `ClusterProfileProps`. */
    public readonly name: string,
    /** The value on a plain conformant cluster. */
    private readonly standard: T,
    /** Checks a value. `prop`: its name in error messages. */
    public readonly check: (check: Check, prop: string, value: NonNullable<T>) => void,
  ) {}

  /** Returns the fact for the cluster of a construct. */
  public of(construct: IConstruct): T {
    return this.find(construct)?.value ?? this.standard;
  }

  /** Returns the scope that states the fact. */
  public scopeOf(construct: IConstruct): IConstruct | undefined {
    return this.find(construct)?.scope;
  }

  /** States only this fact for a scope, instead of the value in its profile. Keeps the value of an earlier call. */
  public set(scope: IConstruct, value: T): void {
    Defaults.set(scope, PROFILE, this.name, value);
  }

  /** Records for `PatternDefaults.explain()` that a value follows from this fact, if it is stated. */
  public note(construct: IConstruct, prop: string, value: unknown): void {
    const scope = this.scopeOf(construct);
    if (scope !== undefined) {
      Defaults.of(construct).note(prop, value, scope, this.name);
    }
  }

  private find(construct: IConstruct): { readonly scope: IConstruct; readonly value: T } | undefined {
    let profile: any;
    for (let scope: IConstruct | undefined = construct; scope !== undefined; scope = scope.node.scope) {
      const fields = Defaults.setOn(scope, PROFILE);
      profile ??= fields?.[PROFILE];
      const value = fields?.[this.name] ?? profile?.[this.name];
      if (value !== undefined) {
        return { scope, value };
      }
    }
    return undefined;
  }
}
