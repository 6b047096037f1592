import { forTerminal } from '../../analysis/objects';

export { forTerminal };

/** Words that GitHub and GitLab turn into links, mentions, references or emojis in spite of backslashes. */
const LINKED = /@|:\/\/|www\.|[#!]\d|:[\w+-]+:/i;

/** Escapes a string for a paragraph, a list item or a table cell in Markdown. */
export function forMarkdown(text: string): string {
  return forTerminal(text).trim().split(' ').map((word) => LINKED.test(word) ? markdownCode(word) : word.replace(/[\\`*_[\]<>|~&$#]/g, '\\$&'))
    .join(' ').replace(/^[-+=/]|(?<=^\d+)[.)](?= |$)/, '\\$&');
}

/** Returns inline code that can be in a table cell. */
export function markdownCode(text: string): string {
  return forTerminal(text).split('|').map((part) => {
    const [fence, space] = [fenceFor(part, 1), /^[` ]|[` \\]$/.test(part) ? ' ' : ''];
    return part === '' ? '' : `${fence}${space}${part}${space}${fence}`;
  }).join('\\|');
}

/** Returns the lines of a fenced code block that its content can't close. */
export function markdownBlock(lines: string[], language: string): string[] {
  const fence = fenceFor(lines.join('\n'), 3);
  return [`${fence}${language}`, ...lines.map(forTerminal), fence];
}

function fenceFor(text: string, minimum: number): string {
  return '`'.repeat([...text.matchAll(/`+/g)].reduce((longest, [backticks]) => Math.max(longest, backticks.length + 1), minimum));
}
