import { isMap } from '../objects';
import { TopologyError } from '../topology';

/** The user's prices for one period, such as a month. */
export interface Prices {
  /** The heading of costs: `EUR/month`. */
  readonly unit?: string;
  /** For a requested core. */
  readonly cpu?: number;
  /** For a requested GiB. */
  readonly memory?: number;
  /** For a GiB of a class that `storageClasses` lacks. */
  readonly storage?: number;
  readonly storageClasses?: ReadonlyMap<string, number>;
  readonly loadBalancer?: number;
}

const AMOUNTS = ['cpu', 'memory', 'storage', 'loadBalancer'];

/** Checks the content of a price table. */
export function pricesFrom(table: unknown, file: string): Prices {
  const ensure = (holds: boolean, message: string): void => {
    if (!holds) {
      throw new TopologyError(`${file}: ${message}`);
    }
  };
  ensure(isMap(table), 'a price table must be one map: write prices such as \'cpu: 25\'');
  const { unit = 'cost', storageClasses = {}, ...amounts } = table as any;
  ensure(typeof unit === 'string', `unit must be a string, got ${JSON.stringify(unit)}: use one such as EUR/month`);
  ensure(isMap(storageClasses), 'storageClasses must be a map: give the price of a GiB for each class');
  Object.keys(amounts).forEach((key) => ensure(AMOUNTS.includes(key), `unknown key '${key}': use ${AMOUNTS.join(', ')}, storageClasses or unit`));
  for (const [key, price] of [...Object.entries<any>(amounts), ...Object.entries<any>(storageClasses)]) {
    ensure(Number.isFinite(price) && price >= 0, `the price of ${key} must be a number from 0, got ${JSON.stringify(price)}: write it without a unit`);
  }
  return { ...amounts, unit, storageClasses: new Map(Object.entries(storageClasses)) };
}
