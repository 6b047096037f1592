import { createHash, hash } from 'crypto';
import { setOwn } from './collections';
import { memoize } from './memoize';
import { inOrder } from './tidy';

/** The pod annotation with the digest of the configuration: a change of the content causes a rollout. */
export const CONTENT = 'cdk8s-patterns/config';

/**
 * Returns a short hash of the content, independent of the order of keys. It starts with a letter with which no YAML parser reads it as a number.
 */
export function digest(content: unknown): string {
  return `d${sha256(JSON.stringify(canonical(content))).slice(0, 9)}`;
}

/** `hash` is several times faster for short strings, and exists since Node.js 20.12. */
function sha256(text: string): string {
  return hash?.('sha256', text) ?? createHash('sha256').update(text).digest('hex');
}

/** Longer strings are hashed by themselves, and only once, because many objects contain the same programs. */
const MIN_CACHED_LENGTH = 1000;
const cachedHash = memoize(sha256);

/** Sorts the keys of objects, and replaces long strings by their hashes. */
function canonical(given: any): unknown {
  const value = typeof given === 'object' && typeof given?.toJSON === 'function' ? given.toJSON() : given;
  if (typeof value === 'string') {
    return value.length > MIN_CACHED_LENGTH ? cachedHash(value) : value;
  }
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  if (Array.isArray(value)) {
    const items = value.map(canonical);
    return items.every((item, i) => item === value[i]) ? value : items;
  }
  const keys = Object.keys(value);
  const isSorted = keys.every((key, i) => i === 0 || keys[i - 1] < key);
  // most objects need no copy
  let copy: object | undefined = isSorted ? undefined : {};
  inOrder(keys).forEach((key) => {
    const item = value[key];
    const replaced = canonical(item);
    if (copy !== undefined || replaced !== item) {
      setOwn(copy ??= { ...value }, key, replaced);
    }
  });
  return copy ?? value;
}
