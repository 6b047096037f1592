import type { IConstruct } from 'constructs';
import { setOwn } from './collections';
import { Slot } from './slot';

const SCOPE_DEFAULTS = new Slot<ScopeDefaults>('defaults');
const INSTANCE = new Slot<Defaults>('defaults.instance');

/** The defaults that are set on one scope, by group and field. */
interface ScopeDefaults {
  readonly scope: IConstruct;
  readonly groups: { [group: string]: { [field: string]: unknown } };
}

/** A resolved value and its source. */
export interface Origin {
  /** The name of the prop. */
  readonly prop: string;
  readonly value: unknown;
  /** The props of the construct, the defaults of an enclosing scope, or the default of the library. */
  readonly from: 'given' | 'inherited' | 'library';
  /** The scope whose defaults provided the value. */
  readonly scope?: IConstruct;
  /** The fact of the cluster profile that the value follows from. */
  readonly fact?: string;
}

/**
 * The defaults that a construct inherits from its scopes. For each field, the construct's props take precedence, and then the nearest scope.
 * Each folder of the library reads its own groups of fields. `PatternDefaults` validates the values before it sets them.
 */
export class Defaults {
  /** Returns the defaults of a construct. They can't be changed after this call. */
  public static of(construct: IConstruct): Defaults {
    return INSTANCE.ensure(construct, () => new Defaults(construct));
  }

  /** Returns the fields of a group that are set on the scope itself. Unlike `of`, this doesn't prevent later defaults. */
  public static setOn(scope: IConstruct, group: string): { readonly [field: string]: unknown } | undefined {
    return SCOPE_DEFAULTS.get(scope)?.groups[group];
  }

  /** Returns a default whose group has only the field of the same name. This doesn't prevent later defaults either. */
  public static valueFor<T = boolean>(construct: IConstruct, name: string): T | undefined {
    return Defaults.originOf(construct, name)?.value as T | undefined;
  }

  /** Like `valueFor`, with its source. */
  public static originOf(construct: IConstruct, name: string): Origin | undefined {
    const found = inheritedBy(construct).find(({ groups }) => name in groups);
    return found && { prop: name, value: found.groups[name][name], from: 'inherited', scope: found.scope };
  }

  /** Records for a construct that a prop follows from a default of `valueFor`, if that is set. */
  public static noteUse(construct: IConstruct, name: string, prop = name, value?: unknown): void {
    const origin = Defaults.originOf(construct, name);
    if (origin !== undefined) {
      Defaults.of(construct).origins.push(() => [{ ...origin, prop, value: value ?? origin.value }]);
    }
  }

  /** Records for a construct that the library has chosen a value. */
  public static noteChoice(construct: IConstruct, prop: string, value: unknown): void {
    Defaults.of(construct).origins.push(() => [{ prop, value, from: 'library' }]);
  }

  /** Returns the first construct in a scope that has read its defaults. */
  public static firstReaderIn(scope: IConstruct): IConstruct | undefined {
    return scope.node.findAll().find((construct) => INSTANCE.has(construct));
  }

  /** Returns the sources of a construct's values, in the order in which they were resolved. */
  public static originsOf(construct: IConstruct): Origin[] {
    const reader = INSTANCE.get(construct);
    const all = reader?.origins.flatMap((origins) => origins()) ?? [];
    // a value that follows from a fact replaces the earlier values of its prop
    return all.filter(({ prop }, i) => !all.some((later, k) => k > i && later.prop === prop && later.fact !== undefined));
  }

  /** Sets a default for a scope. If the scope already has a value for the field, keeps it and returns false. */
  public static set(scope: IConstruct, group: string, field: string, value: unknown): boolean {
    const { groups } = SCOPE_DEFAULTS.ensure(scope, () => ({ scope, groups: {} }));
    // without a prototype, so that names such as 'constructor' don't count as set
    const fields = (groups[group] ??= Object.create(null));
    const isNew = !(field in fields);
    if (isNew) {
      fields[field] = value;
    }
    return isNew;
  }

  /** The sources of resolved values, computed on demand. */
  private readonly origins: (() => Origin[])[] = [];
  private readonly inherited: ScopeDefaults[];

  private constructor(construct: IConstruct) {
    this.inherited = inheritedBy(construct);
  }

  /** Returns the inherited fields of the groups. Later groups take precedence. */
  public each<T extends object>(...groups: string[]): T {
    const farthestFirst = [...this.inherited].reverse();
    return Object.assign({}, ...groups.flatMap((group) => farthestFirst.map((one) => one.groups[group])));
  }

  /** Returns the nearest scope that sets a field. */
  public scopeOf(group: string, field: string): IConstruct | undefined {
    return this.inherited.find(({ groups }) => field in (groups[group] ?? {}))?.scope;
  }

  /**
   * Resolves each field from the user's props, the nearest scope or the library's default, in this order, and records its source under `prefix`.
   * Later `groups` take precedence. The caller may still modify the result.
   */
  public resolve<T extends object>(prefix: string, given: Partial<T>, library: T, ...groups: string[]): T {
    const inherited = addDefined({}, this.each<T>(...groups));
    const values: any = addDefined({ ...library, ...inherited }, given);
    this.origins.push(() => Object.keys(values).filter((field) => values[field] !== undefined).map((field) => ({
      prop: `${prefix}${field}`,
      value: values[field],
      ...((given as any)[field] !== undefined ? { from: 'given' } : field in inherited ? { from: 'inherited', scope: this.lastOf(groups, field) } : { from: 'library' }),
    })));
    return values;
  }

  /** Records a value that is derived from the defaults of a scope. */
  public note(prop: string, value: unknown, scope: IConstruct | undefined, fact?: string): void {
    this.origins.push(() => [{ prop, value, from: 'inherited', scope, fact }]);
  }

  private lastOf(groups: string[], field: string): IConstruct | undefined {
    return [...groups].reverse().map((group) => this.scopeOf(group, field)).find((scope) => scope !== undefined);
  }
}

/** Returns the defaults of all scopes, the nearest first. */
function inheritedBy(construct: IConstruct): ScopeDefaults[] {
  return construct.node.scopes.flatMap((scope) => SCOPE_DEFAULTS.get(scope) ?? []).reverse();
}

/** Like `Object.assign`, but a field that is `undefined` must not override a default. */
function addDefined(values: object, given: any): object {
  for (const field of Object.keys(given)) {
    if (given[field] !== undefined) {
      setOwn(values, field, given[field]);
    }
  }
  return values;
}
