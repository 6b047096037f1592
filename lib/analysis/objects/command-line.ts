/** Joins the words of a command for a POSIX shell, with quotes where they are needed. */
export function commandLine(...words: string[]): string {
  return words.map((word) => /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/'/g, '\'\\\'\'')}'`).join(' ');
}
