const QUANTITY = /^([-+]?(?:\d+(?:\.\d*)?|\.\d+))(?:([KMGTPE])i|([numkMGTPE])|[eE]([-+]?\d+))?$/;
const EXPONENTS: { [suffix: string]: number } = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };

/**
 * Returns a quantity in bytes or cores, and `undefined` for any other value.
 *
 * @see https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/
 */
export function parseQuantity(value: unknown): number | undefined {
  const match = typeof value === 'string' || typeof value === 'number' ? QUANTITY.exec(String(value).trim()) : null;
  if (!match) {
    return undefined;
  }
  const [, amount, binary, decimal, exponent = 0] = match;
  // an exponent instead of a product, so that 700m is exactly 0.7
  return binary ? Number(amount) * 1024 ** ('KMGTPE'.indexOf(binary) + 1) : Number(`${amount}e${EXPONENTS[decimal] ?? exponent}`);
}
