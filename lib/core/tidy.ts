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
  if (Object.getPrototypeOf(value) !== Object.prototype && isScalar(value)) {
    return value.value;
  }
  const copy: any = {};
  for (const key of isSorted ? Object.keys(value).sort() : Object.keys(value)) {
    const item = value[key];
    if (item !== undefined && item !== null) {
      copy[key] = tidy(item, isSorted);
    }
  }
  return copy;
}
