import { readFileSync, readdirSync } from 'fs';
import type { Files } from './files';

/** The file in each folder of the package that has the result of `stripPrograms`, so that a synthesis needn't compute it. */
export const STRIPPED_PROGRAMS = 'stripped.json';

/** A string, a comment, an escaped line break, a bracket, a line break, or a run of other characters. */
const PYTHON_TOKEN = /"""(?:\\.|[^\\])*?"""|'''(?:\\.|[^\\])*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|#[^\n]*|\\\n|[()[\]{}\n]|[^"'#\\()[\]{}\n]+/gs;
/** A line of shell up to its comment: `#` at the start of a word, outside of quotes. */
const SHELL_COMMENT = /^((?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^'"\\])*?)(?:^|\s)#(?!!).*$/;

/** Returns the programs of a folder without comments, docstrings and empty lines, by file name. */
export function stripPrograms(folder: string): Files {
  return Object.fromEntries(readdirSync(folder).filter((file) => file.endsWith('.py') || file.endsWith('.sh')).map((file) => {
    const source = readFileSync(`${folder}/${file}`, 'utf8').replace(/\r\n/g, '\n');
    return [file, file.endsWith('.py') ? stripPython(source) : stripShell(source)];
  }));
}

/** Removes comments, docstrings and empty lines. A body that is only a docstring becomes `pass`. */
export function stripPython(source: string): string {
  const statements = logicalLines(source);
  const indents = statements.map(([first]) => first.length - first.trimStart().length);
  return statements.map((tokens, i) => {
    const isDocstring = tokens.every((token) => /^(["']|\s*$)/.test(token));
    const isWholeBody = indents[i - 1] < indents[i] && (indents[i + 1] ?? 0) < indents[i];
    if (!isDocstring) {
      return tokens.join('');
    }
    return isWholeBody ? `${tokens[0]}pass\n` : '';
  }).join('');
}

/** The tokens of each statement, without comments, empty lines and spaces at the end of a line. */
function logicalLines(source: string): string[][] {
  const lines: string[][] = [];
  let line: string[] = [];
  let depth = 0;
  for (const token of `${source}\n`.match(PYTHON_TOKEN)!.filter((one) => !one.startsWith('#'))) {
    depth += Number('([{'.includes(token)) - Number(')]}'.includes(token));
    if (token !== '\n') {
      line.push(token);
      continue;
    }
    while (line[line.length - 1]?.trim() === '') {
      line.pop();
    }
    if (line.length > 0) {
      line.push(line.pop()!.trimEnd(), token);
    }
    if (line.length > 0 && depth === 0) {
      lines.push(line);
      line = [];
    }
  }
  return lines;
}

/** Removes comments and empty lines, line by line. A test makes sure that bash parses each of the library's scripts as it did before. */
export function stripShell(source: string): string {
  return source.split('\n').map((line) => line.replace(SHELL_COMMENT, '$1').trimEnd()).filter((line) => line !== '').map((line) => `${line}\n`).join('');
}
