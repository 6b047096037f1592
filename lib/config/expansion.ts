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

/** Escapes all that looks like a reference, for a value that has none. The result has the syntax of props. */
export function escapeReferences(text: string): string {
  return text.replace(/\$+(?=\([^)]*\))/g, '$&$&');
}

/** Returns the names that a value refers to as `$(NAME)`. */
export function referencesIn(text: string): string[] {
  return text.includes('$(') ? [...text.matchAll(TOKEN)].flatMap(([, name]) => name ?? []) : [];
}
