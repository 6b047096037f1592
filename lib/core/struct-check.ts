import { isPlain } from './copy';
import { quote } from './quote';
import { REMOVED_PROPS } from './removed-props';
import { closest } from './spelling';
import { STRUCTS, Struct } from './structs';
import { hasToken } from './tokens';

/** A struct of the public API. */
export type StructName = keyof typeof STRUCTS;

/** The methods of `Check` that report the problems of a struct. */
interface Reporter {
  all<T extends unknown[]>(...steps: { [I in keyof T]: () => T[I] }): T;
  each<T, R>(items: readonly T[], step: (item: T) => R): R[];
  that(condition: boolean, message: string | (() => string)): void;
  resolved<T>(value: T): T;
}

/** From this length on, a name with two differences is more likely a typo than another word. */
const LONG_NAME = 10;
/** Like the values of maps such as `env`, these props take any string, so their tokens are left to the synthesis. */
const COMMANDS = /command$|^args$|^postStart$/i;

/**
 * Rejects unknown props at any depth, and returns the struct with its tokens resolved. Values of a wrong type are left to
 * the checks of their props. `isSubclass`: whether it is the props of a user's subclass, whose own props are removed.
 */
export function checkStruct(check: Reporter, path: string, value: any, name: string, isSubclass = false): any {
  if (Array.isArray(value)) {
    const indexes = Object.keys(value);
    return changed(value, indexes, indexes.map((i) =>
      checkStruct(check, `${path}[${i}]`, value[Number(i)], name)));
  }
  if (!isPlain(value)) {
    return value;
  }
  if (name.endsWith('{}')) {
    const keys = Object.keys(value);
    return changed(value, keys, keys.map((key) =>
      checkStruct(check, `${path}.${key}`, (value as any)[key], name.slice(0, -2))));
  }
  const struct: Struct = STRUCTS[name as StructName];
  const given = Object.keys(value).filter((prop) => (value as any)[prop] !== undefined);
  const isKnown = (prop: string) => struct.props.includes(prop);
  if (given.every(isKnown)) {
    return checkNested(check, path, value, struct);
  }
  const known = Object.freeze(Object.fromEntries(Object.entries(value).filter(([prop]) => isKnown(prop))));
  const [, checked] = check.all(
    () => check.each(given.filter((prop) => !isKnown(prop)), (prop) =>
      rejectUnknown(check, path, name as StructName, prop, given, isSubclass)),
    () => checkNested(check, path, known, struct),
  );
  return checked;
}

function checkNested(check: Reporter, path: string, given: any, { struct = {} }: Struct): any {
  const withTokens = Object.keys(given).filter((prop) => hasToken(given[prop]) && !COMMANDS.test(prop));
  const value = changed(given, withTokens, withTokens.map((prop) => check.resolved(given[prop])));
  const nested = Object.keys(struct).filter((prop) => value[prop] !== undefined);
  return changed(value, nested, check.each(nested, (prop) =>
    checkStruct(check, inside(path, prop), value[prop], struct[prop])));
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

/** Returns the props that a struct has. */
export function propsOf(name: StructName): string[] {
  return [...STRUCTS[name].props];
}

/** Of the props of a subclass, it rejects only a removed prop, and a likely typo of a prop that isn't given. */
function rejectUnknown(
  check: Reporter, path: string, name: StructName, unknown: string, given: string[], isSubclass: boolean,
): void {
  const prefix = path === '' ? '' : `${path}: `;
  const removed = REMOVED_PROPS[name] ?? {};
  check.that(!Object.hasOwn(removed, unknown), () => `${prefix}the prop ${quote(unknown)} no longer exists: ${removed[unknown]}`);
  const meant = isSubclass
    ? closest(propsOf(name).filter((prop) => !given.includes(prop)), unknown, unknown.length < LONG_NAME ? 1 : 2)
    : suggestion(name, unknown);
  const ofSubclass = isSubclass ? ' If it is a prop of the subclass, don\'t pass it to super' : '';
  const hint = meant ? `did you mean ${quote(meant)}?${ofSubclass}` : `leave it out, or use one of ${propsOf(name).join(', ')}`;
  check.that(isSubclass && meant === undefined, `${prefix}unknown prop ${quote(unknown)}: ${hint}`);
}

/** Returns the prop that the user may have meant: one with a similar name, or with this name in a group. */
function suggestion(name: StructName, unknown: string): string | undefined {
  const { struct = {} }: Struct = STRUCTS[name];
  const group = Object.keys(struct)
    .find((prop) => struct[prop] in STRUCTS && propsOf(struct[prop] as StructName).includes(unknown));
  return closest(propsOf(name), unknown) ?? (group && `${group}.${unknown}`);
}
