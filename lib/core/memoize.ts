/** Caches the results of a pure function, for work that many constructs repeat with the same strings. */
export function memoize<T>(compute: (key: string) => T): (key: string) => T {
  const results = new Map<string, T>();
  return (key) => {
    let result = results.get(key);
    if (result === undefined) {
      results.set(key, result = compute(key));
    }
    return result;
  };
}

/** Caches the result of a function without arguments. */
export function once<T>(compute: () => T): () => T {
  let result: T | undefined;
  return () => (result ??= compute());
}
