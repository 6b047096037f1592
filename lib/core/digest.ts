import { createHash } from 'crypto';

/** The pod annotation with the digest of the configuration: a change of the content causes a rollout. */
export const CONTENT = 'cdk8s-patterns/config';

/** Longer strings count by their hashes. The names of released objects depend on this number. */
const MAX_INLINE_LENGTH = 1000;

/**
 * Returns a short hash of the content, independent of the order of keys. It starts with a letter with which no YAML
 * parser reads it as a number.
 */
export function digest(content: unknown): string {
  return `d${sha256(JSON.stringify(content, (_, value) => canonical(value))).slice(0, 9)}`;
}

function canonical(value: any): unknown {
  if (typeof value === 'string') {
    return value.length > MAX_INLINE_LENGTH ? sha256(value) : value;
  }
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  return isObject ? Object.fromEntries(Object.keys(value).sort().map((key) => [key, value[key]])) : value;
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
