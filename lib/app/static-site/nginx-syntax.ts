export function block(name: string, lines: string[]): string[] {
  return [`${name} {`, ...lines.map((line) => `  ${line}`), '}'];
}

export function quoted(value: string): string {
  return `"${value.replace(/[\\"]/g, '\\$&')}"`;
}

/** A checked path as part of a regular expression. */
export function literal(path: string): string {
  return path.replace(/[.+]/g, '\\$&');
}
