import type { Check } from './check';
import { isPlain } from './copy';
import { memoize } from './memoize';
import { quote } from './quote';
import { STRUCTS, Struct } from './structs';

/** A struct of the public API. */
export type StructName = keyof typeof STRUCTS;

/** How to make a prop whose type is a class from the deprecated props that it replaces. */
export interface Factories {
  readonly [prop: string]: (props: any) => unknown;
}

/** The fraction of its characters by which an unknown prop may differ from the suggested prop. */
const MAX_DIFFERENCE = 0.4;

/**
 * Rejects unknown props at any depth, and returns the struct with deprecated props moved to their replacements. Values of a wrong type are left to
 * the checks of their props.
 */
export function checkStruct(check: Check, path: string, value: any, name: string, factories: Factories = {}): any {
  if (Array.isArray(value)) {
    const indexes = Object.keys(value);
    return changed(value, indexes, indexes.map((i) => checkStruct(check, `${path}[${i}]`, value[Number(i)], name)));
  }
  if (!isPlain(value)) {
    return value;
  }
  if (name.endsWith('{}')) {
    const keys = Object.keys(value);
    return changed(value, keys, keys.map((key) => checkStruct(check, `${path}.${key}`, (value as any)[key], name.slice(0, -2))));
  }
  const struct: Struct = STRUCTS[name as StructName];
  const given = Object.keys(value).filter((prop) => (value as any)[prop] !== undefined);
  const roles = rolesOf(name);
  // the common cases
  if (given.every((prop) => roles.get(prop) === 'value')) {
    return value;
  }
  if (given.every((prop) => roles.has(prop) && roles.get(prop) !== 'moved')) {
    return checkNested(check, path, value, struct);
  }
  const [, checked] = check.all(
    () => check.each(given.filter((prop) => !roles.has(prop)), (prop) => {
      throw check.error(`${path === '' ? '' : `${path}: `}unknown prop ${quote(prop)}: ${suggestion(name as StructName, prop)}`);
    }),
    () => checkNested(check, path, replaceDeprecated(check, path, value, struct, factories), struct),
  );
  return checked;
}

/** For each prop of a struct, whether it is deprecated, another struct, or neither. */
const rolesOf = memoize((name): Map<string, 'moved' | 'struct' | 'value'> => {
  const { props, struct = {}, moved = {} }: Struct = STRUCTS[name as StructName];
  return new Map(props.map((prop) => [prop, prop in moved ? 'moved' : prop in struct ? 'struct' : 'value']));
});

function checkNested(check: Check, path: string, value: any, { struct = {} }: Struct): any {
  const nested = Object.keys(struct).filter((prop) => value[prop] !== undefined);
  return changed(value, nested, check.each(nested, (prop) => checkStruct(check, inside(path, prop), value[prop], struct[prop])));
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

function replaceDeprecated(check: Check, path: string, given: any, { moved = {} }: Struct, factories: Factories): any {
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

/** Suggests the prop that the user may have meant. */
function suggestion(name: StructName, unknown: string): string {
  const { struct = {} }: Struct = STRUCTS[name];
  const most = Math.max(1, Math.floor(unknown.length * MAX_DIFFERENCE));
  const near = propsOf(name).map((prop) => ({ prop, distance: distance(prop.toLowerCase(), unknown.toLowerCase()) }))
    .filter((one) => one.distance <= most).sort((a, b) => a.distance - b.distance);
  const group = Object.keys(struct).find((prop) => struct[prop] in STRUCTS && propsOf(struct[prop] as StructName).includes(unknown));
  const meant = near[0]?.prop ?? (group && `${group}.${unknown}`);
  return meant === undefined ? `leave it out, or use one of ${propsOf(name).join(', ')}` : `did you mean ${quote(meant)}?`;
}

/** The number of characters to add, to remove or to replace (Levenshtein). */
function distance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      next.push(Math.min(row[j] + 1, next[j - 1] + 1, row[j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1)));
    }
    row = next;
  }
  return row[b.length];
}
