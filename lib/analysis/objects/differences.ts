import { isMap } from './kube-object';
import { parseQuantity } from './parse-quantity';

const QUANTITY = /(^|\.)((requests|limits|overhead|hard|capacity)\.[^[]+|sizeLimit|divisor|size|averageValue)$/;
const STRINGS = /^(data|binaryData|parameters)\.|(labels|annotations|parameters)\./;

/** Returns the value at a path such as `spec.selector`. */
export function valueAt(object: any, path: string): any {
  return path.split('.').reduce((value, key) => value?.[key], object);
}

/** Whether a field has changed. */
export function differs(before: any, after: any, path: string): boolean {
  return differences(valueAt(before, path), valueAt(after, path), path).length > 0;
}

/**
 * Returns the paths at which two values differ. Quantities are compared by value. With `byFormat`, `1Ki` differs from `1024`, because the API server
 * keeps the kind of the suffix.
 */
export function differences(before: any, after: any, path = '', byFormat = false): string[] {
  if (before === after) {
    return [];
  }
  if (isMap(before) && isMap(after)) {
    return Object.keys({ ...before, ...after }).sort().flatMap((key) => differences(before[key], after[key], path ? `${path}.${key}` : key, byFormat));
  }
  if (Array.isArray(before) && Array.isArray(after)) {
    return before.length === after.length && before.every((item, i) => item?.name === after[i]?.name)
      ? before.flatMap((item, i) => differences(item, after[i], `${path}[${typeof item?.name === 'string' ? item.name : i}]`, byFormat))
      : [path];
  }
  return QUANTITY.test(path) && !STRINGS.test(path) && isSameQuantity(before, after, byFormat) ? [] : [path];
}

function isSameQuantity(before: unknown, after: unknown, byFormat: boolean): boolean {
  // the API server rounds up to thousandths
  const [old, next] = [before, after].map((value) => Math.ceil(Number(((parseQuantity(value) ?? NaN) * 1000).toPrecision(15))));
  const keepsBinarySuffix = (value: unknown) => String(value).endsWith('i') && old > 0 && parseQuantity(value)! % 1024 === 0;
  return old === next && (!byFormat || keepsBinarySuffix(before) === keepsBinarySuffix(after));
}
