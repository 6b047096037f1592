/** The selector of a PodDisruptionBudget has the patch strategy `replace`, so kubectl sends it each time and never prints "unchanged". */
const ALWAYS_SENT = /^poddisruptionbudget\S+ configured$/;

/** The objects that `kubectl apply` reports as changed. */
export const changedObjects = (lines: string[]): string[] => lines.filter((line) => !line.endsWith(' unchanged') && !ALWAYS_SENT.test(line));
