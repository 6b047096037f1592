import { isScalar } from './scalars';

/**
 * Returns a copy with sorted keys and without `null` and `undefined`, as cdk8s renders objects. Unwraps `Quantity` and `IntOrString`.
 */
export function tidy(value: any, isSorted = !process.env.CDK8S_DISABLE_SORT): any {
  if (typeof value !== 'object' || value === null) {
    return value ?? undefined;
  }
  if (Array.isArray(value)) {
    return value.map((item) => tidy(item, isSorted));
  }
  if (isScalar(value)) {
    return value.value;
  }
  const copy: any = {};
  const keys = Object.keys(value);
  for (const key of isSorted ? inOrder(keys) : keys) {
    const item = tidy(value[key], isSorted);
    if (item !== undefined) {
      copy[key] = item;
    }
  }
  return copy;
}

/** Up to this number of keys, an insertion sort is several times faster than `sort()`. */
const FEW_KEYS = 24;

/** Sorts keys in place. */
export function inOrder(keys: string[]): string[] {
  if (keys.length > FEW_KEYS) {
    return keys.sort();
  }
  for (let i = 1; i < keys.length; i++) {
    const key = keys[i];
    let at = i;
    for (; at > 0 && keys[at - 1] > key; at--) {
      keys[at] = keys[at - 1];
    }
    keys[at] = key;
  }
  return keys;
}
