import { createHash } from 'crypto';
import { setOwn } from './collections';

/** The pod annotation with the digest of the configuration: a change of the content causes a rollout. */
export const CONTENT = 'cdk8s-patterns/config';

/** Longer strings count by their hashes. The names of released objects depend on this number. */
const MAX_INLINE_LENGTH = 1000;
/** The hashes of the library's own programs, which each chart and each workload would compute again. Nothing of an app is in it. */
const HASHES_OF_PROGRAMS = new Map<string, string>();

/**
 * Returns a short hash of the content, independent of the order of keys. It starts with a letter with which no YAML
 * parser reads it as a number.
 */
export function digest(content: unknown): string {
  return `d${sha256(JSON.stringify(content, (_, value) => canonical(value))).slice(0, 9)}`;
}

/** Computes the hashes of installed programs for all later digests. */
export function rememberPrograms(texts: string[]): void {
  texts.filter((text) => text.length > MAX_INLINE_LENGTH).forEach((text) => HASHES_OF_PROGRAMS.set(text, sha256(text)));
}

function canonical(value: any): unknown {
  if (typeof value === 'string') {
    return value.length > MAX_INLINE_LENGTH ? HASHES_OF_PROGRAMS.get(value) ?? sha256(value) : value;
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return value;
  }
  const sorted = {};
  for (const key of Object.keys(value).sort()) {
    setOwn(sorted, key, value[key]);
  }
  return sorted;
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
