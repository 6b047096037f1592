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

interface CacheNode<T> {
  readonly next: WeakMap<object, CacheNode<T>>;
  result?: T;
}

/** Like `memoize`, for objects that never change. They are compared by identity. */
export function memoizeByIdentity<A extends object[], T>(compute: (...objects: A) => T): (...objects: A) => T {
  const root: CacheNode<T> = { next: new WeakMap() };
  return (...objects) => {
    let node = root;
    for (const object of objects) {
      if (!node.next.has(object)) {
        node.next.set(object, { next: new WeakMap() });
      }
      node = node.next.get(object)!;
    }
    return (node.result ??= compute(...objects));
  };
}

/** Caches the result of a function without arguments. */
export function once<T>(compute: () => T): () => T {
  let result: T | undefined;
  return () => (result ??= compute());
}
