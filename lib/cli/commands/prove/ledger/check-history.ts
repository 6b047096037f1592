/** The result of checking one load's history. */
export interface HistoryReport {
  readonly load: string;
  /** Acknowledged rows. */
  readonly acked: number;
  /** Rows that were acknowledged, or found by an earlier read, and missing in a later one. */
  readonly lost: number;
  /** Rows with an unknown result, because the response was lost or late. They may exist. */
  readonly unknown: number;
  /** Number of these rows that the last read found. */
  readonly unknownPresent: number;
  /** Rows that exist although they were never sent, or were rejected. */
  readonly unexpected: number;
  /** For messages: duplicates, and messages that arrived after a later one of the same publisher. */
  readonly duplicates?: number;
  readonly outOfOrder?: number;
  /** The first ten ids of lost and unexpected rows. */
  readonly examples: string[];
  /** Acknowledged rows per second outside of the faults' windows, and the length of that time. */
  readonly steady: { readonly perSecond: number; readonly seconds: number };
  /** The longest time without an acknowledged row for each fault, in seconds. */
  readonly gaps: { readonly label: string; readonly seconds: number }[];
  /** Why the run is inconclusive. */
  readonly inconclusive?: string;
}

/** Minimum share of the requested rows: a run with fewer is inconclusive. */
const LEAST_SHARE = 0.5;
/** Minimum time for a rate. */
const LEAST_SECONDS = 2;

interface Window {
  readonly window: string;
  readonly since: number;
  readonly until?: number;
  readonly steady?: boolean;
}

interface Reading {
  /** The state of each row when the read began. */
  readonly before: string;
  readonly there: string;
  readonly duplicates?: number;
  readonly outOfOrder?: number;
}

interface Facts {
  readonly load: { readonly load: string; readonly first: string; readonly perSecond: number; readonly began: number };
  readonly windows: Window[];
  readonly readings: Reading[];
  readonly end: { readonly ended: number; readonly outcomes: string; readonly ackedPerSecond: number[]; readonly silences: [number, number][] };
}

function parse(text: string): Facts {
  const facts = text.trim().split('\n').map((line) => JSON.parse(line));
  return { load: facts[0], windows: facts.filter((f) => 'window' in f), readings: facts.filter((f) => 'read' in f), end: facts.at(-1) };
}

/** "a3 p1" is "aaap". */
const letters = (runs: string): string => runs.split(' ').filter(Boolean).map((run) => run[0].repeat(Number(run.slice(1)))).join('');

function numbers(ranges: string): Set<number> {
  const found = new Set<number>();
  for (const range of ranges.split(' ').filter(Boolean)) {
    const [from, to = from] = range.split('-').map(Number);
    for (let number = from; number <= to; number++) found.add(number);
  }
  return found;
}

const positions = (text: string, wanted: string): number[] => [...text].flatMap((letter, number) => (wanted.includes(letter) ? [number] : []));

/** Rows that are missing in a read although they were acknowledged when it began, or found by an earlier read. */
function lost(readings: Reading[]): Set<number> {
  const missing = new Set<number>();
  let seen = new Set<number>();
  for (const { before, there } of readings) {
    const found = numbers(there);
    for (const number of [...positions(letters(before), 'a'), ...seen]) if (!found.has(number)) missing.add(number);
    seen = found;
  }
  return missing;
}

/** The rate over whole seconds outside of faults, starting one second after the first acknowledged row. */
function steadyRate({ load, windows, end }: Facts): { perSecond: number; seconds: number } {
  const first = end.ackedPerSecond.findIndex((count) => count > 0) + 1;
  const isSteady = (second: number): boolean => {
    const [from, to] = [load.began + second * 1000, load.began + (second + 1) * 1000];
    return windows.some((w) => w.steady && from >= w.since && to <= (w.until ?? end.ended));
  };
  const counts = end.ackedPerSecond.filter((_, second) => first > 0 && second >= first && isSteady(second));
  return { seconds: counts.length, perSecond: counts.reduce((sum, count) => sum + count, 0) / Math.max(1, counts.length) };
}

function gaps({ windows, end }: Facts): { label: string; seconds: number }[] {
  return windows.filter((w) => !w.steady).map((w) => {
    const inside = end.silences.map(([from, to]) => Math.min(to, w.until ?? end.ended) - Math.max(from, w.since));
    return { label: w.window, seconds: Math.max(0, ...inside) / 1000 };
  });
}

function whyInconclusive(facts: Facts, steady: { perSecond: number; seconds: number }): string | undefined {
  const least = facts.load.perSecond * LEAST_SHARE;
  if (facts.readings.length === 0) return 'no row was read back';
  if (steady.seconds < LEAST_SECONDS) return `${steady.seconds} s without a fault, at least ${LEAST_SECONDS} s are needed`;
  if (steady.perSecond < least) return `${steady.perSecond.toFixed(0)} acknowledged rows per second outside of the faults, at least ${least.toFixed(0)} are needed`;
  return undefined;
}

/** Checks the history of one load. */
export function checkHistory(text: string): HistoryReport {
  const facts = parse(text);
  const outcomes = letters(facts.end.outcomes);
  const { there = '', duplicates, outOfOrder } = facts.readings.at(-1) ?? {};
  const found = numbers(there);
  const missing = [...lost(facts.readings)];
  const unexpected = positions(outcomes, 'ur').filter((number) => found.has(number));
  const unknown = positions(outcomes, 'p');
  const steady = steadyRate(facts);
  return {
    load: facts.load.load,
    acked: positions(outcomes, 'a').length,
    lost: missing.length,
    unknown: unknown.length,
    unknownPresent: unknown.filter((number) => found.has(number)).length,
    unexpected: unexpected.length,
    duplicates,
    outOfOrder,
    examples: [...missing, ...unexpected].slice(0, 10).map((number) => String(BigInt(facts.load.first) + BigInt(number))),
    steady,
    gaps: gaps(facts),
    inconclusive: whyInconclusive(facts, steady),
  };
}

/** ", 3 duplicates, 0 out of order"; empty for rows, which have no order. */
export const orderingSummary = ({ duplicates, outOfOrder }: Pick<HistoryReport, 'duplicates' | 'outOfOrder'>): string => (duplicates === undefined ? '' : `, ${duplicates} duplicates, ${outOfOrder} out of order`);

/** "acked 12000, lost 0, unknown 4 (1 present), unexpected 0; 498 per second over 31 s". */
export function summary(report: HistoryReport): string {
  const { acked, lost: gone, unknown, unknownPresent, unexpected, steady } = report;
  return `acked ${acked}, lost ${gone}, unknown ${unknown} (${unknownPresent} present), unexpected ${unexpected}${orderingSummary(report)}; `
    + `${steady.perSecond.toFixed(0)} per second over ${steady.seconds} s`;
}

/** Returns the broken guarantee, if a row is lost, unexpected or out of order. */
export function violationOf(report: Pick<HistoryReport, 'lost' | 'unexpected' | 'outOfOrder' | 'examples'>): string | undefined {
  const { lost: gone, unexpected, outOfOrder = 0, examples } = report;
  if (gone + unexpected > 0) {
    return `${gone} acknowledged rows are lost, ${unexpected} rows are unexpected: ${examples.join(', ')}`;
  }
  return outOfOrder > 0 ? `${outOfOrder} messages arrived after a later one of the same publisher` : undefined;
}
