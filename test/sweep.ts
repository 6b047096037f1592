/** `npm run test:all` runs all cases of each sweep, and `npm test` a sample. */
export const IS_FULL = process.env.SWEEPS === 'full';
/** `SEED=1 npm test` runs another sample. */
const SEED = Number(process.env.SEED ?? 0);

/** All cases, or every nth one and at least one. */
export function sampleOf<T>(cases: readonly T[], n: number): T[] {
  return cases.filter((_, i) => IS_FULL || i % n === SEED % Math.min(n, cases.length));
}

/** The number of runs of a property: all, or the first tenth. */
export function runs(all: number): number {
  return IS_FULL ? all : Math.ceil(all / 10);
}

/** A test that needs all cases of a sweep. .ci/never-run.js knows the title that it has otherwise. */
export function testIfFull(name: string, body: () => void): void {
  if (IS_FULL) test(name, body);
  else test.skip(`${name} (needs the full sweep)`, body);
}
