import { InputError } from '../../terminal';

/** A piece of a script. Its text is read as Latin-1, which keeps every byte. */
export interface Part {
  /** A `gap` is white space or a piece of a comment. A `command` is a DELIMITER line. */
  readonly kind: 'gap' | 'command' | 'statement';
  /** A statement lacks its delimiter. */
  readonly text: string;
}

/** A comment with `!` or `+` is code. */
const GAP = /[ \t-\r]+|(?:--(?=[\0- ])|#)[^\n]*/y;
const COMMENT = /\/\*(?![!+])/y;
const DELIMITER = /delimiter[ \t]+([^\0- ]+)[^\n]*/iy;
const OPENING = '[\'"`#]|--[\\0- ]|/\\*(?![!+])';
const ENDINGS: { [opening: string]: string } = { '#': '\n', '--': '\n', '/*': '*/' };

const MAX_MEBIBYTES = 256;

/** Returns the beginning of a line or a statement, unless it is too long to be held. */
export function limited(text: string): string {
  if (text.length > MAX_MEBIBYTES * 1024 ** 2) {
    throw new InputError(`the input has a line or a statement of more than ${MAX_MEBIBYTES} MiB: split it`);
  }
  return text;
}

/** Splits SQL where the client of MySQL does, without holding more than one statement. */
export class MysqlSplitter {
  public delimiter = ';';
  /** Whether a backslash escapes in a string, which depends on `sql_mode`. */
  public hasEscapes = true;
  private token = new RegExp(`;|${OPENING}`, 'g');
  /** The beginning of a statement, from earlier calls. */
  private earlier?: string;
  /** What ends the current string, name or comment. */
  private ending?: string;

  /** Yields the parts that end in the text, which consists of whole lines. */
  public* split(text: string): Generator<Part> {
    for (let start = 0; start < text.length;) {
      const part = this.earlier === undefined ? this.between(text, start) : undefined;
      if (part !== undefined) {
        start += part.text.length;
        yield part;
        continue;
      }
      const end = this.endOfStatement(text, start);
      const statement = (this.earlier ?? '') + text.slice(start, end);
      this.earlier = end === undefined ? limited(statement) : undefined;
      start = end === undefined ? text.length : end + this.delimiter.length;
      if (end !== undefined) {
        yield { kind: 'statement', text: statement };
      }
    }
  }

  /** Returns the last statement if that lacks its delimiter. */
  public end(): string | undefined {
    if (this.ending !== undefined) {
      throw new InputError(`the input is cut short: it ends before a closing ${this.ending}`);
    }
    return this.earlier;
  }

  private between(text: string, start: number): Part | undefined {
    const match = (pattern: RegExp): RegExpExecArray | null => {
      pattern.lastIndex = start;
      return pattern.exec(text);
    };
    if (this.ending !== undefined || match(COMMENT)) {
      const from = this.ending === undefined ? start + 2 : start;
      this.ending = '*/';
      return { kind: 'gap', text: text.slice(start, this.skip(text, from)) };
    }
    const [gap, command] = [match(GAP), match(DELIMITER)];
    if (command) {
      this.delimiter = command[1].replace(/^(['"`])(.+)\1$/, '$2');
      this.token = new RegExp(`${RegExp.escape(this.delimiter)}|${OPENING}`, 'g');
      return { kind: 'command', text: command[0] };
    }
    return gap ? { kind: 'gap', text: gap[0] } : undefined;
  }

  private endOfStatement(text: string, start: number): number | undefined {
    for (let position = start; ;) {
      this.token.lastIndex = this.ending === undefined ? position : this.skip(text, position);
      const match = this.token.exec(text);
      if (match === null || match[0] === this.delimiter) {
        return match?.index;
      }
      const opening = match[0].slice(0, 2);
      this.ending = ENDINGS[opening] ?? opening;
      position = match.index + opening.length;
    }
  }

  /** Returns the position after `ending`, or the end of the text. A doubled quote is two strings in a row. */
  private skip(text: string, start: number): number {
    const ending = this.ending!;
    const isString = this.hasEscapes && (ending === '\'' || ending === '"');
    for (let found = text.indexOf(ending, start); found >= 0; found = text.indexOf(ending, found + 1)) {
      let backslashes = 0;
      while (isString && text[found - backslashes - 1] === '\\') {
        backslashes++;
      }
      if (backslashes % 2 === 0) {
        this.ending = undefined;
        return found + ending.length;
      }
    }
    return text.length;
  }
}
