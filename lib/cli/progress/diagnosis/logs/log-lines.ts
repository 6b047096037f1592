import { stripVTControlCharacters } from 'util';

/** Bounds the time of the patterns, and the output. */
const MAX_LINE = 1000;
const SHOWN_LINES = 5;
const SHOWN_ERRORS = 3;
const HIDDEN = '***';
/** The class of a migration: a name with a timestamp, or one of whole words. No random string has these forms. */
const MIGRATION_NAME = /(?:[A-Z][A-Za-z\d]*[A-Za-z]\d{13,14}|(?:[A-Z][a-z]{2,}\d{0,4}|To|In|On|Of|At|By|Id|S3|V\d)+)/;
const SECRETS: [pattern: RegExp, replacement: string][] = [
  [/(:\/\/[^\s:/@]*:)\S*@/g, `$1${HIDDEN}@`],
  [/(\w:)\S+(@(?:tcp|unix)\()/g, `$1${HIDDEN}$2`],
  [/\b(Bearer|Basic) [\w.~+/=-]{8,}/g, `$1 ${HIDDEN}`],
  [/((?:pass(?:word|wd|phrase)?|pwd|secret|token|credentials?|signature|[_-]key|(?:api|access|secret|private)key)(?:[_-]\w{1,20})?\\?["']?\s*(?:=>|[=:])\s*)(?!(?:YES|NO)\)|no such file|(?:missing|required|is required|not set)$|read-only file|permission denied|unbound variable|parameter not set)(?:\\?"(?:\\.|[^"\\])*"?|'[^']*'?|\S+)/gi, `$1${HIDDEN}`],
  [/(--(?:password|token|secret)\s+|(?:password|identified by)\s+(?=['"]))(?:"[^"]*"|'[^']*'|\S+)/gi, `$1${HIDDEN}`],
  // generated passwords and keys
  [new RegExp(`\\b(?!${MIGRATION_NAME.source}\\b)(?=[A-Za-z]*\\d)[A-Za-z\\d]{24,}\\b`, 'g'), HIDDEN],
];
const ERROR = anyOf(
  /error|exception|fatal|panic|fail(ed|ure)|emerg|\bcrit|denied|invalid|refused|read-only file/,
  /cannot|can't|could not|unable to|no such|not permitted|timed out|is required|must be/,
);
const LEVEL = /(?<![\w/.-])(?:(debug|info|notice|warn(?:ing)?|inf|wrn)|err(?:or)?|fatal|crit\w*|emerg|panic)(?![\w/.-])/i;
/** The level is among the first fields of a line. */
const LEVEL_COLUMNS = 80;
/** A program says that it continues without something. */
export const GOES_ON = /ignor(ed|ing)|continuing|skipping|falling back|using (the )?default|deprecat|\boptional\b(?![.[<])|non-fatal|(?<!or user |password, so it )is disabled|creating (it|one)/i;
const BUG = /\b(Syntax|Indentation|Name|Reference|Attribute|ZeroDivision|NoMethod|Parse) ?Error\b|nil pointer|NullPointer/i;
/** A line of a stack trace. */
export const STACK_FRAME = /^\s+(at |from |File "|(errno|code|syscall): |\.\.\. \d+ )|^#\d+ |^\S+\.rb:\d+:in [`'][^']*'$/;

/** Returns a pattern that matches what any of these does, in any case. */
export function anyOf(...patterns: RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'), 'i');
}

/** Whether a program says that it continues after a line. PHP reports each failed call as a warning. */
export function isTolerated(line: string): boolean {
  const level = LEVEL.exec(/\b(?:level|severity)\W+\w+/i.exec(line)?.[0] ?? line.slice(0, LEVEL_COLUMNS));
  return GOES_ON.test(line) || (level?.[1] !== undefined && !/\.php(<\/b>)? on line|PHP Warning/.test(line));
}

/** Whether a line reports an error. */
export function isError(line: string): boolean {
  return ERROR.test(line) && !isTolerated(line) && !STACK_FRAME.test(line);
}

/** Whether a line reports an error in the program's code, which no prop mends. */
export function isBug(line: string): boolean {
  return BUG.test(line);
}

/** Hides the values in a string that look like credentials. */
export function redacted(text: string): string {
  return SECRETS.reduce((result, [pattern, replacement]) => result.replace(pattern, replacement), text);
}

/** Returns the lines of a log without colours and credentials. */
export function linesOf(log: string): string[] {
  return log.split(/[\r\n]+/)
    // a word that was cut could be a part of a password that no pattern matches any more
    .map((line) => line.length > MAX_LINE ? `${line.slice(0, Math.max(0, line.lastIndexOf(' ', MAX_LINE)))} …` : line)
    .map((line) => redacted(stripVTControlCharacters(line)).replace(/\t/g, '  ').trimEnd())
    .filter((line) => line !== '');
}

/** Returns what the repetitions of a line have in common. */
export function shapeOf(line: string): string {
  return line.replace(/\d+/g, '0');
}

/** Returns the last distinct lines without stack frames. Before them come the last error and the `decisive` lines. */
export function excerptOf(lines: string[], ...decisive: string[]): string[] {
  const lastOfShape = new Map(lines.map((line, index) => [shapeOf(line), index]));
  const distinct = lines.filter((line, index) => lastOfShape.get(shapeOf(line)) === index);
  const messages = distinct.filter((line) => !STACK_FRAME.test(line));
  const end = (messages.length > 0 ? messages : distinct).slice(-SHOWN_LINES);
  // the last error often only says that the program gives up
  const errors = messages.filter(isError).slice(decisive.length > 0 ? -1 : -SHOWN_ERRORS);
  const shown = new Set([...decisive, ...errors, ...end]);
  return lines.filter((line, index) => shown.has(line) && lines.lastIndexOf(line) === index);
}
