/** An input for which there is no picture or capacity. The message names the solution. */
export class TopologyError extends Error {}

/** Returns `1 pod` or `3 pods`. */
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Returns bytes in the largest binary unit: `1.5 GiB`. */
export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = units.filter((_, i) => i > 0 && Math.abs(bytes) >= 1024 ** i).length;
  return bytes === 0 ? '0' : `${Number((bytes / 1024 ** power).toFixed(2))} ${units[power]}`;
}

/** Sorts a copy, in the same order in every locale. */
export function sortedBy<T>(items: Iterable<T>, key: (item: T) => string): T[] {
  return [...items].sort((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
}
