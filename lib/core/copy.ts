import { setOwn } from './collections';

/**
 * Returns a frozen deep copy of lists and plain objects, so that neither a later mutation nor a getter can put unchecked values into the output.
 * Instances of classes aren't copied.
 */
export function copyOf<T>(value: T): T {
  return copyWith({ parents: [], hasNull: false }, value);
}

/** The state of one such copy. */
export interface Copying {
  /** The objects that are being copied, each followed by its copy: an object may contain itself. */
  readonly parents: unknown[];
  hasNull: boolean;
}

/** Like `copyOf`, and notes whether the value contains `null`. */
export function copyWith<T>(state: Copying, value: T): T {
  if (typeof value !== 'object' || value === null) {
    state.hasNull ||= value === null;
    return value;
  }
  const isList = Array.isArray(value);
  if (!isList && !isPlain(value)) {
    return value;
  }
  const { parents } = state;
  const at = parents.indexOf(value);
  if (at >= 0) {
    return parents[at + 1] as T;
  }
  const copy: any = isList ? [] : {};
  parents.push(value, copy);
  if (isList) {
    for (const item of value) {
      copy.push(copyWith(state, item));
    }
  } else {
    for (const key of Object.keys(value)) {
      setOwn(copy, key, copyWith(state, (value as any)[key]));
    }
  }
  parents.pop();
  parents.pop();
  return Object.freeze(copy);
}

/** Whether a value is a plain object, such as a struct or a map. */
export function isPlain(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || Object.prototype.toString.call(value) !== '[object Object]') {
    return false;
  }
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Returns the path of the first `null`. */
export function findNull(value: unknown, seen: Set<unknown>): string | undefined {
  const isList = Array.isArray(value);
  if ((!isList && !isPlain(value)) || seen.has(value)) {
    return undefined;
  }
  seen.add(value);
  for (const key of Object.keys(value)) {
    const item = (value as any)[key];
    const path = item === null ? '' : findNull(item, seen);
    if (path !== undefined) {
      return `${isList ? `[${key}]` : `.${key}`}${path}`;
    }
  }
  return undefined;
}
