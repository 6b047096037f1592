import { stripVTControlCharacters } from 'util';

/** Bounds the time of the patterns, and the output. */
const MAX_LINE = 1000;
const SHOWN_LINES = 5;
const HIDDEN = '***';
const SECRETS: [pattern: RegExp, replacement: string][] = [
  [/(:\/\/[^\s:/@]*:)\S*@/g, `$1${HIDDEN}@`],
  [/(\w:)\S+(@(?:tcp|unix)\()/g, `$1${HIDDEN}$2`],
  [/\b(Bearer|Basic) [\w.~+/=-]{8,}/g, `$1 ${HIDDEN}`],
  [/((?:pass(?:word|wd|phrase)?|pwd|secret|token|credentials?|signature|[_-]key|(?:api|access|secret|private)key)(?:[_-]\w{1,20})?\\?["']?\s*(?:=>|[=:])\s*)(?!read-only file|permission denied|unbound variable|parameter not set)(?:\\?"(?:\\.|[^"\\])*"?|'[^']*'?|\S+)/gi, `$1${HIDDEN}`],
  [/(--(?:password|token|secret)\s+|(?:password|identified by)\s+(?=['"]))(?:"[^"]*"|'[^']*'|\S+)/gi, `$1${HIDDEN}`],
  // generated passwords and keys
  [/\b(?=[A-Za-z]*\d)[A-Za-z\d]{24,}\b/g, HIDDEN],
];
const ERROR = /error|exception|fatal|panic|failed|emerg|cannot|can't|denied/i;
const STACK_FRAME = /^\s+(at |from |File "|\.\.\. \d+ )|^#\d+ |^\S+\.rb:\d+:in [`'][^']*'$/;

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

/** Returns the last lines without stack frames, and the last error before them if they have none. */
export function excerptOf(lines: string[]): string[] {
  const messages = lines.filter((line) => !STACK_FRAME.test(line));
  const end = messages.slice(-SHOWN_LINES);
  const earlier = end.some((line) => ERROR.test(line)) ? [] : messages.filter((line) => ERROR.test(line)).slice(-1);
  return [...earlier, ...end];
}
