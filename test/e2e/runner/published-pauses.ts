import type { Pauses } from '../helpers/pause-log';
import { TARGETS } from './declaration';
import { Run } from './plan';

export const MEASUREMENTS = 'docs/reference/measurements.md';

/** The speed of a machine varies by almost a half, and a failover can miss one loop of an engine. */
const limitOf = (published: number): number => 1.5 * published + 2;

/** A cell such as `1.4 s (2.9)`, in the column of a series, and in a row that ends with `FILE: FAULT` as code. */
export interface PublishedPause {
  readonly target: string;
  /** The beginning of the file's path. */
  readonly file: string;
  readonly fault: string;
  readonly median: number;
  readonly longest: number;
}

const cellsOf = (row: string): string[] => row.split('|').slice(1, -1).map((cell) => cell.trim());

/** `mysql-9.7` for `MySQL 9.7.4`. */
const targetOf = (heading: string): string | undefined =>
  TARGETS.find((target) => `${heading.toLowerCase().replace(' ', '-')}.`.startsWith(`${target}.`));

function pausesInRow(headings: string[], cells: string[]): PublishedPause[] {
  const [, file, fault] = /^`(\S+): (.+)`$/.exec(cells[cells.length - 1]) ?? [];
  return !file ? [] : cells.flatMap((cell, column) => {
    const [, median, longest = median] = /([\d.]+) s\b(?: \(([\d.]+)\))?/.exec(cell) ?? [];
    const target = targetOf(headings[column]);
    if (!target || cell === 'not measured') return [];
    if (!median) throw new Error(`a pause in ${MEASUREMENTS} must be like '1.4 s (2.9)', got '${cell}'`);
    return [{ target, file, fault, median: Number(median), longest: Number(longest) }];
  });
}

export function publishedPauses(page: string): PublishedPause[] {
  return (page.match(/(^\|.*\n)+/gm) ?? []).flatMap((table) => {
    const [headings, ...rows] = table.trim().split('\n').map(cellsOf);
    return rows.flatMap((cells) => pausesInRow(headings, cells));
  });
}

export const isMeasuredBy = ({ target, file }: PublishedPause, run: Run): boolean =>
  run.target === target && run.file.startsWith(file);

/** A sentence for each published pause of this run that it hasn't measured, or has exceeded. */
export function contradictions(published: PublishedPause[], run: Run, pauses: Pauses = {}): string[] {
  return published.filter((pause) => isMeasuredBy(pause, run)).flatMap(({ fault, median, longest }) => {
    const sorted = [...pauses[fault] ?? []].sort((a, b) => a - b);
    if (sorted.length === 0) return [`the published pause of '${fault}' wasn't measured`];
    // a single pause is no median
    const holds = (sorted.length === 1 || sorted[Math.floor(sorted.length / 2)] <= limitOf(median))
      && Math.max(...sorted) <= limitOf(longest);
    return holds ? [] : [`'${fault}' paused writes for ${sorted.join(', ')} s, but ${median} s is published`];
  });
}
