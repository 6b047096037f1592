/** A string, a comment, an escaped line break, a bracket, a line break, or a run of other characters. */
const PYTHON_TOKEN = /"""(?:\\.|[^\\])*?"""|'''(?:\\.|[^\\])*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|#[^\n]*|\\\n|[()[\]{}\n]|[^"'#\\()[\]{}\n]+/gs;
/** A line of shell up to its comment: `#` at the start of a word, outside of quotes. */
const SHELL_COMMENT = /^((?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^'"\\])*?)(?:^|\s)#(?!!).*$/;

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

/** Indents stripped Python by two spaces, and removes the types from its signatures, which only mypy reads. */
export function compactPython(source: string): string {
  return logicalLines(source).map((tokens) => {
    const excess = new RegExp(`^ {0,${tokens[0].search(/\S|$/) >> 1}}`);
    const dedented = tokens.map((token, i) => i === 0 || tokens[i - 1].endsWith('\n') ? token.replace(excess, '') : token);
    return /^ *def .*:\n$/s.test(tokens.join('')) ? withoutTypes(dedented) : dedented.join('');
  }).join('');
}

function withoutTypes(signature: string[]): string {
  const tokens = signature.flatMap((token) => /^["']/.test(token) ? token : token.split(/(:|,| ?= ?)/)).filter(Boolean);
  let [result, depth, isType, isDefault] = ['', 0, false, false];
  for (const token of tokens) {
    if (depth === 1 && [',', ')', '='].includes(token.trim())) {
      [isType, isDefault] = [false, token.includes('=')];
    }
    isType ||= depth === 1 && token === ':' && !isDefault;
    depth += Number('([{'.includes(token)) - Number(')]}'.includes(token));
    result += isType ? '' : token.replace(/^ = $/, '=');
    if (depth === 0 && token === ')') {
      break;
    }
  }
  return `${result}:\n`;
}

/** The tokens of each statement, without comments, empty lines and spaces at the end of a line. */
export function logicalLines(source: string): string[][] {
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
