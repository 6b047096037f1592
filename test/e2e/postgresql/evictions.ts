import { databasePods } from '../helpers/shop';
import { evict } from '../helpers/drain';

/** Evicts all members at the same time, like several drains; returns the number of allowed evictions. */
export async function evictTogether(): Promise<number> {
  const granted = await Promise.all((await databasePods()).map(evict));
  return granted.filter(Boolean).length;
}

/** Guarantee: the PodDisruptionBudget allows one eviction at a time. */
export const expectOneAtATime = (granted: number): void => expect(granted).toBe(1);
