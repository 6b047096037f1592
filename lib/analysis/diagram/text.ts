import { forTerminal } from '../objects';

/** Limits the size of a box. The longest name of an object fits. */
const MAX_CHARACTERS = 260;
/** Widths in em that no common sans-serif font exceeds by much. The viewer's font is unknown. */
const WIDTHS: [RegExp, number][] = [[/[ijl.,:;'|! ]/, 0.3], [/[frt()/*-]/, 0.4], [/[mwMW@%]/, 0.95], [/[a-z\d]/, 0.6], [/[ -~]/, 0.75]];
const WIDE = 1.2;

/** Estimates the width of a text in em. */
export function widthOf(text: string): number {
  return [...text].reduce((sum, character) => sum + (WIDTHS.find(([pattern]) => pattern.test(character))?.[1] ?? WIDE), 0);
}

/** Breaks a text into printable lines of a width in em, if possible after a separator. */
export function wrap(text: string, width: number): string[] {
  // XML forbids these two noncharacters
  const printable = forTerminal(text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text).replace(/[\ufffe\uffff]/g, '\ufffd');
  const lines = [''];
  for (const part of printable.split(/(?<=[ ./-])/).flatMap((word) => widthOf(word) > width ? [...word] : word)) {
    lines.push(widthOf(lines[lines.length - 1] + part.trimEnd()) > width ? part : lines.pop() + part);
  }
  return lines.map((line) => line.trim());
}
