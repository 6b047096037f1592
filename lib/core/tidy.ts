import { isScalar } from './scalars';

/**
 * Returns a copy with sorted keys and without `null` and `undefined`, as cdk8s renders objects. Unwraps `Quantity` and `IntOrString`.
 */
export function tidy(value: any, isSorted = !process.env.CDK8S_DISABLE_SORT): any {
  return typeof value === 'object' ? tidyObject(value, isSorted) : value;
}

function tidyObject(value: any, isSorted: boolean): any {
  if (value === null) {
    return undefined;
  }
  if (Array.isArray(value)) {
    return value.map((item) => typeof item === 'object' ? tidyObject(item, isSorted) : item);
  }
  if (Object.getPrototypeOf(value) !== Object.prototype && isScalar(value)) {
    return value.value;
  }
  const copy: any = {};
  const keys = Object.keys(value);
  if (isSorted) {
    inOrder(keys);
  }
  for (let i = 0; i < keys.length; i++) {
    const given = value[keys[i]];
    if (given !== undefined && given !== null) {
      copy[keys[i]] = typeof given === 'object' ? tidyObject(given, isSorted) : given;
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
