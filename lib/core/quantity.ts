import type { Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { parseQuantity } from '../analysis/objects';
import { quantity } from './scalars';

const UNITS = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi'];

/**
 * Returns a size in the canonical form of the API server: the largest unit that gives an integer. The server stores 1024Mi as 1Gi, so applying 1024Mi
 * again would count as a change.
 */
export function sizeQuantity(size: Size): k8s.Quantity {
  let amount = size.toKibibytes();
  let unit = 0;
  while (amount % 1024 === 0 && unit < UNITS.length - 1) {
    amount /= 1024;
    unit += 1;
  }
  return quantity(`${amount}${UNITS[unit]}`);
}

/** Returns CPU in the canonical form of the API server: `2`, or `500m` for 0.5. */
export function cpuQuantity(cpu: string): k8s.Quantity {
  const rounded = Math.max(1, Math.round(millicores(cpu)));
  return quantity(rounded % 1000 === 0 ? String(rounded / 1000) : `${rounded}m`);
}

/** Converts a valid CPU quantity to millicores. */
export function millicores(cpu: string): number {
  return Math.round(parseQuantity(cpu)! * 1e6) / 1000;
}
