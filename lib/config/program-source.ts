import { existsSync, readFileSync, readdirSync } from 'fs';
import { memoize } from '../core';
import type { Files } from './files';

/** The contents of the programs that were read. */
const PROGRAMS = new Set<string>();

/** A string, a comment, an escaped line break, a bracket, a line break, or a run of other characters. */
const PYTHON_TOKEN = /"""(?:\\.|[^\\])*?"""|'''(?:\\.|[^\\])*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|#[^\n]*|\\\n|[()[\]{}\n]|[^"'#\\()[\]{}\n]+/gs;
/** A line of shell up to its comment: `#` at the start of a word, outside of quotes. */
const SHELL_COMMENT = /^((?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^'"\\])*?)(?:^|\s)#(?!!).*$/;

/** Returns one of the library's programs without comments, docstrings and empty lines: rewording them changes no manifest. */
export function script(folder: string, file: string): string {
  return readProgram(`${folder}/${file}`);
}

/** Like `script`, for all programs of a folder, by file name. A missing folder has none. */
export const scriptsIn = memoize((folder): Files => {
  const files = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith('.py') || file.endsWith('.sh')) : [];
  return Object.freeze(Object.fromEntries(files.map((file) => [file, script(folder, file)])));
});

const readProgram = memoize((path) => {
  const source = readFileSync(path, 'utf8').replace(/\r\n/g, '\n');
  const program = path.endsWith('.py') ? stripPython(source) : stripShell(source);
  PROGRAMS.add(program);
  return program;
});

/** Whether a file is one of the library's programs, and so the same for all databases and brokers. */
export function isLibraryProgram(content: string): boolean {
  return PROGRAMS.has(content);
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
