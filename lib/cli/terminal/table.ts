import { forMarkdown, forTerminal } from './escape';

/** A table of plain texts, whose first row has the headings. */
export interface Table {
  readonly title: string;
  readonly rows: string[][];
  /** The columns from this one on have numbers, and are aligned to the right. */
  readonly numbersFrom?: number;
  readonly note?: string;
}

export function textTable({ title, rows, note, numbersFrom = Infinity }: Table): string {
  const cells = rows.map((row) => row.map(forTerminal));
  const widths = cells[0].map((_, column) => cells.reduce((widest, row) => Math.max(widest, row[column].length), 0));
  const lines = cells.map((row) => row.map((cell, i) => i < numbersFrom ? cell.padEnd(widths[i]) : cell.padStart(widths[i])).join('  ').trimEnd());
  return [title, ...[...lines, note].filter(Boolean).map((line) => `  ${line}`)].join('\n');
}

export function markdownTable({ title, rows, note, numbersFrom = Infinity }: Table): string {
  const [headings, ...body] = rows.map((row) => row.map(forMarkdown));
  const lines = [headings, headings.map((_, i) => i < numbersFrom ? '---' : '--:'), ...body].map((row) => `| ${row.join(' | ')} |`);
  return [`### ${title}`, lines.join('\n'), note && forMarkdown(note)].filter(Boolean).join('\n\n');
}
