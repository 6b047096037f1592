/** The line breaks of YAML 1.1 that remain when CR and NEL have become LF, for character classes. */
export const BREAKS = '\\n\\u2028\\u2029';
/** Blanks and line breaks, for character classes. */
export const SPACES = ` \\t${BREAKS}`;

const LINE_END = new RegExp(`[${BREAKS}]`, 'g');
const MARKER = new RegExp(`(---|\\.\\.\\.)[${SPACES}]`, 'y');

/** Text that kubectl can't parse. The message has none of its content, which may be a Secret. */
export class ParseError extends Error {
  constructor(message: string, public readonly line: number) {
    super(message);
  }
}

export const isBreak = (character: string): boolean =>
  character === '\n' || character === '\u2028' || character === '\u2029';

/** A position in a YAML document, which ends with a line break. */
export class Cursor {
  public offset = 0;
  public lineStart = 0;
  /** Whether only indentation and `-`, `?` or `:` precede the position, so that a block can begin. */
  public startsBlock = true;

  constructor(public readonly text: string, public line: number) {}

  /** The next character, which is empty at the end. */
  public get next(): string {
    return this.text.charAt(this.offset);
  }

  public get column(): number {
    return this.offset - this.lineStart;
  }

  /** Whether the next character is this indicator, with a space behind it. */
  public isAt(indicator: string): boolean {
    const following = this.text.charAt(this.offset + 1);
    return this.next === indicator && (following === ' ' || following === '\t' || isBreak(following));
  }

  /** Whether the text ends, or the line begins with `---` or `...`. */
  public isAtEnd(): boolean {
    return this.offset >= this.text.length || (this.column === 0 && this.peek(MARKER) !== undefined);
  }

  /** Returns the match of a sticky pattern. */
  public peek(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.offset;
    return pattern.exec(this.text) ?? undefined;
  }

  /** Moves behind the match of a sticky pattern, which must not include a line break. */
  public take(pattern: RegExp): RegExpExecArray | undefined {
    const match = this.peek(pattern);
    this.offset += match?.[0].length ?? 0;
    return match;
  }

  /** Returns the text before the next match of a global pattern, and moves there. */
  public takeUntil(pattern: RegExp): string {
    const start = this.offset;
    this.offset = this.peek(pattern)?.index ?? this.text.length;
    return this.text.slice(start, this.offset);
  }

  public takeRestOfLine(): string {
    return this.takeUntil(LINE_END);
  }

  /** Returns the line break at the position, and moves to the next line. */
  public takeBreak(): string {
    this.lineStart = ++this.offset;
    this.line += 1;
    return this.text[this.offset - 1];
  }

  /** Moves behind spaces and comments. A tab can't indent a block. */
  public skip(inFlow = false): void {
    for (let next = this.next; ; next = this.next) {
      if (next === ' ' || (next === '\t' && (inFlow || !this.startsBlock))) {
        this.offset += 1;
      } else if (next === '#') {
        this.takeRestOfLine();
      } else if (isBreak(next)) {
        this.takeBreak();
        this.startsBlock = true;
      } else {
        return next === '\t' ? this.fail('a tab is used for indentation') : undefined;
      }
    }
  }

  public fail(problem: string, line = this.line): never {
    throw new ParseError(problem, line);
  }
}
