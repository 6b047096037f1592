import type { IConstruct } from 'constructs';
import type { Check } from './check';
import { Defaults } from './defaults';

/** The group and the field of the defaults that hold the facts. It is one field, so a nearer profile replaces an outer one completely. */
export const PROFILE = 'cluster';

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
    return this.stated(construct) ?? this.standard;
  }

  /** Returns the scope whose profile states the fact. */
  public scopeOf(construct: IConstruct): IConstruct | undefined {
    return this.stated(construct) === undefined ? undefined : Defaults.of(construct).scopeOf(PROFILE, PROFILE);
  }

  /** Records for `PatternDefaults.explain()` that a value follows from this fact, if a profile states it. */
  public note(construct: IConstruct, prop: string, value: unknown): void {
    const scope = this.scopeOf(construct);
    if (scope !== undefined) {
      Defaults.of(construct).note(prop, value, scope, this.name);
    }
  }

  private stated(construct: IConstruct): T | undefined {
    return Defaults.nearest<{ [name: string]: T }>(construct, PROFILE, PROFILE)?.[this.name];
  }
}
