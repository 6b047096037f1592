import { createHash } from 'crypto';
import { memoize } from './memoize';
import { inOrder } from './tidy';

/** The pod annotation with the digest of the configuration: a change of the content causes a rollout. */
export const CONTENT = 'cdk8s-patterns/config';

/**
 * Returns a short hash of the content, independent of the order of keys. It starts with a letter with which no YAML parser reads it as a number.
 */
export function digest(content: unknown): string {
  return `d${createHash('sha256').update(JSON.stringify(content, sorted)).digest('hex').slice(0, 9)}`;
}

/** Longer strings are hashed by themselves, and only once, because many objects contain the same programs. */
const MIN_CACHED_LENGTH = 1000;
const cachedHash = memoize((text) => createHash('sha256').update(text).digest('hex'));

function sorted(_: string, value: any): unknown {
  if (typeof value === 'string' && value.length > MIN_CACHED_LENGTH) {
    return cachedHash(value);
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return value;
  }
  const keys = Object.keys(value);
  return keys.every((key, i) => i === 0 || keys[i - 1] < key) ? value : Object.fromEntries(inOrder(keys).map((key) => [key, value[key]]));
}
