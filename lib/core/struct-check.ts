import { isPlain } from './copy';
import { quote } from './quote';
import { closest } from './spelling';
import { STRUCTS, Struct } from './structs';
import { hasToken } from './tokens';
import type { WarningId } from './warning-ids';

/** A struct of the public API. */
export type StructName = keyof typeof STRUCTS;

/** How to make a prop whose type is a class from the deprecated props that it replaces. */
export interface Factories {
  readonly [prop: string]: (props: any) => unknown;
}

/** How a struct is checked. */
export interface StructOptions {
  readonly factories?: Factories;
  /** Whether the struct is the props of a user's subclass, whose own props are unknown here. */
  readonly isSubclass?: boolean;
  /** Whether an unknown prop is an error, at any depth. */
  readonly isExact?: boolean;
  /** Whether deprecated props remain in their places, at any depth. */
  readonly keepsDeprecated?: boolean;
}

/** The methods of `Check` that report the problems of a struct. */
interface Reporter {
  all<T extends unknown[]>(...steps: { [I in keyof T]: () => T[I] }): T;
  each<T, R>(items: readonly T[], step: (item: T) => R): R[];
  that(condition: boolean, message: string | (() => string)): void;
  warn(id: WarningId, message: string): void;
  resolved<T>(value: T): T;
}

/** From this length on, a name with two differences is more likely a typo than another word. */
const LONG_NAME = 10;
/** Like the values of maps such as `env`, these props take any string, so their tokens are left to the synthesis. */
const COMMANDS = /command$|^args$|^postStart$/i;

/**
 * Warns of unknown props at any depth, and returns the struct without them, and with deprecated props moved to their
 * replacements. Values of a wrong type are left to the checks of their props.
 */
export function checkStruct(check: Reporter, path: string, value: any, name: string, options: StructOptions = {}): any {
  if (Array.isArray(value)) {
    const indexes = Object.keys(value);
    return changed(value, indexes, indexes.map((i) =>
      checkStruct(check, `${path}[${i}]`, value[Number(i)], name, options)));
  }
  if (!isPlain(value)) {
    return value;
  }
  if (name.endsWith('{}')) {
    const keys = Object.keys(value);
    return changed(value, keys, keys.map((key) =>
      checkStruct(check, `${path}.${key}`, (value as any)[key], name.slice(0, -2), options)));
  }
  const struct: Struct = STRUCTS[name as StructName];
  const given = Object.keys(value).filter((prop) => (value as any)[prop] !== undefined);
  const isKnown = (prop: string) => struct.props.includes(prop);
  if (given.every((prop) => isKnown(prop) && struct.moved?.[prop] === undefined)) {
    return checkNested(check, path, value, struct, options);
  }
  const { factories = {}, keepsDeprecated } = options;
  const known = Object.freeze(Object.fromEntries(Object.entries(value).filter(([prop]) => isKnown(prop))));
  const current = () => keepsDeprecated ? known : replaceDeprecated(check, path, known, struct, factories);
  const [, checked] = check.all(
    () => check.each(given.filter((prop) => !isKnown(prop)), (prop) =>
      reportUnknown(check, path, name as StructName, prop, given, options)),
    () => checkNested(check, path, current(), struct, options),
  );
  return checked;
}

function checkNested(check: Reporter, path: string, given: any, { struct = {} }: Struct, options: StructOptions): any {
  const withTokens = Object.keys(given).filter((prop) => hasToken(given[prop]) && !COMMANDS.test(prop));
  const value = changed(given, withTokens, withTokens.map((prop) => check.resolved(given[prop])));
  const inner = { keepsDeprecated: options.keepsDeprecated, isExact: options.isExact };
  const nested = Object.keys(struct).filter((prop) => value[prop] !== undefined);
  return changed(value, nested, check.each(nested, (prop) =>
    checkStruct(check, inside(path, prop), value[prop], struct[prop], inner)));
}

const inside = (path: string, prop: string): string => path === '' ? prop : `${path}.${prop}`;

/** Returns the object with these items for its keys. Copies it only if one differs. */
function changed(value: any, keys: string[], items: unknown[]): any {
  if (keys.every((key, i) => items[i] === value[key])) {
    return value;
  }
  const others = Object.fromEntries(keys.map((key, i) => [key, items[i]]));
  return Object.freeze(Array.isArray(value) ? Object.assign([...value], others) : { ...value, ...others });
}

function replaceDeprecated(check: Reporter, path: string, given: any, { moved = {} }: Struct, factories: Factories): any {
  const deprecated = Object.entries(moved).filter(([prop]) => given[prop] !== undefined);
  if (deprecated.length === 0) {
    return given;
  }
  const props = { ...given };
  const groups: { [group: string]: { [field: string]: unknown } } = {};
  // renamed props first: a renamed group can also receive moved props
  const depth = ([, replacement]: [string, string]) => replacement.split('.').length;
  check.each(deprecated.sort((a, b) => depth(a) - depth(b)), ([prop, replacement]) => {
    const [group, field] = replacement.split('.');
    const isWhole = field === undefined || factories[group] !== undefined || !isPlain(props[group]);
    check.that((isWhole ? props[group] : props[group][field]) === undefined,
      () => `${inside(path, prop)} is deprecated, and ${inside(path, isWhole ? group : replacement)} is given as well: leave out ${prop}`);
    delete props[prop];
    if (field === undefined) {
      props[group] = given[prop];
    } else {
      (groups[group] ??= {})[field] = given[prop];
    }
  });
  for (const [group, fields] of Object.entries(groups)) {
    props[group] = factories[group]?.(fields) ?? Object.freeze({ ...props[group], ...fields });
  }
  return Object.freeze(props);
}

/** The props that a struct has, without the deprecated ones. */
export function propsOf(name: StructName): string[] {
  const { props, moved = {} }: Struct = STRUCTS[name];
  return props.filter((prop) => moved[prop] === undefined);
}

/** Warns of an unknown prop. Of the props of a subclass, only a likely typo of a prop that isn't given is reported. */
function reportUnknown(
  check: Reporter, path: string, name: StructName, unknown: string, given: string[],
  { isSubclass, isExact }: StructOptions,
): void {
  const { props, required = [] }: Struct = STRUCTS[name];
  const meant = isSubclass
    ? closest(props.filter((prop) => !given.includes(prop)), unknown, unknown.length < LONG_NAME ? 1 : 2)
    : suggestion(name, unknown);
  if (isSubclass && meant === undefined) {
    return;
  }
  const hint = meant ? `did you mean ${quote(meant)}?` : `leave it out, or use one of ${propsOf(name).join(', ')}`;
  const problem = `${path === '' ? '' : `${path}: `}unknown prop ${quote(unknown)}`;
  // the error for the missing prop would hide the warning
  const isMissing = meant !== undefined && required.includes(meant) && !given.includes(meant);
  check.that(!isExact && !isMissing, `${problem}: ${hint}`);
  check.warn('unknown-prop', `${problem} is ignored: ${hint}`);
}

/** Returns the prop that the user may have meant: one with a similar name, or with this name in a group. */
function suggestion(name: StructName, unknown: string): string | undefined {
  const { struct = {} }: Struct = STRUCTS[name];
  const group = Object.keys(struct)
    .find((prop) => struct[prop] in STRUCTS && propsOf(struct[prop] as StructName).includes(unknown));
  return closest(propsOf(name), unknown) ?? (group && `${group}.${unknown}`);
}
