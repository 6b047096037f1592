/** The marks of a comment with a version count as white space, because the server runs what is between them. */
const SPACE = String.raw`(?:[ \t-\r]+|(?:--(?=[\0- ])|#)[^\n]*|/\*!\d*|\*/|/\*[^]*?\*/)*`;
const quoted = (mark: string, escape: string): string =>
  `${mark}[^${mark}${escape}]*(?:(?:${escape && `${escape}[^]|`}${mark}${mark})[^${mark}${escape}]*)*${mark}`;
const pattern = (escape: string): RegExp => new RegExp(
  `(${SPACE})(${quoted('\'', escape)}|${quoted('"', escape)}|${quoted('`', '')}|[\\w$\\x80-\\xff]+|[^]|$)`, 'g');
const [WITH_ESCAPES, WITHOUT_ESCAPES] = [pattern('\\\\'), pattern('')];

/** A word, a string, a name or a sign of MySQL's SQL. */
export class Token {
  /** The original text in upper case. A quoted one is no keyword. */
  public readonly word: string;

  /** `space`: the white space and the comments before it. `depth`: the number of parentheses around it. */
  constructor(public readonly space: string, public text: string, public readonly depth: number) {
    this.word = /^['"]/.test(text) ? text[0] : text.toUpperCase();
  }

  /** Its text without the quotes of a name. */
  public get name(): string {
    return /^[`"]/.test(this.text) ? this.text.slice(1, -1).replace(/``/g, '`') : this.text;
  }
}

/** Splits a statement. The last token is empty. */
export function tokensOf(statement: string, hasEscapes: boolean): Token[] {
  const tokens: Token[] = [];
  let depth = 0;
  for (const [, space, text] of statement.matchAll(hasEscapes ? WITH_ESCAPES : WITHOUT_ESCAPES)) {
    depth -= text === ')' ? 1 : 0;
    tokens.push(new Token(space, text, depth));
    depth += text === '(' ? 1 : 0;
    if (text === '') {
      break;
    }
  }
  return tokens;
}

/** Joins tokens, with their changes. */
export function textOf(tokens: Token[]): string {
  return tokens.map(({ space, text }) => space + text).join('');
}

/** Removes the text of tokens, and keeps their lines. */
export function erase(tokens: Token[]): void {
  tokens.forEach((token) => token.text = token.text.replace(/[^\n]+/g, ''));
}

/** Returns the items of the list whose parenthesis opens at an index, and the index at which that closes. */
export function listAt(tokens: Token[], opening: number): [items: Token[][], closing: number] {
  const { depth } = tokens[opening];
  const items: Token[][] = [[]];
  let i = opening + 1;
  for (; i < tokens.length - 1 && tokens[i].depth > depth; i++) {
    if (tokens[i].word === ',' && tokens[i].depth === depth + 1) {
      items.push([]);
    } else {
      items[items.length - 1].push(tokens[i]);
    }
  }
  return [items.filter((item) => item.length > 0), i];
}
