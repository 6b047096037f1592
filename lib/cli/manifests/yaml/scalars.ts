import { Cursor, SPACES, isBreak } from './cursor';

const WORD_END = new RegExp(`:?[${SPACES}]`, 'g');
const WORD_END_IN_FLOW = new RegExp(`:?[${SPACES}]|[,?[\\]{}]`, 'g');
const QUOTED_END = { '"': new RegExp(`["\\\\${SPACES}]`, 'g'), '\'': new RegExp(`['${SPACES}]`, 'g') };
const BLOCK_HEADER = /([|>])(?:([-+])([1-9])?|([1-9])([-+])?)?[ \t]*/y;
const CODE_POINT = /x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}/y;
const ESCAPES = new Map(Object.entries({
  '0': '\0', 'a': '\x07', 'b': '\b', 't': '\t', '\t': '\t', 'n': '\n', 'v': '\v', 'f': '\f', 'r': '\r', 'e': '\x1b',
  ' ': ' ', '"': '"', '\'': '\'', '\\': '\\', 'N': '\x85', '_': '\xa0', 'L': '\u2028', 'P': '\u2029',
}));

/** Reads a scalar without quotes. In a block, it continues on lines that are indented more than `indent`. */
export function plainScalar(cursor: Cursor, indent: number, inFlow: boolean): string {
  let [text, gap] = ['', ''];
  do {
    const word = cursor.takeUntil(inFlow ? WORD_END_IN_FLOW : WORD_END);
    if (word === '') {
      break;
    }
    const { line } = cursor;
    text += gap + word;
    gap = foldedGap(cursor, indent);
    cursor.startsBlock = cursor.line > line;
  } while (gap !== '' && cursor.next !== '#' && !cursor.isAtEnd() && (inFlow || cursor.column > indent));
  return text;
}

/** Reads a scalar in single or double quotes, whose lines may have any indentation. */
export function quotedScalar(cursor: Cursor): string {
  const [quote, { line }] = [cursor.text[cursor.offset++] as keyof typeof QUOTED_END, cursor];
  let text = '';
  while (!cursor.isAtEnd()) {
    text += cursor.takeUntil(QUOTED_END[quote]);
    if (cursor.next === '\\') {
      text += escaped(cursor);
    } else if (cursor.next !== quote) {
      text += foldedGap(cursor, -1);
    } else if (cursor.text[++cursor.offset] === '\'' && quote === '\'') {
      text += cursor.text[cursor.offset++];
    } else {
      cursor.startsBlock = false;
      return text;
    }
  }
  return cursor.fail('a quote isn\'t closed', line);
}

function escaped(cursor: Cursor): string {
  const character = cursor.text[++cursor.offset];
  if (isBreak(character)) {
    return lineBreaks(cursor, -1).slice(1);
  }
  if (ESCAPES.has(character)) {
    cursor.offset += 1;
    return ESCAPES.get(character)!;
  }
  const code = Number.parseInt(cursor.take(CODE_POINT)?.[0].slice(1) ?? '', 16);
  const isCharacter = code < 0xd800 || (code > 0xdfff && code <= 0x10ffff);
  return isCharacter ? String.fromCodePoint(code) : cursor.fail('unknown escape sequence in double quotes');
}

/** Reads the spaces between two words. One line break stands for a blank, and each further one for itself. */
function foldedGap(cursor: Cursor, indent: number): string {
  const start = cursor.offset;
  while (cursor.next === ' ' || cursor.next === '\t') {
    cursor.offset += 1;
  }
  return isBreak(cursor.next) ? folded(lineBreaks(cursor, indent)) : cursor.text.slice(start, cursor.offset);
}

const folded = (breaks: string): string => breaks[0] === '\n' ? breaks.slice(1) || ' ' : breaks;

function lineBreaks(cursor: Cursor, indent: number): string {
  let breaks = '';
  for (let next = cursor.next; next === ' ' || next === '\t' || isBreak(next); next = cursor.next) {
    if (isBreak(next)) {
      breaks += cursor.takeBreak();
    } else if (next === '\t' && cursor.column <= indent) {
      cursor.fail('a tab is used for indentation');
    } else {
      cursor.offset += 1;
    }
  }
  return breaks;
}

/** Reads a scalar that begins with `|` or `>`, in a block with this indentation. */
export function blockScalar(cursor: Cursor, parent: number): string {
  const header = cursor.take(BLOCK_HEADER)!;
  const [style, chomping, width] = [header[1], header[2] ?? header[5], header[3] ?? header[4]];
  if (/^[^#]/.test(cursor.takeRestOfLine())) {
    cursor.fail(`only a comment can follow ${style} on its line`);
  }
  cursor.takeBreak();
  const stated = width ? Math.max(parent, 0) + Number(width) : undefined;
  const leading = emptyLines(cursor, stated ?? Infinity);
  const indent = stated ?? Math.max(leading.column, parent + 1, 1);
  let [text, ending, empty, wasFoldable] = ['', '', leading.breaks, false];
  while (cursor.column === indent && cursor.next !== '') {
    const isFoldable = style === '>' && cursor.next !== ' ' && cursor.next !== '\t';
    text += (wasFoldable && isFoldable ? folded(ending + empty) : ending + empty) + cursor.takeRestOfLine();
    [ending, empty, wasFoldable] = [cursor.takeBreak(), emptyLines(cursor, indent).breaks, isFoldable];
  }
  cursor.startsBlock = true;
  return text + (chomping === '-' ? '' : ending) + (chomping === '+' ? empty : '');
}

/** Moves behind the indentation of the next line with content. `column` is the largest indentation on the way. */
function emptyLines(cursor: Cursor, indent: number): { breaks: string; column: number } {
  for (let [breaks, column] = ['', 0]; ; breaks += cursor.takeBreak()) {
    while (cursor.next === ' ' && cursor.column < indent) {
      cursor.offset += 1;
    }
    column = Math.max(column, cursor.column);
    if (cursor.next === '\t' && cursor.column < indent) {
      cursor.fail('a tab is used for indentation');
    }
    if (!isBreak(cursor.next)) {
      return { breaks, column };
    }
  }
}
