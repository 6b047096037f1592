/** The fraction of its characters by which an unknown name may differ from the suggested name. */
const MAX_DIFFERENCE = 0.4;

/** Returns the name that the user may have meant. `most`: the largest number of differences, apart from the case. */
export function closest(
  names: readonly string[], unknown: string, most = Math.max(1, Math.floor(unknown.length * MAX_DIFFERENCE)),
): string | undefined {
  return names.filter((name) => Math.abs(name.length - unknown.length) <= most)
    .map((name) => ({ name, distance: distance(name.toLowerCase(), unknown.toLowerCase()) }))
    .filter((one) => one.distance <= most).sort((a, b) => a.distance - b.distance)[0]?.name;
}

/** The number of characters to add, to remove, to replace, or to swap with the next (optimal string alignment). */
function distance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    rows.push([i]);
    for (let j = 1; j <= b.length; j++) {
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwap ? rows[i - 2][j - 2] + 1 : Infinity;
      const replaced = rows[i - 1][j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1);
      rows[i].push(Math.min(rows[i - 1][j] + 1, rows[i][j - 1] + 1, replaced, swapped));
    }
  }
  return rows[a.length][b.length];
}
