import { Check } from '../../core';

/**
 * Kubernetes expands `$(NAME)` and reduces `$$` to `$` in variables, commands, arguments and the commands of probes. In props, dollars have this
 * meaning only before a pair of parentheses. All other dollars are literal.
 *
 * The alternatives: a reference with the escaped dollars before it, an escaped reference, literal dollars.
 *
 * @see https://kubernetes.io/docs/tasks/inject-data-application/define-interdependent-environment-variables/
 */
const TOKEN = /(?:\$\$)*\$\(([^)]*)\)|\$+(?=\([^)]*\))|(\${2,})/g;

/** Converts the value of a prop to the syntax of Kubernetes, so that no literal dollar is lost. */
export function escapeDollars(text: string): string {
  return text.includes('$$') ? text.replace(TOKEN, (token, _, literal = '') => token + literal) : text;
}

/** `$$NAME` or `$${NAME}` at the start of a word. In a shell script it is written for Kubernetes: a shell would insert its process ID. */
const ESCAPED_SHELL_VARIABLE = /(?<![\w$\\])\$\$(?=[A-Za-z_{])/;

/** Like `escapeDollars`, for the words of a command. `before`: the command that precedes these arguments. */
export function escapeCommand(check: Check, words: string[], before: string[] = []): string[] {
  const all = [...before, ...words];
  return words.map((word, i) => {
    const isScript = word.includes('$$') && /(^|[/ ])(ba|a|da|z)?sh( \S+)* -\w*c\w*$/.test(all.slice(0, before.length + i).join(' '));
    const parts = isScript ? word.split(ESCAPED_SHELL_VARIABLE) : [word];
    if (parts.length > 1) {
      check.warn('double-dollar-in-script',
        'a shell script has $$ before a name, which Kubernetes reduces to $: write one $ for a variable, or a space after $$');
    }
    return parts.map(escapeDollars).join('$$');
  });
}

/** Escapes all that looks like a reference, for a value that has none. The result has the syntax of props. */
export function escapeReferences(text: string): string {
  return text.replace(/\$+(?=\([^)]*\))/g, '$&$&');
}

/** Returns the names that a value refers to as `$(NAME)`. */
export function referencesIn(text: string): string[] {
  return text.includes('$(') ? [...text.matchAll(TOKEN)].flatMap(([, name]) => name ?? []) : [];
}
