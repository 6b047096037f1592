/** Returns the entries of a map that match. */
export function pickBy<T>(map: { readonly [key: string]: T }, isWanted: (key: string, value: T) => boolean): { [key: string]: T } {
  const picked: { [key: string]: T } = {};
  for (const key of Object.keys(map)) {
    if (isWanted(key, map[key])) {
      setOwn(picked, key, map[key]);
    }
  }
  return picked;
}

/** Assigns a property, also one that is called `__proto__`, for which an assignment would set the prototype. */
export function setOwn(object: any, key: string, value: unknown): void {
  if (key === '__proto__') {
    Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true });
  } else {
    object[key] = value;
  }
}
