import type { k8s } from 'cdk8s-plus-28';

/** Has the shape of the generated `Quantity` and `IntOrString`, so that cdk8s-plus is needed only for its types: loading it is slow. */
class Scalar {
  public constructor(public readonly value: string | number) {}
}

export function quantity(value: string): k8s.Quantity {
  return new Scalar(value);
}

export function intOrString(value: string | number): k8s.IntOrString {
  return new Scalar(value);
}

/** Whether an object wraps a string or a number. Users' patches can have instances of the generated classes. */
export function isScalar(value: object): value is Scalar {
  const type = value.constructor;
  return type !== Object && typeof type === 'function' && (type === Scalar || type.name === 'Quantity' || type.name === 'IntOrString');
}
