import type { Check } from './check';
import { isPlain } from './copy';
import { quote } from './quote';

/** Rejects values that `JSON.stringify` would drop or change. */
export function checkJson(check: Check, prop: string, value: unknown): void {
  const invalid = findInvalid(value, []);
  check.that(invalid === undefined,
    () => `${prop}${invalid!.path} must be a JSON value, got ${quote(invalid!.value)}: use strings, numbers, lists and objects`);
}

function findInvalid(value: any, parents: unknown[]): { readonly path: string; readonly value: unknown } | undefined {
  if (value === undefined || value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) {
    return undefined;
  }
  if ((!Array.isArray(value) && !isPlain(value)) || parents.includes(value)) {
    return { path: '', value };
  }
  const within = [...parents, value];
  for (const key of Object.keys(value)) {
    const invalid = findInvalid((value as any)[key], within);
    if (invalid !== undefined) {
      return { path: `.${key}${invalid.path}`, value: invalid.value };
    }
  }
  return undefined;
}
